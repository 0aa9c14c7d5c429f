package dev.ashlar.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.client.http.IdempotencyKeys;

import static org.assertj.core.api.Assertions.assertThat;

class KeysOnTheCommandLineTest {
    private static final String WRITTEN = "{\"key\":\"a\",\"revision\":7,\"shard\":3}";

    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theAdvisedRetryOfLongAgoOnlyAsksForTheStoredResponse() {
        store.refuses(504, "timeout", "no response is stored");
        String key = IdempotencyKeys.at(System.currentTimeMillis() - 60_000);

        for (String command : List.of("put a 1", "del a", "del a --prefix", "txn --put a=1")) {
            Ran ran = Ran.ashlar((command + " --idempotency-key " + key + " -e " + store.url()).split(" "));

            assertThat(ran.err()).contains("the outcome of the write is unknown", "no response is stored");
        }
        assertThat(store.asked).hasSize(4).allMatch(asked -> (asked.uri() + asked.body()).contains("replay"));
    }

    @Test
    void putSendsTheValueWithAnIdempotencyKeyAndTellsTheRevision() {
        store.answers(201, WRITTEN);
        Ran ran = Ran.ashlar(
                "put", "a b/ü{t}", "world", "-e", store.url(), "--ttl", "30s", "--content-type", "text/plain");

        assertThat(ran.exit()).isZero();
        assertThat(ran.out()).isEqualTo("a b/ü{t} created, revision 7, shard 3\n");
        FakeStore.Asked asked = store.asked.getFirst();
        assertThat(asked.method()).isEqualTo("PUT");
        assertThat(asked.uri()).isEqualTo("/v1/kv/a%20b/%C3%BC%7Bt%7D?ttl=30000ms");
        assertThat(asked.body()).isEqualTo("world");
        assertThat(asked.header("Content-type")).isEqualTo("text/plain");
        assertThat(asked.header("Idempotency-key")).hasSize(36);
    }

    @Test
    void putReadsStandardInputFilesAndTextThatStartsWithAnAt(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(dir.resolve("v"), "from file");
        store.answers(200, WRITTEN);
        Ran.ashlar(Map.of(), "from stdin", "put", "a", "-", "-e", store.url());
        Ran.ashlar(Map.of(), "piped", "put", "a", "-e", store.url());
        Ran.ashlar("put", "a", "@" + file, "-e", store.url());
        Ran.ashlar("put", "a", "@@home", "-e", store.url());

        assertThat(store.asked)
                .extracting(FakeStore.Asked::body)
                .containsExactly("from stdin", "piped", "from file", "@home");
    }

    @Test
    void conditionsBecomeHeaders() {
        store.answers(200, WRITTEN);
        Ran.ashlar("put", "a", "1", "--if-absent", "-e", store.url());
        Ran.ashlar("put", "a", "1", "--if-revision", "6", "--idempotency-key", "job-1", "-e", store.url());
        Ran.ashlar("del", "a", "--if-revision", "6", "-e", store.url());

        assertThat(store.asked.get(0).header("If-none-match")).isEqualTo("*");
        assertThat(store.asked.get(1).header("If-match")).isEqualTo("\"6\"");
        assertThat(store.asked.get(1).header("Idempotency-key")).isEqualTo("job-1");
        assertThat(store.asked.get(2).method()).isEqualTo("DELETE");
        assertThat(store.asked.get(2).header("If-match")).isEqualTo("\"6\"");
    }

    @Test
    void getPrintsTheBytesAsTheyAre() {
        store.answers(200, "two\nlines", "ETag", "\"12\"", "Content-Type", "text/plain");
        assertThat(Ran.ashlar("get", "a", "-e", store.url()).out()).isEqualTo("two\nlines");
        assertThat(Ran.ashlar("get", "a", "--revision", "-e", store.url()).out())
                .isEqualTo("12\n");
        assertThat(Ran.ashlar("get", "a", "-o", "json", "-e", store.url()).out())
                .isEqualTo("{\"key\":\"a\",\"value\":\"dHdvCmxpbmVz\",\"text\":\"two\\nlines\",\"revision\":12,"
                        + "\"content_type\":\"text/plain\"}\n");
    }

