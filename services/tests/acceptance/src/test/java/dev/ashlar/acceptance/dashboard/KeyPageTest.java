package dev.ashlar.acceptance.dashboard;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The page of one key in the dashboard: its value, its history, and every way to change it. */
class KeyPageTest extends Dashboard {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_STORE;

    @Override
    LocalCluster cluster() {
        return SHARED.cluster();
    }

    @Test
    void aKeyIsCreatedFoundByItsLevelsChangedAndDeleted() throws Exception {
        browser.load(page + "#/keys/");
        browser.click("New key");
        browser.click("Cancel");
        browser.awaitText("Keys that begin with");
        browser.click("New key");
        browser.type("name", "shop/db/url");
        browser.type("text", "postgres://db\nsecond line");
        browser.click("Save");
        browser.awaitText("of shard");
        assertThat(stored("shop/db/url")).isEqualTo("postgres://db\nsecond line");

        browser.click("Keys");
        browser.click("shop/");
        browser.click("db/");
        browser.click("url");
        browser.click("Edit");
        browser.type("text", "postgres://db2");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("shop/db/url")).isEqualTo("postgres://db2");

        browser.click("Delete…");
        browser.awaitText("This may be final.");
        browser.press("Escape", ESCAPE);
        browser.awaitTrue("!document.getElementById('question').open");
        assertThat(stored("shop/db/url")).as("after Esc").isEqualTo("postgres://db2");
        browser.click("Delete…");
        browser.click("Delete it");
        browser.awaitText("There is no such key.");
        assertThat(get("shop/db/url").statusCode()).isEqualTo(404);
    }

    /** Regression: the page took a lease for a time to live, and could save the key only as a permanent one. */
    @Test
    void editKeepsTheLeaseOfTheRevisionThatItReplaces() throws Exception {
        Http store = new Http(cluster.stores().getFirst().ports().url(), "");
        String team = "/v1/keyspaces/leased";
        store.send("PUT", team, "").is(200);
        String first = grant(store, team);
        String second = grant(store, team);
        store.send("PUT", team + "/kv/leader?lease=" + first, "one").is(201);

        browser.load(page + "#/keyspaces");
        browser.click("leased");
        browser.click("leader");
        browser.awaitText("Attached to the lease " + first);
        browser.click("Edit");
        browser.type("text", "edited");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(store.send("GET", team + "/kv/leader", "").body()).isEqualTo("edited");
        browser.awaitText("Attached to the lease " + first);

        browser.click("Edit");
        browser.type("text", "edited again");
        store.send("PUT", team + "/kv/leader?lease=" + second, "two").is(200);
        browser.click("Save");
        browser.click("Replace it with yours");
        browser.awaitText("Saved.");
        browser.awaitText("Attached to the lease " + second);
        assertThat(store.send("GET", team + "/kv/leader", "").body()).isEqualTo("edited again");

        browser.click("Leave this keyspace");
    }

    @Test
    void anEditOutlivesTheLeaseOfItsKey() {
        String keyspace = SHARED.keyspace();
        String team = "/v1/keyspaces/" + keyspace;
        String lease = grant(store(), team);
        store().send("PUT", team + "/kv/leader?lease=" + lease, "one").is(201);
        browser.load(page + "?keyspace=" + keyspace + "#/key/leader");
        browser.click("Edit");
        browser.type("text", "edited");

        store().send("DELETE", team + "/leases/" + lease, "").is(204);
        browser.click("Save");
        browser.awaitText("This key is gone");
        browser.click("Create it again");
        browser.awaitText("Save: not done. The lease of this key has ended.");
        store().send("GET", team + "/kv/leader", "").is(404);
        browser.type("ttl", "2h");
        browser.click("Create it again");

        browser.awaitText("Ends in 120m.");
        assertThat(store().send("GET", team + "/kv/leader", "").body()).isEqualTo("edited");
    }

    private static String grant(Http store, String keyspace) {
        return store.send("POST", keyspace + "/leases", "{\"ttl\":\"1h\"}")
                .is(201)
                .json()
                .path("id")
                .asText();
    }

    @Test
    void editKeepsTheTimeToLiveUnlessItIsChanged() throws Exception {
        put("timed", "first", "text/plain", "?ttl=1h");
        browser.load(page + "#/key/timed");
        browser.awaitText("Ends in 60m.");
        browser.click("Edit");
        browser.type("text", "second");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("timed")).isEqualTo("second");
        assertThat(leftMs("timed")).isBetween(3_000_000L, 3_599_999L);

        browser.click("Edit");
        browser.type("ttl", "2h");
        browser.click("Save");
        browser.awaitText("Ends in 120m.");
        assertThat(leftMs("timed")).isBetween(7_000_000L, 7_200_000L);

        browser.click("Edit");
        browser.type("ttl", "");
        browser.click("Save");
        browser.awaitText("It has no end.");
        assertThat(get("timed").headers().firstValue("Ashlar-Expires-In-Ms")).isEmpty();
    }

    @Test
    void anEarlierValueIsFoundAndWrittenAgain() throws Exception {
        put("prev/a", "first");
        put("prev/a", "second", "text/markdown");
        browser.load(page + "#/key/prev%2Fa");
        browser.awaitText("text/markdown");
        put("prev/a", "third");
        browser.awaitText("Somebody has changed this key since you read it.");
        browser.click("Read again");
        browser.awaitText("third");

        browser.click("History");
        browser.awaitText("are remembered.");
        browser.awaitText("Read at");
        assertThat(texts("#history td[data-label='Value']")).containsExactly("third", "second", "first");
        picture("history-phone", PHONE, false);
        browser.eval("document.querySelectorAll('#history td button')[1].click()");
        browser.click("Locks");
        browser.awaitText("Your changes are not saved.");
        browser.click("Keep editing");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("prev/a")).isEqualTo("second");
        assertThat(get("prev/a").headers().firstValue("Content-Type")).hasValue("text/markdown");

        http.send(HttpRequest.newBuilder(uri("prev/a")).DELETE().build(), BodyHandlers.ofString());
        browser.load(page + "#/key/prev%2Fa");
        browser.awaitText("There is no such key.");
        browser.click("History");
        browser.awaitText("deleted");
        browser.click("Edit this");
        browser.awaitText("It has no end unless you enter one.");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("prev/a")).isEqualTo("second");
    }

    @Test
    void aLongHistoryContinuesOnRequest() throws Exception {
        put("prev/long", "original");
        for (int i = 0; i < 20; i++) {
            put("prev/long", "later");
        }

        browser.load(page + "#/key/prev%2Flong");
        browser.click("History");
        browser.awaitText("These are the first 20 rows");
        browser.click("More");
        browser.awaitText("Read at");

        assertThat(texts("#history td[data-label='Value']")).hasSize(21).endsWith("original");
    }

    @Test
    void mixedLineEndsAreKept() throws Exception {
        put("odd/mixed", "a\r\nb\nc\rd\r\n");
        browser.load(page + "#/key/odd%2Fmixed");
        browser.click("Edit");
        browser.awaitText("The line ends of this value are mixed, and stay as they are.");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("odd/mixed")).isEqualTo("a\r\nb\nc\rd\r\n");

        browser.click("Edit");
        browser.eval("(field => field.setRangeText('B', field.value.indexOf('b'), field.value.indexOf('b') + 1))"
                + "(document.getElementById('text'))");
        picture("mixed-phone", PHONE, false);
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("odd/mixed")).isEqualTo("a\r\nB\nc\rd\r\n");
    }

    @Test
    void conflictingEditShowsBothValues() throws Exception {
        put("both", "first");
        browser.load(page + "#/key/both");
        browser.click("Edit");
        browser.type("text", "mine");
        put("both", "theirs");

        browser.click("Save");
        browser.awaitText("Somebody else wrote this key");
        assertThat(browser.eval("[...document.querySelectorAll('#conflict pre')].map(e => e.textContent).join()")
                        .asText())
                .isEqualTo("mine,theirs");
        picture("conflict", WIDE, false);
        picture("conflict-phone", PHONE, true);
        browser.press("Escape", ESCAPE);
        browser.eval("document.querySelector('.editor').requestSubmit()");
        browser.type("text", "mine and theirs");
        assertThat(texts("#conflict pre")).containsExactly("mine and theirs", "theirs");
        assertThat(stored("both")).as("until the person has decided").isEqualTo("theirs");
        browser.click("Replace it with yours");
        browser.awaitText("Saved.");
        assertThat(stored("both")).isEqualTo("mine and theirs");

        browser.click("Edit");
        browser.type("text", "mine at last");
        put("both", "theirs once more");
        browser.click("Save");
        browser.click("Replace it with yours");
        browser.awaitText("Saved.");
        browser.awaitTrue("document.querySelector('.value')?.textContent === 'mine at last'");
        assertThat(stored("both")).isEqualTo("mine at last");

        put("both", "theirs again");
        browser.click("Delete…");
        browser.click("Delete it");
        browser.awaitText("Somebody else wrote this key. Delete it anyway?");
        browser.click("Keep it");
        assertThat(stored("both")).isEqualTo("theirs again");
    }

    @Test
    void aNewKeyThatExistsReplacesNothing() throws Exception {
        put("there", "old");
        browser.load(page + "#/new/there");
        browser.type("text", "new");
        browser.click("Save");
        browser.awaitText("This key exists already");
        browser.click("Keep what is stored");
        browser.awaitTrue("document.querySelector('.value')?.textContent === 'old'");
        assertThat(stored("there")).isEqualTo("old");
    }

    @Test
    void markupInKeysAndValuesIsText() throws Exception {
        String markup = "<img src=x onerror=\"document.title='run'\"><b>bold";
        put("markup/" + markup, markup, "text/html");

        browser.load(page + "#/keys/markup%2F");
        browser.awaitText(markup);
        browser.click(markup);
        browser.awaitText("text/html");

        assertThat(browser.eval("document.querySelector('.value').textContent").asText())
                .isEqualTo(markup);
        assertThat(browser.eval("document.querySelectorAll('img, b').length").asInt())
                .isZero();
        assertThat(browser.eval("document.title").asText()).isEqualTo("Ashlar");
    }

    @Test
    void everyKeyIsReachedAndNoValueIsChangedByLookingAtIt() throws Exception {
        for (String key : new String[] {"odd/../x", "odd//y", "odd/ü 100%?#&+", "odd/./"}) {
            put(key, "value of " + key);
            browser.load(page + "#/key/" + encoded(key));
            browser.awaitText("value of " + key);
        }
        put("odd/lines", "a\r\nb\r\n");
        browser.load(page + "#/key/odd%2Flines");
        browser.click("Edit");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("odd/lines")).isEqualTo("a\r\nb\r\n");
        put("odd/bytes", "\u0000\u0001PNG", "image/png");
        browser.load(page + "#/key/odd%2Fbytes");
        browser.awaitText("This is not text, but 5 bytes of image/png");
        browser.awaitText("00 01 50 4e 47");
    }

    @Test
    void namesThatDifferByInvisibleCharactersLookDifferent() throws Exception {
        for (String name : List.of(" ", "a  b", "a b", "url", "url\n", "url\u200b")) {
            put("blank/" + name, "x");
        }

        browser.load(page + "#/new/blank%2F");
        browser.type("name", "blank/url ");
        browser.click("Save");
        browser.awaitText("The name has a character that is hard to see: blank/url␣");
        browser.click("Save anyway");
        browser.awaitText("Saved.");
        browser.click("blank/");
        browser.awaitText("Read at");

        assertThat(texts("#keys a")).containsExactly("␣", "a␣␣b", "a b", "url", "url‹U+000A›", "url␣", "url‹U+200B›");
        assertThat(get("blank/url ").statusCode()).isEqualTo(200);
    }

    @Test
    void unsavedTextIsLeftOnlyOnceThisIsConfirmed() throws Exception {
        put("typed", "old");
        browser.load(page + "#/key/typed");
        browser.click("Edit");
        browser.click("Locks");
        browser.awaitText("Locks that begin with");
        browser.load(page + "#/key/typed");
        browser.click("Edit");
        browser.type("text", "new");
        browser.click("Locks");
        browser.awaitText("Your changes are not saved.");
        browser.click("Keep editing");
        browser.awaitTrue("!document.getElementById('question').open");
        assertThat(browser.eval("location.hash").asText()).isEqualTo("#/key/typed");
        browser.click("Locks");
        browser.click("Leave");
        browser.awaitText("Locks that begin with");
        browser.eval("history.back()");
        browser.click("Edit");
        browser.type("text", "new");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("typed")).isEqualTo("new");
        browser.click("Locks");
        browser.awaitText("Locks that begin with");
    }

    @Test
    void aSecondSaveUndoesNoFieldThatItsAuthorDidNotTouch() throws Exception {
        put("shared", "first", "text/plain", "?ttl=1h");
        browser.load(page + "#/key/shared");
        browser.click("Edit");
        browser.type("text", "second");
        try (Browser other = secondBrowser()) {
            other.load(page + "#/key/shared");
            other.click("Edit");
            other.type("ttl", "");
            other.type("type", "text/markdown");
            other.click("Save");
            other.awaitText("Saved.");
        }

        browser.click("Save");
        browser.awaitText("Somebody else wrote this key");
        assertThat(texts("#conflict .about"))
                .hasSize(2)
                .allMatch(fields -> fields.startsWith("text/markdown") && fields.endsWith("It has no end."));
        browser.click("Replace it with yours");
        browser.awaitText("Saved.");

        assertThat(stored("shared")).isEqualTo("second");
        assertThat(get("shared").headers().firstValue("Content-Type")).hasValue("text/markdown");
        assertThat(get("shared").headers().firstValue("Ashlar-Expires-In-Ms")).isEmpty();
    }

    @Test
    void carriageReturnsSurviveAnEdit() throws Exception {
        for (String value : List.of("a=1\r\nb=2\r", "a\r\nnote=x\ry\r\n", "a\r\r\nb\r\r\n", "a\rb\r", "\uFEFFa\r\n")) {
            put("returns", value);
            browser.load(page + "#/key/returns");
            browser.click("Edit");
            browser.eval("(field => field.setRangeText('!', field.value.length, field.value.length))"
                    + "(document.getElementById('text'))");
            browser.click("Save");
            browser.awaitText("Saved.");

            assertThat(stored("returns")).isEqualTo(value + "!");
        }
    }

    @Test
    void aSaveIsSentOnceAndALostResponseIsNoConflict() throws Exception {
        put("clicked", "first");
        browser.load(page + "#/key/clicked");
        browser.click("Edit");
        browser.type("text", "second");
        browser.loseResponses("PUT", 1);

        JsonNode isBusy = browser.eval("(save => { save.click(); save.click();"
                + " return new Promise(next => setTimeout(next)).then(() => !!save.closest('[inert]')); })"
                + "(document.getElementById('save'))");
        assertThat(isBusy.asBoolean()).isTrue();
        browser.awaitText("Saved.");
        assertThat(store().get("/v1/history?key=clicked").path("items")).hasSize(2);

        browser.click("Edit");
        browser.type("text", "third");
        browser.loseResponses("PUT", 3);
        saveWithUnknownOutcome();
        browser.awaitTrue("window.lostResponses === 4");
        browser.eval("(real => { window.fetch = async (path, options) => {"
                + " if (options.method !== 'PUT') return real(path, options);"
                + " window.fetch = real;"
                + " return Response.json({code: 'no_leader', detail: 'no leader'}, {status: 503}); }; })(fetch)");
        browser.click("Save");
        browser.awaitText("the outcome of your earlier save is still unknown");
        browser.click("Save");
        browser.awaitText("Saved.");
        assertThat(stored("clicked")).isEqualTo("third");
        assertThat(store().get("/v1/history?key=clicked").path("items")).hasSize(3);
    }

    @Test
    void aSaveOfUnknownOutcomeCanBeUndone() throws Exception {
        put("undone", "first");
        browser.load(page + "#/key/undone");
        browser.click("Edit");
        browser.type("text", "second");
        browser.loseResponses("PUT", 3);
        saveWithUnknownOutcome();
        browser.awaitTrue("window.lostResponses === 3");

        browser.type("text", "first");
        browser.click("Save");
        browser.awaitText("Your earlier save has arrived");
        browser.click("Replace it with yours");

        browser.awaitText("Saved.");
        assertThat(stored("undone")).isEqualTo("first");
    }

    @Test
    void theSameValueWithAnotherEndIsNotTheSaveOfUnknownOutcome() throws Exception {
        put("longer-ttl", "same", "text/plain", "?ttl=1h");
        browser.load(page + "#/key/longer-ttl");
        browser.click("Edit");
        browser.type("ttl", "30d");
        browser.eval("window.real = fetch; window.fetch = (path, options) =>"
                + " options.method === 'PUT' ? Promise.reject(new TypeError('lost')) : real(path, options); 0");
        saveWithUnknownOutcome();
        browser.eval("window.fetch = real; 0");
        put("longer-ttl", "same", "text/plain", "?ttl=1h");

        browser.click("Save");
        browser.awaitText("Somebody else wrote this key");
        browser.click("Replace it with yours");

        browser.awaitText("Saved.");
        assertThat(leftMs("longer-ttl")).isGreaterThan(29 * 86_400_000L);
    }

    private void saveWithUnknownOutcome() {
        withShortDeadlines(() -> {
            browser.click("Save");
            browser.awaitText("Save: the outcome is unknown");
        });
    }

    @Test
    void aRenamedNewKeyHasNothingOfTheKeyThatItMet() {
        String team = "/v1/keyspaces/renamed";
        store().send("PUT", team, "").is(200);
        store().send("PUT", team + "/kv/taken?lease=" + grant(store(), team), "theirs")
                .is(201);
        browser.load(page + "?keyspace=renamed#/new/taken");
        browser.type("text", "{broken");
        browser.click("Save");
        browser.awaitText("This key exists already");

        browser.type("name", "free");
        browser.type("type", "application/json");
        browser.click("Save");
        browser.click("Save anyway");

        browser.awaitText("Saved.");
        browser.awaitText("It has no end.");
        assertThat(store().send("GET", team + "/kv/free", "").body()).isEqualTo("{broken");
        assertThat(store().send("GET", team + "/kv/taken", "").body()).isEqualTo("theirs");
    }

    @Test
    void aKeyspaceHasTimesToLiveAndAHistoryWithBinaryValues() {
        String keyspace = SHARED.keyspace();
        String key = "/v1/keyspaces/" + keyspace + "/kv/logo";
        store().send("PUT", key, "\u0000PNG", "Content-Type", "image/png").is(201);
        store().send("DELETE", key, "").is(204);

        browser.load(page + "?keyspace=" + keyspace + "#/keys/");
        browser.click("Deleted keys");
        browser.click("logo");
        browser.click("History");
        browser.click("Restore this");
        browser.type("ttl", "2h");
        browser.click("Save");

        browser.awaitText("Ends in 120m.");
        browser.awaitText("ashlar -k " + keyspace + " put KEY @FILE");
        assertThat(store().send("GET", key, "").body()).isEqualTo("\u0000PNG");
    }
}
