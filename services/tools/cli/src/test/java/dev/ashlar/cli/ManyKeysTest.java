package dev.ashlar.cli;

import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Commands for more than one key: levels, counts, and deleting what begins alike. */
class ManyKeysTest {
    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void oneLevelSkipsWhatIsBelowAFolder() {
        store.answers(200, page("c1", "app/a", "app/db/url", "app/db/user"))
                .answers(200, page("", "app/e", "app/f/1", "app/f/2", "app/g"));

        Ran ran = Ran.ashlar("ls", "app/", "--folders", "-e", store.url());

        assertThat(ran.out()).isEqualTo("app/a\napp/db/\napp/e\napp/f/\napp/g\n");
        assertThat(store.asked.getLast().uri())
                .isEqualTo("/v1/kv?prefix=app%2F&keys_only=true&limit=400&cursor=c1&from=app%2Fdb0");
    }

    @Test
    void pagesOfOneLevelGrowWithTheirNames() {
        String[] flat = IntStream.range(100, 200).mapToObj(i -> "a" + i).toArray(String[]::new);
        store.answers(200, page("c1", flat))
                .answers(200, page("c2", "b/1", "b/2"))
                .answers(200, page("c3", "c", "d"));

        Ran ran = Ran.ashlar("ls", "--folders", "--limit", "102", "-e", store.url());

        assertThat(ran.out()).hasLineCount(102).endsWith("a199\nb/\nc\n");
        assertThat(store.asked)
                .extracting(asked -> asked.uri().replaceAll(".*limit=(\\d+).*", "$1"))
                .containsExactly("200", "10000", "200");
    }

    @Test
    void aKeyIsPrintedAsTheStoreListsIt() {
        String leased =
                "{\"key\":\"a\",\"value\":\"\",\"revision\":7,\"content_type\":\"a/b\",\"lease_expires_in_ms\":0}";
        String expiring = leased.replace("lease_", "");
        String unknownField = expiring.replace("{", "{\"new\":{\"key\":[1]},");
        store.answers(200, "{\"new\":[{}],\"items\":[" + leased + "," + unknownField + "],\"cursor\":null}");

        assertThat(Ran.ashlar("ls", "-o", "json", "-e", store.url()).out()).isEqualTo(leased + "\n" + expiring + "\n");
    }

    @Test
    void aPageThatEndsWithAKeyIsFollowedByItsCursor() {
        store.answers(200, page("c1", "a/1", "b")).answers(200, page("", "c"));

        assertThat(Ran.ashlar("ls", "--folders", "-e", store.url()).out()).isEqualTo("a/\nb\nc\n");
        assertThat(store.asked.getLast().uri()).endsWith("&cursor=c1");
    }

    @Test
    void aWordInAValueIsFound() {
        String items =
                "{\"items\":[{\"key\":\"a\",\"value\":\"aGVsbG8=\"},{\"key\":\"b\",\"value\":\"Yg==\"}],\"cursor\":null}";
        store.answers(200, items).answers(200, items);

        assertThat(Ran.ashlar("ls", "--value", "ell", "-o", "json", "-e", store.url())
                        .out())
                .isEqualTo("{\"key\":\"a\",\"value\":\"aGVsbG8=\",\"text\":\"hello\"}\n");
        Ran none = Ran.ashlar("ls", "--value", "pelican", "-e", store.url());
        assertThat(none.err()).isEqualTo("there is no such key\n");
        assertThat(none.exit()).isZero();
    }

    @Test
    void countingReadsNoValues() {
        store.answers(200, page("c1", "a", "b")).answers(200, page("", "c"));

        assertThat(Ran.ashlar("ls", "--count", "-e", store.url()).out()).isEqualTo("3\n");
        assertThat(store.asked.getFirst().uri()).contains("keys_only=true");
    }

    @Test
    void theStoresCountUnlessTheyAreTooOld() {
        store.answers(200, "{\"items\":[],\"count\":40,\"cursor\":\"c1\"}")
                .refuses(400, "invalid_argument", "parameter 'count' is unknown; known parameters are cursor")
                .answers(200, page("", "a", "b"));

        assertThat(Ran.ashlar("ls", "--count", "-e", store.url()).out()).isEqualTo("42\n");
        assertThat(store.asked.getFirst().uri()).contains("count=true");
        assertThat(store.asked.getLast().uri()).endsWith("cursor=c1").doesNotContain("count");
    }

    @Test
    void aPrefixIsDeleted() {
        store.answers(200, "{\"deleted\":12,\"atomic\":true}").answers(200, "{\"deleted\":0,\"atomic\":true}");

        Ran ran = Ran.ashlar("del", "session/", "--prefix", "-e", store.url());

        assertThat(ran.out()).isEqualTo("12 keys below session/ deleted\n");
        assertThat(store.asked.getFirst().method()).isEqualTo("DELETE");
        assertThat(store.asked.getFirst().uri()).isEqualTo("/v1/kv?prefix=session%2F");
        assertThat(Ran.ashlar("del", "session/", "--prefix", "-e", store.url()).exit())
                .isEqualTo(1);
    }

    @Test
    void everyKeyIsNotDeletedByAnEmptyVariable() {
        assertThat(Ran.ashlar("del", "", "--prefix", "-e", store.url()).exit()).isEqualTo(2);
        assertThat(store.asked).isEmpty();
    }

    @Test
    void namesAreCompletedFromTheCluster() {
        store.answers(200, page("", "app/db/url"))
                .answers(200, "{\"stores\":[{\"name\":\"store-0\"},{\"name\":\"store-1\"}],\"shards\":[]}");

        assertThat(Ran.ashlar("completion", "--names", "keys", "-e", store.url(), "--", "app/d")
                        .out())
                .isEqualTo("app/db/\n");
        assertThat(Ran.ashlar("completion", "--names", "stores", "-e", store.url(), "--", "")
                        .out())
                .isEqualTo("store-0\nstore-1\n");
    }

    @Test
    void keysWithControlCharactersAreNotCompleted() {
        store.answers(200, page("", "a\\nforged", "a\\u001b[2J", "ab"));

        assertThat(Ran.ashlar("completion", "--names", "keys", "-e", store.url(), "--", "a")
                        .out())
                .isEqualTo("ab\n");
    }

    private static String page(String cursor, String... keys) {
        StringBuilder items = new StringBuilder();
        for (String key : keys) {
            items.append(items.isEmpty() ? "" : ",").append("{\"key\":\"" + key + "\",\"revision\":1}");
        }
        return "{\"items\":[" + items + "],\"cursor\":" + (cursor.isEmpty() ? "null" : "\"" + cursor + "\"") + "}";
    }
}