    @Test
    void whatIsLeftOfATimeToLiveIsShown() {
        store.answers(200, "v", "ETag", "\"12\"", "Ashlar-Expires-In-Ms", "27001");
        assertThat(Ran.ashlar("get", "a", "--ttl", "-e", store.url()).out()).isEqualTo("28s\n");
        assertThat(Ran.ashlar("get", "a", "-o", "json", "-e", store.url()).out())
                .contains("\"expires_in_ms\":27001");

        FakeStore old = new FakeStore().answers(200, "v", "ETag", "\"12\"");
        try (old) {
            assertThat(Ran.ashlar("get", "a", "--ttl", "-e", old.url()).out()).isEqualTo("none\n");
            assertThat(Ran.ashlar("get", "a", "-o", "json", "-e", old.url()).out())
                    .doesNotContain("expires_in_ms");
        }
    }

    @Test
    void aListTellsTimesToLiveWhenItIsAsked() {
        store.answers(
                200,
                "{\"items\":[{\"key\":\"a\",\"value\":\"MQ==\",\"revision\":1,\"expires_in_ms\":900},"
                        + "{\"key\":\"b\",\"value\":\"MTI=\",\"revision\":2}]}");

        assertThat(Ran.ashlar("ls", "--ttl", "-e", store.url()).out()).isEqualTo("""
                        KEY  REVISION  TTL  BYTES  VALUE
                        a    1         1s   1      1
                        b    2         -    2      12
                        """);
    }

    @Test
    void staleReadsSaySo() {
        store.answers(200, "x");
        Ran.ashlar("get", "a", "--stale", "-e", store.url());
        Ran.ashlar("get", "a", "--max-staleness", "5s", "-e", store.url());

        assertThat(store.asked)
                .extracting(FakeStore.Asked::uri)
                .containsExactly("/v1/kv/a?consistency=stale", "/v1/kv/a?consistency=stale&max_staleness=5000ms");
    }

    @Test
    void listFollowsTheCursorUpToTheLimit() {
        store.answers(200, "{\"items\":[{\"key\":\"a\",\"value\":\"MQ==\",\"revision\":1}],\"cursor\":\"c1\"}")
                .answers(200, "{\"items\":[{\"key\":\"b\",\"value\":\"MTI=\",\"revision\":2}],\"cursor\":\"c2\"}");
        Ran ran = Ran.ashlar("ls", "p/", "--limit", "2", "--reverse", "-e", store.url());

        assertThat(ran.out())
                .isEqualTo("KEY  REVISION  BYTES  VALUE\na    1         1      1\nb    2         2      12\n");
        assertThat(store.asked)
                .extracting(FakeStore.Asked::uri)
                .containsExactly(
                        "/v1/kv?prefix=p%2F&reverse=true&limit=2", "/v1/kv?prefix=p%2F&reverse=true&limit=1&cursor=c1");
    }

    @Test
    void listOfKeysAndOfJsonHasOneItemPerLine() {
        String page = "{\"items\":[{\"key\":\"a\",\"revision\":1},{\"key\":\"b\",\"revision\":2}],\"cursor\":null}";
        store.answers(200, page);
        assertThat(Ran.ashlar("ls", "--keys-only", "-e", store.url()).out()).isEqualTo("a\nb\n");
        assertThat(Ran.ashlar("ls", "-o", "json", "-e", store.url()).out())
                .isEqualTo("{\"key\":\"a\",\"revision\":1}\n{\"key\":\"b\",\"revision\":2}\n");
    }

    @Test
    void aKeyWithControlCharactersCannotPaintOnTheTerminal() {
        store.answers(200, "{\"items\":[{\"key\":\"a\\u001b[2J\",\"value\":\"/w==\",\"revision\":1}]}");
        assertThat(Ran.ashlar("ls", "-e", store.url()).out())
                .contains("a\\u001b[2J")
                .contains("(binary)");
    }

    @Test
    void historyPrintsTheValueThatADeletionReplaced() {
        store.answers(200, "{\"items\":[{\"event\":\"delete\",\"previous\":{\"value\":\"b2xk\"}}]}")
                .answers(200, "{\"items\":[{\"event\":\"delete\"}]}");

        assertThat(Ran.ashlar("history", "a", "--previous", "-e", store.url()).out())
                .isEqualTo("old");
        assertThat(Ran.ashlar("history", "a", "--previous", "-e", store.url()).exit())
                .isEqualTo(1);
        assertThat(store.asked.getFirst().uri()).isEqualTo("/v1/history?key=a&limit=1&previous=true");
    }
}
