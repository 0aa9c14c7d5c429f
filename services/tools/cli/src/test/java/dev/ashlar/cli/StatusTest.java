package dev.ashlar.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class StatusTest {
    private static final String CLUSTER = """
            {"cluster_id":"c-1","source":"store-0","authoritative":false,"map_epoch":4,"health":"degraded","auth":false,
             "problems":["store-1 is down"],
             "shards":[
              {"shard":0,"epoch":2,"leader_replica":1,"preferred_leader":1,"term":3,"revision":9,"replicas":[
                {"store":"store-0.00000000000000aa","replica":1,"kind":"voter"},
                {"store":"store-1.00000000000000bb","replica":2,"kind":"voter"}]},
              {"shard":1,"epoch":2,"leader_replica":0,"preferred_leader":0,"term":0,"revision":0,"replicas":[
                {"store":"store-1.00000000000000bb","replica":1,"kind":"learner"}]}],
             "stores":[
              {"name":"store-0","disk_id":"00000000000000aa","zone":"z1","state":"up","incarnation":1,"version":"0.1.0",
               "http_address":"127.0.0.1:8080","leaders":1,"replicas":1,"data_bytes":1536,"capacity_bytes":6144,"last_seen_ms_ago":300,"alarms":[]},
              {"name":"store-1","disk_id":"00000000000000bb","zone":null,"state":"down","incarnation":1,"version":"0.1.0",
               "http_address":"127.0.0.1:8081","leaders":0,"replicas":2,"data_bytes":0,"last_seen_ms_ago":15000,
               "alarms":["disk_full"],"a_new_field":1}],
             "coordinators":[{"name":"coordinator-0","http_address":"127.0.0.1:8180","leader":true}]}
            """;

    private final FakeStore store = new FakeStore().answers(200, CLUSTER);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void showsWhoIsWhereAndWhatIsWrong() {
        Ran ran = Ran.ashlar("status", "-e", store.url());
        assertThat(ran.exit()).isZero();
        assertThat(ran.out()).isEqualTo("""
                        cluster c-1   health degraded   map epoch 4   as seen by store-0

                        SHARD  LEADER   TERM  REVISION  store-0  store-1
                        0      store-0  3     9         L        !
                        1      ?        0     0         ·        !

                        STORE    STATE  ZONE  VERSION  LEADERS  REPLICAS  DATA     SEEN       API             ALARMS     CAPACITY        PHASE
                        store-0  up     z1    0.1.0    1        1         1.5 KiB  0.3 s ago  127.0.0.1:8080  -          25% of 6.0 KiB  serving
                        store-1  down   -     0.1.0    0        2         0 B      15 s ago   127.0.0.1:8081  disk_full  -               down

                        COORDINATOR    STATE    VERSION  ROLE    API
                        coordinator-0  serving  -        leader  127.0.0.1:8180

                        problems:
                          - store-1 is down
                        """);
    }

    @ParameterizedTest
    @CsvSource({"0, none, 1", "503, no_leader, 1", "403, forbidden, 0"})
    void theCheckFailsIfTheProbeOfTheKeysDoes(int status, String code, int exit) {
        try (FakeStore healthy =
                new FakeStore().answers(200, "{\"health\":\"ok\"}").answers(200, "{\"keyspaces\":[]}")) {
            String url = (status == 0 ? healthy.hangsUp() : healthy.refuses(status, code, "no")).url();

            Ran ran = Ran.ashlar("status", "--check", "-e", url);

            assertThat(ran.exit()).isEqualTo(exit);
            assertThat(ran.err().contains("cannot tell whether the keys are open"))
                    .isEqualTo(exit == 1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "backup_overdue, 1",
        "certificate_critical, 1",
        "logins_broken, 1",
        "certificate_expiring, 0",
        "backup_failed, 0"
    })
    void someWarningsFailTheCheck(String code, int exit) {
        try (FakeStore healthy = new FakeStore()
                .answers(200, "{\"health\":\"ok\",\"warnings\":[\"" + code + ": the cure\"]}")
                .answers(200, "{\"keyspaces\":[]}")) {
            Ran ran = Ran.ashlar("status", "--check", "-e", healthy.url());

            assertThat(ran.exit()).isEqualTo(exit);
            assertThat(ran.out()).contains(code + ": the cure");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, last backup: 30 h ago (", "false, last backup: none since the CronJob was created 30 h ago ("})
    void showsTheAgeOfTheLastBackup(boolean hasSucceeded, String line) {
        long thenMs = Instant.now().minus(Duration.ofHours(30)).toEpochMilli();
        String view = """
                {"health": "ok", "warnings": ["backup_overdue: why"],
                 "backup": {"scheduled_since_ms": %d, "last_success_ms": %d}}
                """.formatted(hasSucceeded ? 1 : thenMs, hasSucceeded ? thenMs : 0);

        try (FakeStore late = new FakeStore().answers(200, view)) {
            assertThat(Ran.ashlar("status", "-e", late.url()).out()).contains(line, "- backup_overdue: why");
        }
    }

    @Test
    void aSilentStoreIsDownBeforeTheCoordinatorsHaveAgreedOnIt() {
        String view = CLUSTER.replace("\"state\":\"down\"", "\"state\":\"up\",\"phase\":\"down\"");

        try (FakeStore frozen = new FakeStore().answers(200, view)) {
            assertThat(Ran.ashlar("status", "-e", frozen.url()).out()).contains("\nstore-0  up ", "\nstore-1  down ");
        }
    }

    @Test
    void aSummaryMovesNoLineAndPassesForNoRow() {
        String plain = Ran.ashlar("status", "-e", store.url()).out();
        String view = CLUSTER.replace("\"stores\":", "\"summary\":{\"text\":\"store-1 is restarting.\"},\"stores\":");

        try (FakeStore restarting = new FakeStore().answers(200, view)) {
            assertThat(Ran.ashlar("status", "-e", restarting.url()).out())
                    .isEqualTo(plain.replace("problems:", "summary: store-1 is restarting.\n\nproblems:"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0|the archiver has reported no recoverable period",
                "61900|recoverable from 1970-01-01T00:00:02Z to 1970-01-01T00:01:01Z \\(\\d+ s ago\\), 2 gaps"
            })
    void theArchiveHasALineWithTimesThatCanBeRecovered(long toMs, String line) {
        String view = CLUSTER.replace(
                "\"stores\":",
                "\"archive\":{\"enabled\":true,\"from_ms\":1100,\"to_ms\":" + toMs + ",\"gaps\":2},\"stores\":");

        try (FakeStore archived = new FakeStore().answers(200, view)) {
            assertThat(Ran.ashlar("status", "-e", archived.url()).out()).containsPattern("\narchive: " + line + "\n");
        }
    }

    @Test
    void theArchiversWarningsFollowItsPeriod() {
        String view = CLUSTER.replace(
                "\"stores\":",
                "\"archive\":{\"enabled\":true,\"to_ms\":1,\"warnings\":[\"base_failing\",\"newer\"]},\"stores\":");

        try (FakeStore archived = new FakeStore().answers(200, view)) {
            assertThat(Ran.ashlar("status", "-e", archived.url()).out()).contains("s ago); new bases fail");
        }
    }

    @Test
    void aPersonSeesInColourWhatIsWrong() {
        String plain = Ran.ashlar("status", "-e", store.url()).out();

        String colored = Ran.onTerminal(Map.of(), "status", "-e", store.url()).out();

        assertThat(colored)
                .contains(
                        "health \u001b[33mdegraded\u001b[0m",
                        "\u001b[31mdown\u001b[0m",
                        "\u001b[31mdisk_full\u001b[0m");
        assertThat(colored.replaceAll("\u001b\\[\\d*m", "")).isEqualTo(plain);
        assertThat(Ran.onTerminal(Map.of("NO_COLOR", "1"), "status", "-e", store.url())
                        .out())
                .isEqualTo(plain);
        assertThat(Ran.onTerminal(Map.of("TERM", "dumb"), "status", "-e", store.url())
                        .out())
                .isEqualTo(plain);
    }

    @Test
    void aPlannedStopIsNotRed() {
        String stopped = "\"phase\":\"down\",\"phase_reason\":\"planned stop\"";
        String view = CLUSTER.replace("\"a_new_field\":1", stopped).replace("\"leader\":true", stopped);
        try (FakeStore restarting = new FakeStore().answers(200, view)) {
            assertThat(Ran.onTerminal(Map.of(), "status", "-e", restarting.url())
                            .out())
                    .contains("\u001b[33mdown")
                    .doesNotContain("\u001b[31mdown");
        }
    }

    @Test
    void keyspacesHaveALineWhenThereAreSome() {
        FakeStore keyspaces = new FakeStore().answers(200, CLUSTER).answers(200, """
                {"keyspaces":[
                 {"name":"default","bytes":500,"quota_bytes":0,"full":false},
                 {"name":"team-a","bytes":97,"quota_bytes":100,"full":true},
                 {"name":"team-b","bytes":20,"quota_bytes":100,"full":false}]}
                """);
        try (keyspaces) {
            assertThat(Ran.ashlar("status", "-e", keyspaces.url()).out())
                    .contains("\nkeyspaces 3   fullest team-a, 97 % of its quota   full team-a\n\nproblems:");
        }
    }

    @Test
    void aMigrationShowsItsProgress() {
        String migrating = CLUSTER.replaceFirst(
                "\\{\"shard\":0,", "{\"shard\":0,\"data\":{\"format\":3,\"migration\":\"512 of 900 keys moved\"},");
        try (FakeStore busy = new FakeStore().answers(200, migrating)) {
            assertThat(Ran.ashlar("status", "-e", busy.url()).out())
                    .containsOnlyOnce("migration")
                    .contains("shard 0: migration to the new data format: 512 of 900 keys moved");
        }
    }

    @Test
    void checkIsForScripts() {
        assertThat(Ran.ashlar("status", "--check", "-e", store.url()).exit()).isEqualTo(1);
    }

    @Test
    void theCheckFailsForADegradedCluster() {
        Ran ran = Ran.ashlar("status", "--check", "-e", store.url());

        assertThat(ran.exit()).isEqualTo(1);
        assertThat(ran.out()).contains("health degraded").contains("- store-1 is down");
    }

    @Test
    void jsonIsTheServersOwn() {
        assertThat(Ran.ashlar("status", "-o", "json", "-e", store.url()).out())
                .startsWith("{\"cluster_id\":\"c-1\"")
                .contains("\"a_new_field\":1");
    }
}
