package dev.ashlar.cli;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code ashlar keyspace}. */
class KeyspaceTest {
    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    private Ran ashlar(String... words) {
        String[] all = java.util.Arrays.copyOf(words, words.length + 2);
        all[words.length] = "-e";
        all[words.length + 1] = store.url();
        return Ran.ashlar(all);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get a",
                "put a 1",
                "del a",
                "del a/ --prefix",
                "ls",
                "export",
                "import -",
                "diff -",
                "history a",
                "watch",
                "locks",
                "lease grant 1h",
                "lease get ff",
                "lease revoke ff",
                "put a 1 --lease ff",
                "lock a -- true"
            })
    void everyCommandForKeysNamesItsKeyspaceAndTakesAnOlderStoreForAnError(String line) {
        store.refuses(404, "not_found", "there is nothing at this address");
        String input = "{\"op\":\"put\",\"key\":\"a\",\"text\":\"1\"}\n";

        Ran byOption = Ran.ashlar(
                Map.of("ASHLAR_KEYSPACE", "other"), input, ("-k team-a -e " + store.url() + " " + line).split(" "));
        Ran byVariable =
                Ran.ashlar(Map.of("ASHLAR_KEYSPACE", "team-a"), input, ("-e " + store.url() + " " + line).split(" "));

        assertThat(List.of(byOption, byVariable)).allSatisfy(ran -> {
            assertThat(ran.exit()).as(ran.err()).isEqualTo(ExitCode.REFUSED.number());
            assertThat(ran.err()).contains("older than this client");
        });
        assertThat(store.asked).hasSizeGreaterThan(1).allMatch(asked -> asked.uri()
                .startsWith("/v1/keyspaces/team-a/"));
    }

    @Test
    void aRetentionIsSentOnlyByCreate() {
        store.answers(200, "{\"keyspaces\":[]}");

        assertThat(ashlar("keyspace", "compact", "team-a", "--retention", "1h").exit())
                .isEqualTo(2);
        assertThat(ashlar("keyspace", "create", "team-a", "--retention", "72h").exit())
                .isZero();

        assertThat(store.asked)
                .extracting(FakeStore.Asked::uri)
                .containsExactly("/v1/keyspaces", "/v1/keyspaces/team-a?retention=72h");
    }

    @Test
    void aNameThatNoKeyspaceCanHaveSendsNothing() {
        for (String name : List.of("", "..", "Team", "a/../..")) {
            assertThat(ashlar("-k", name, "put", "a", "1").exit()).as(name).isEqualTo(ExitCode.USAGE.number());
        }
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aCommandForTheClusterRefusesTheOptionAndIgnoresTheVariable() {
        store.answers(200, "{\"keyspaces\":[]}");

        assertThat(ashlar("-k", "team-a", "restore", "file").err()).contains("leave --keyspace out");
        assertThat(Ran.ashlar(Map.of("ASHLAR_KEYSPACE", "team-a"), "", "keyspace", "ls", "-e", store.url())
                        .exit())
                .isZero();
        assertThat(store.asked).extracting(FakeStore.Asked::uri).containsExactly("/v1/keyspaces");
    }

    @Test
    void keyspacesAreListedWithTheirSizes() {
        store.answers(
                200,
                "{\"keyspaces\":[{\"name\":\"default\",\"revision\":7,\"bytes\":0,\"quota_bytes\":0,\"requests_per_s\":0},"
                        + "{\"name\":\"team-a\",\"revision\":12,\"bytes\":1610612736,\"quota_bytes\":2147483648,\"requests_per_s\":500,"
                        + "\"retention\":\"1h\",\"apply_ms\":4100,\"apply_percent\":93,\"state\":\"migrating\"}]}");
        assertThat(ashlar("keyspace", "ls").out()).isEqualTo("""
                KEYSPACE  SIZE     QUOTA    USED  RATE   REVISION  RETENTION  APPLY           STATE
                default   0 B      -        -     -      7         -          -               -
                team-a    1.5 GiB  2.0 GiB  75 %  500/s  12        1h         93 % (4100 ms)  migrating
                """);
    }

    @Test
    void oneIsCreatedWithItsLimitsAndDeleted() {
        store.answers(200, "{\"name\":\"team-a\",\"quota_bytes\":2147483648}");
        store.answers(204, "");
        assertThat(ashlar("keyspace", "create", "team-a", "--quota", "2GiB", "--rate", "500")
                        .out())
                .isEqualTo("team-a is ready\n");
        assertThat(ashlar("keyspace", "delete", "team-a").out()).isEqualTo("team-a deleted\n");
        assertThat(store.asked)
                .extracting(asked -> asked.method() + " " + asked.uri())
                .containsExactly(
                        "PUT /v1/keyspaces/team-a?quota_bytes=2147483648&requests_per_s=500",
                        "DELETE /v1/keyspaces/team-a");
    }

    @Test
    void changingOneLimitKeepsTheOther() {
        store.answers(200, "{\"keyspaces\":[{\"name\":\"team-a\",\"quota_bytes\":2048,\"requests_per_s\":500}]}");

        ashlar("keyspace", "create", "team-a", "--rate", "100");
        ashlar("keyspace", "create", "team-a", "--quota", "0");
        ashlar("keyspace", "create", "team-b", "--rate", "100");

        assertThat(store.asked)
                .filteredOn(asked -> asked.method().equals("PUT"))
                .extracting(FakeStore.Asked::uri)
                .containsExactly(
                        "/v1/keyspaces/team-a?quota_bytes=2048&requests_per_s=100",
                        "/v1/keyspaces/team-a?quota_bytes=0&requests_per_s=500",
                        "/v1/keyspaces/team-b?requests_per_s=100");
    }

    @Test
    void statusCheckFailsForAFullKeyspaceOrAnUnreadableQuota() {
        String full = "{\"keyspaces\":[{\"name\":\"a\",\"bytes\":97,\"quota_bytes\":100,\"full\":true}]}";
        String unreadable = "{\"keyspaces\":[],\"problems\":[\"not '2GB'\"]}";

        assertThat(checkHealthy("{\"keyspaces\":[],\"problems\":[]}", "table").exit())
                .isZero();
        assertThat(checkHealthy(full, "table"))
                .matches(ran -> ran.exit() == 1 && ran.out().contains("- keyspace a has used 97 % of its quota"));
        assertThat(checkHealthy(unreadable, "json"))
                .matches(ran -> ran.exit() == 1 && ran.err().contains("not '2GB'"));
    }

    @Test
    void statusWarnsOfKeyspacesThatCanFillTheDisksAndItsCheckPasses() {
        Ran unlimited = checkHealthy("""
                {"keyspaces":[{"name":"default"},{"name":"a","retention":"0"},{"name":"b","retention":"1h"},
                  {"name":"kubernetes","quota_bytes":268435456,"retention":"0"}]}""", "table");
        Ran tooLarge = checkHealthy("""
                {"keyspaces":[{"name":"a","quota_bytes":268435456},{"name":"b","quota_bytes":268435456}]}""", "table");

        assertThat(List.of(unlimited, tooLarge)).extracting(Ran::exit).containsOnly(0);
        assertThat(unlimited.out())
                .contains("without a quota: a (no retention), b. ")
                .doesNotContain("need disks");
        assertThat(tooLarge.out())
                .contains("need disks of 1.5 GiB, and the smallest has 1.0 GiB")
                .doesNotContain("without a quota");
    }

    private static Ran checkHealthy(String keyspaces, String output) {
        String view = "{\"health\":\"ok\",\"stores\":[{\"name\":\"s\",\"capacity_bytes\":1073741824}]}";
        try (FakeStore healthy = new FakeStore().answers(200, view).answers(200, keyspaces)) {
            return Ran.ashlar("status", "--check", "-o", output, "-e", healthy.url());
        }
    }

    @Test
    void whatIsWrongIsSaidBeforeAnythingIsSent() {
        assertThat(ashlar("keyspace", "create", "team-a", "--quota", "2G").exit())
                .isEqualTo(2);
        assertThat(ashlar("keyspace", "create", "team-a", "--rate", "500/s").exit())
                .isEqualTo(2);
        assertThat(ashlar("keyspace", "create").exit()).isEqualTo(2);
        assertThat(ashlar("keyspace", "ls", "team-a").exit()).isEqualTo(2);
        assertThat(ashlar("keyspace", "remove", "team-a").exit()).isEqualTo(2);
        assertThat(store.asked).isEmpty();
    }
}
