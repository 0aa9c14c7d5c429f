package dev.ashlar.acceptance.dashboard;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

/** The list of keys in the dashboard: levels, search, deletion of a prefix, import. */
class KeysPageTest extends Dashboard {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_STORE;

    @Override
    LocalCluster cluster() {
        return SHARED.cluster();
    }

    /** A prefix with more keys than one page of the API is shown as one entry, and the keys after it are found. */
    @Test
    void longPrefixIsOneEntry() throws Exception {
        String lines = IntStream.range(0, 520)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"long/a/" + i + "\",\"text\":\"x\"}\n")
                .collect(Collectors.joining());
        post("/v1/batch", lines, "application/x-ndjson");
        put("long/b", "x");
        browser.load(page + "#/keys/long%2F");
        browser.awaitTrue("document.querySelectorAll('#keys tbody tr').length === 2");
        assertThat(texts("#keys a")).containsExactly("a/", "b");
        browser.awaitTrue("document.querySelector('.preview').textContent === 'x'");
        assertThat(requests("/v1/kv?"))
                .filteredOn(request -> !request.contains("keys_only"))
                .as("lists with values")
                .singleElement(STRING)
                .contains("from=long%2Fb", "limit=1");
        browser.load(page + "#/keys/long%2Fa%2F");
        browser.click("More");
        browser.awaitTrue("document.querySelectorAll('#keys tbody tr').length === 200");
        browser.eval("document.querySelectorAll('#keys a')[150].click()");
        browser.awaitText("of shard");
        browser.eval("history.back()");
        browser.awaitTrue("document.querySelectorAll('#keys tbody tr').length === 200");
    }

    @Test
    void theKeysOfAKeyspaceAreBrowsedAndEditedThere() throws Exception {
        URI team = URI.create(cluster.stores().getFirst().ports().url() + "/v1/keyspaces/team-b");
        http.send(HttpRequest.newBuilder(team).PUT(BodyPublishers.noBody()).build(), BodyHandlers.discarding());
        post(
                "/v1/keyspaces/team-b/batch",
                "{\"op\":\"put\",\"key\":\"shared\",\"text\":\"of the team\"}",
                "application/x-ndjson");
        put("shared", "of no keyspace");

        browser.load(page + "#/keyspaces");
        browser.click("team-b");
        browser.awaitText("of the team");
        picture("keyspace-keys", WIDE, false);
        browser.click("shared");
        browser.click("Edit");
        browser.type("text", "edited");
        browser.click("Save");
        browser.awaitText("Saved.");

        assertThat(http.send(
                                HttpRequest.newBuilder(URI.create(team + "/kv/shared"))
                                        .build(),
                                BodyHandlers.ofString())
                        .body())
                .isEqualTo("edited");
        assertThat(stored("shared")).isEqualTo("of no keyspace");
        browser.click("Leave this keyspace");
        browser.awaitText("of no keyspace");
    }

    @Test
    void keysAreListedWithTheBeginningsOfTheirValues() throws Exception {
        put("list/binary", "\u0000\u0001");
        put("list/folder/x", "not shown");
        for (int i = 0; i < 6; i++) {
            put("list/large" + i, i + "\n  " + "word ".repeat(200_000));
        }
        put("list/short", "<b>one</b>\r\ntwo");

        browser.load(page + "#/keys/list%2F");
        browser.awaitText("<b>one</b> two");

        assertThat(texts("#keys td:nth-child(2)"))
                .startsWith("(binary)", "", "0 " + "word ".repeat(11) + "wor…")
                .endsWith("<b>one</b> two")
                .hasSize(9)
                .filteredOn(String::isEmpty)
                .hasSize(1);
        picture("values", WIDE, false);
        picture("values-phone", PHONE, false);
    }

    @Test
    void keysAreFoundByATextInTheirName() throws Exception {
        String lines = IntStream.range(0, 130)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"find/%03d/Wanted\",\"text\":\"x\"}\n".formatted(i)
                        + "{\"op\":\"put\",\"key\":\"find/%03d/other\",\"text\":\"x\"}\n".formatted(i))
                .collect(Collectors.joining());
        post("/v1/batch", lines, "application/x-ndjson");
        browser.load(page + "#/keys/find%2F");
        browser.awaitTrue("document.querySelectorAll('#keys tbody tr').length === 100");
        browser.eval("const real = fetch; window.answerNow = () => {}; window.fetch = async (path, options) => {"
                + " if (path.startsWith('/v1/kv?')) await new Promise(done => { window.answerNow = done; });"
                + " return real(path, options); }");

        browser.type("search", "wanted");
        browser.press("Enter", ENTER);
        browser.awaitText("reading names…");
        browser.eval("answerNow()");
        browser.awaitTrue("document.querySelectorAll('#keys tbody tr').length === 100");
        browser.click("More");
        browser.awaitTrue("document.querySelectorAll('#keys tbody tr').length === 130");

        assertThat(texts("#keys a")).startsWith("000/Wanted", "001/Wanted").endsWith("129/Wanted");
        assertThat(requests("wanted")).as("the store reads names alone").isEmpty();
        assertThat(requests("limit=10000")).singleElement(STRING).contains("keys_only=true");
        picture("search-phone", PHONE, false);
    }

    @Test
    void allKeysBelowAPrefixAreDeletedOnceThisIsConfirmed() throws Exception {
        put("gone", "stays");
        for (String key : new String[] {"gone/a", "gone/b/c", "gone/d"}) {
            put(key, "x");
        }
        browser.load(page + "#/keys/");
        browser.awaitTrue("!!document.querySelector('#keys table')");
        assertThat(browser.eval("document.getElementById('delete-all').checkVisibility()")
                        .asBoolean())
                .as("offered for all keys")
                .isFalse();

        browser.load(page + "#/keys/gone%2F");
        browser.type("prefix", "other/");
        browser.click("Delete all…");
        browser.awaitText("No key begins with other/");
        browser.load(page + "#/keys/gone%2F");
        browser.click("Delete all…");
        browser.awaitText("Delete 3 keys?");
        picture("delete-all-phone", PHONE, false);
        assertThat(browser.eval("document.activeElement.textContent").asText()).isEqualTo("Keep them");
        browser.press("Enter", ENTER);
        browser.awaitTrue("!document.getElementById('question').open");
        assertThat(get("gone/a").statusCode()).isEqualTo(200);

        browser.click("Delete all…");
        browser.click("Delete 3 keys");
        browser.awaitText("Deleted 3 keys.");
        browser.awaitText("No key begins with gone/");
        assertThat(get("gone/b/c").statusCode()).isEqualTo(404);
        assertThat(stored("gone")).isEqualTo("stays");
        browser.click("Deleted keys");
        browser.click("gone/b/c");
        browser.awaitText("There is no such key.");
        browser.click("History");
        browser.click("Edit this");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("gone/b/c")).isEqualTo("x");

        put("gone/late", "x");
        browser.load(page + "#/keys/gone%2F");
        browser.awaitTrue("!!document.querySelector('#keys table')");
        browser.click("Delete all…");
        browser.awaitText("Delete 2 keys?");
        put("gone/unseen", "x");
        browser.click("Delete 2 keys");
        browser.awaitText("somebody has changed these keys since they were counted");
        browser.loseResponses("DELETE", 1);
        browser.click("Delete 3 keys");
        browser.awaitTrue("window.lostResponses === 1");
        put("gone/after", "stays");
        browser.awaitText("Deleted 3 keys.");
        assertThat(get("gone/late").statusCode()).isEqualTo(404);
        assertThat(stored("gone/after")).as("written after the first attempt").isEqualTo("stays");
    }

    @Test
    void allDeletedKeysAreReachedAndFound() {
        String keyspace = SHARED.keyspace();
        String lines = IntStream.range(0, 150)
                .mapToObj("{\"op\":\"put\",\"key\":\"many/k%03d\",\"text\":\"x\"}\n"::formatted)
                .collect(Collectors.joining());
        for (String scope : List.of("", keyspace)) {
            String base = scope.isEmpty() ? "/v1" : "/v1/keyspaces/" + scope;
            String keys = page + (scope.isEmpty() ? "" : "?keyspace=" + scope) + "#/keys/many%2F";
            store().send("POST", base + "/batch", lines, "Content-Type", "application/x-ndjson")
                    .is(200);
            store().send("DELETE", base + "/kv?prefix=many/", "").is(200);

            browser.load(keys);
            browser.click("Deleted keys");
            browser.click("More");
            browser.awaitTrue("document.querySelectorAll('#deleted tbody tr').length === 150");

            browser.load(keys + "?K14");
            browser.click("Deleted keys");
            browser.awaitTrue("document.querySelectorAll('#deleted tbody tr').length === 10");
        }
    }

    @Test
    void anImportShowsWhatItChangesBelowTheOpenFolder() throws Exception {
        put("db/url", "PROD");
        put("staging/db/pool", "1");
        put("staging/db/user", "old");
        put("staging/old", "x");
        browser.load(page + "#/keys/staging%2F");
        browser.click("Import…");
        browser.awaitText("ashlar import FILE --prefix staging/");
        picture("import-question-phone", PHONE, false);
        browser.click("Cancel");

        choose(
                "settings.jsonl",
                "i => JSON.stringify(i < 3 ? {key: 'db/' + ['url', 'pool', 'user'][i], text: 'STAGING'}"
                        + " : {op: 'delete', key: 'old'}) + '\\n'",
                4);
        browser.awaitText("The result will be: 1 key deleted, 2 keys replaced, 1 key created.");
        assertThat(texts("dialog td[data-label=Key]"))
                .containsExactly("staging/old", "staging/db/pool", "staging/db/user", "staging/db/url");
        picture("import", WIDE, false);
        picture("import-phone", PHONE, false);
        assertThat(get("staging/db/url").statusCode()).isEqualTo(404);
        put("staging/db/user", "of somebody else");
        browser.click("Import");

        browser.awaitText("1 key deleted, 1 key replaced, 1 key created; 1 key not done.");
        browser.awaitText("Somebody has changed the key since the preview.");
        assertThat(List.of(stored("db/url"), stored("staging/db/url"), stored("staging/db/user")))
                .containsExactly("PROD", "STAGING", "of somebody else");
    }

    @Test
    void aLargeFileIsImportedAndAWrongOneIsNot() throws Exception {
        browser.load(page + "#/keys/import%2F");

        choose(
                "good.jsonl",
                "i => `{\"op\":\"put\",\"key\":\"${i}\",\"text\":\"value ${i}\",\"ttl\":\"1h\"}\\n`",
                20_000);
        browser.awaitText("created for 1h");
        browser.click("Import");
        browser.awaitText("Import of good.jsonl: 20,000 keys created.");
        browser.awaitText("value 10");
        assertThat(stored("import/19999")).isEqualTo("value 19999");
        assertThat(leftMs("import/0")).isPositive();

        choose("more.jsonl", "i => `{\"key\":\"${i * 10}\",\"text\":\"new\"}\n`", 2_003);
        browser.awaitText("The result will be: 2,000 keys replaced, 3 keys created.");
        browser.click("Cancel");

        choose("wrong.txt", "i => i === 3 ? `{\"key\":\"no\",\"value\":\"en\"}\n` : `a=b\n`", 20);
        browser.awaitText("Nothing was imported from wrong.txt");
        browser.awaitText("ashlar import FILE --prefix import/");
        assertThat(texts("dialog td"))
                .containsExactly(
                        "1, 2, 3, 5, 6, 7, 8, 9, 10, 11 … (19)",
                        "",
                        "it is not a JSON object",
                        "4",
                        "no",
                        "value is base64, and needs \"op\":\"put\"; put plain text in the field text");
        browser.click("Close");
        assertThat(get("import/no").statusCode()).isEqualTo(404);

        choose("large.jsonl", "i => 'x'.repeat(1 << 20)", 17);
        browser.awaitText("Import: not done. The file large.jsonl has more than 16 MiB.");
    }

    @Test
    void aFileInAnotherFormatIsLeftToTheCommand() {
        List<List<String>> files = List.of(
                List.of("etcd.json", "{'header':{},'kvs':[{'key':'YQ==','value':'Yg=='}],'count':1}"),
                List.of("consul.json", "[\n{\n'key': 'a',\n'flags': 0,\n'value': 'eA=='\n}\n]\n"),
                List.of("array.json", "[{'key':'a','text':'b'}]"));
        browser.load(page + "#/keys/formats%2F");

        for (List<String> file : files) {
            choose(file.getFirst(), "i => " + Browser.quoted(file.getLast().replace('\'', '"')), 1);

            browser.awaitText("Nothing was imported from " + file.getFirst());
            assertThat(texts("dialog code")).contains("ashlar import FILE --prefix formats/");
            browser.click("Close");
        }

        assertThat(store().get("/v1/kv?prefix=formats/").path("items").size()).isZero();
    }

    @Test
    void anImportRefusesWhatTheCommandRefuses() throws Exception {
        browser.load(page + "#/keys/");
        browser.awaitText("Keys that begin with");

        for (String line : Files.readAllLines(Path.of("../import-lines.txt"))) {
            if (!line.startsWith("#")) {
                String file = Browser.quoted(line.replaceFirst("^\\w+ *", "").replace(" / ", "\n"));
                JsonNode wrong = browser.eval("import('/dashboard/lines.js').then(lines =>"
                        + " lines.itemsOf(new TextEncoder().encode(" + file + "), 'below/').wrong)");

                assertThat(wrong.isEmpty()).as("%s: %s", line, wrong).isEqualTo(line.startsWith("taken"));
            }
        }
    }
}
