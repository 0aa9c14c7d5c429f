package dev.ashlar.cli;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class StatusWatchTest {
    /** store-1 has crashed and come back with a new version; store-0 waits for it. */
    private static final String ROLLOUT = """
            {"cluster_id":"c-1","source":"coordinator-0","authoritative":true,"health":"degraded",
             "problems":["store-0 waits to stop: shard 0: store-1 is catching up"],
             "stores":[
              {"name":"store-0","state":"up","phase":"waiting_to_stop","version":"1.0","leaders":1,"replicas":1,
               "data_bytes":1024,"capacity_bytes":4096,
               "http_address":"","load":{"reads_per_s":100.5,"writes_per_s":20,"failed_per_s":0.2,"p99_ms":5}},
              {"name":"store-1","state":"up","phase":"catching_up","version":"2.0","replicas":1,"lag_entries":7000}],
             "coordinators":[{"name":"coordinator-0","leader":true,"phase":"serving","version":"1.0"}],
             "timeline":{"from_ms":0,"to_ms":922000,"step_ms":5000,
              "samples":[{"at_ms":900000,"requests_per_s":200,"p99_ms":2},
                         {"at_ms":905000,"requests_per_s":100,"p99_ms":16,"failed":3,"leader_changes":1},
                         {"at_ms":915000,"requests_per_s":200,"p99_ms":2,"restarts":1},
                         {"at_ms":920000,"requests_per_s":200,"p99_ms":2}],
              "changes":[{"at_ms":900000,"process":"store-0","phase":"serving","version":"1.0"},
                         {"at_ms":900000,"process":"store-1","phase":"serving","version":"1.0"},
                         {"at_ms":906000,"process":"store-1","phase":"down","version":"1.0"},
                         {"at_ms":900000,"process":"store-2","phase":"down","version":"1.0","planned":true},
                         {"at_ms":915000,"process":"store-1","phase":"serving","version":"2.0"},
                         {"at_ms":921000,"process":"store-1","phase":"catching_up","version":"2.0"},
                         {"at_ms":921000,"process":"store-0","phase":"waiting_to_stop","version":"1.0"}],
              "events":[{"id":9,"at_ms":916000,"kind":"store_crashed","subject":"store-1.00000000000000bb",
                         "reason":"killed\\u001b[2J"}]}}
            """;

    @Test
    void aFrameShowsVersionsPhasesAndTheTimeline() {
        try (FakeStore store = new FakeStore().answers(200, ROLLOUT)) {
            Ran ran = Ran.ashlar("status", "--watch", "--frames", "1", "-e", store.url());

            assertThat(ran.exit()).isZero();
            assertThat(store.asked.getFirst().uri()).isEqualTo("/v1/cluster?timeline=true");
            assertThat(ran.out().lines().map(line -> line.replaceAll(" {2,}", "  ")))
                    .contains(
                            "store-0  1.0  waiting to stop  leader  0  121  0.2  5 ms  25% of 4.0 KiB",
                            "store-1  2.0  catching up  follower  7000  0  0  -  -",
                            "coordinator-0  1.0  serving  leader",
                            "! store-0 waits to stop: shard 0: store-1 is catching up",
                            "store-0  ────w",
                            "store-1  ─xx═~",
                            "store-2  _____",
                            "requests/s  █▄ ██  max 200",
                            "p99 latency  ▁█ ▁▁  max 16 ms",
                            "failed  ·█ ··  3",
                            "restarts  ·· !·  1",
                            "new leaders  ·1 ··  1",
                            "── 1.0  ══ 2.0");
            assertThat(ran.out()).contains("store-1 crashed: killed").doesNotContain("\u001b");
        }
    }

    @Test
    void aPlannedRestartIsProgressButStillFailsTheCheck() {
        String planned = ROLLOUT.replace(
                "\"stores\":", "\"summary\":{\"text\":\"Rolling out 2.0.\",\"progressing\":true},\"stores\":");
        try (FakeStore store = new FakeStore().answers(200, planned)) {
            Ran frame = Ran.ashlar("status", "-w", "--frames", "1", "-e", store.url());
            Ran check = Ran.ashlar("status", "--check", "-e", store.url());

            assertThat(frame.out())
                    .contains("health progressing", "\nRolling out 2.0.\n", "· store-0 waits")
                    .doesNotContain("degraded");
            assertThat(check.out()).contains("health degraded   map epoch", "\nprogressing: Rolling out 2.0.\n");
            assertThat(check.exit()).isEqualTo(1);
        }
    }

    @Test
    void theEventOfACrashFitsTheScreen() {
        String crash =
                "the process of version 0.2.0 that started at 2026-01-01T00:00:00Z was killed, crashed or lost power";
        try (FakeStore store = new FakeStore().answers(200, ROLLOUT.replace("killed", crash))) {
            String out = Ran.ashlar("status", "-w", "--frames", "1", "-e", store.url())
                    .out();

            assertThat(out.lines()).allMatch(line -> line.length() <= 120);
            assertThat(out).containsIgnoringWhitespaces(crash);
        }
    }

    @Test
    void aPipeGetsAFrameForEachChangeAlsoWhileTheServerIsAway() {
        try (FakeStore store = new FakeStore()
                .answers(200, ROLLOUT)
                .answers(200, ROLLOUT.replace("100.5", "300"))
                .refuses(500, "internal", "away")
                .answers(200, ROLLOUT)) {
            Ran ran = Ran.ashlar("status", "-w", "--frames", "3", "-e", store.url());

            List<String> frames = List.of(ran.out().split("\n---\n", 3));
            assertThat(frames).hasSize(3);
            assertThat(frames.get(1)).contains("no response; trying again", "away");
            assertThat(frames.get(2)).contains("waiting to stop");
        }
    }

    @Test
    void aTerminalIsRedrawnInPlaceAndLeftAsItWas() {
        try (FakeStore store = new FakeStore().answers(200, ROLLOUT)) {
            String out = Ran.onTerminal(Map.of(), "status", "-w", "--frames", "2", "-e", store.url())
                    .out();

            assertThat(out).containsOnlyOnce("\u001b[2J").doesNotContain("\n").endsWith("\u001b[?7h");
            assertThat(out.split("\u001b\\[1;1H", -1)).hasSize(3);
        }
    }

    @Test
    void aViewWithoutATimelineIsShownWithoutFigures() {
        try (FakeStore store = new FakeStore().answers(200, """
                {"source":"store-0","health":"degraded","problems":["store-0 is down"],
                 "stores":[{"name":"store-0","state":"down","version":"0.7.0"}]}""")) {
            assertThat(Ran.ashlar("status", "-w", "--frames", "1", "-e", store.url())
                            .out())
                    .contains("health degraded", "! store-0 is down", "No timeline");
        }
    }

    @Test
    void anotherStoreTakesOverWhileTheNamedOneRestarts() {
        try (FakeStore other = new FakeStore().answers(200, ROLLOUT);
                FakeStore named = new FakeStore()) {
            named.answers(200, """
                    {"authoritative":true,"stores":[{"name":"a","http_address":"%s"},{"name":"b","http_address":"%s"}]}""".formatted(address(named), address(other))).refuses(503, "no_leader", "stopping");

            assertThat(Ran.ashlar("status", "-w", "--frames", "2", "-e", named.url())
                            .out())
                    .contains("waiting to stop");
        }
    }

    @Test
    void aStoreWithoutTheLeadersViewIsLeftForOneThatHasIt() {
        try (FakeStore older = new FakeStore().answers(200, "{\"health\":\"ok\"}");
                FakeStore newer = new FakeStore().answers(200, ROLLOUT)) {
            Ran ran = Ran.ashlar("status", "-w", "--frames", "3", "-o", "json", "-e", older.url() + "," + newer.url());

            assertThat(ran.out().lines()).hasSize(3);
            assertThat(older.asked).hasSize(1);
        }
    }

    @Test
    void theAddressesOfAClusterBehindAForwardedPortAreNotAsked() {
        try (FakeStore inside = new FakeStore().answers(200, ROLLOUT);
                FakeStore forwarded = new FakeStore()) {
            forwarded
                    .answers(200, "{\"stores\":[{\"name\":\"b\",\"http_address\":\"" + address(inside) + "\"}]}")
                    .refuses(503, "no_leader", "stopping");

            Ran ran = Ran.ashlar("status", "-w", "--frames", "2", "--timeout", "1s", "-e", forwarded.url());

            assertThat(ran.exit()).isEqualTo(ExitCode.UNREACHABLE.number());
            assertThat(inside.asked).isEmpty();
        }
    }

    @Test
    void aBriefRefusalDoesNotEndTheCommand() {
        try (FakeStore store = new FakeStore()
                .answers(200, ROLLOUT)
                .refuses(401, "unauthenticated", "expired")
                .answers(200, ROLLOUT)) {
            assertThat(Ran.ashlar("status", "-w", "--frames", "3", "-e", store.url())
                            .exit())
                    .isZero();
        }
    }

    @Test
    void aWrongTokenAndWrongOptionsEndTheCommand() {
        try (FakeStore store = new FakeStore().refuses(401, "unauthenticated", "no token")) {
            assertThat(Ran.ashlar("status", "-w", "-e", store.url()).err()).contains("no token");
            assertThat(Ran.ashlar("status", "--frames", "1", "-e", store.url()).err())
                    .contains("needs --watch");
            assertThat(Ran.ashlar("status", "-w", "--check", "-e", store.url()).err())
                    .contains("exclude each other");
        }
    }

    private static String address(FakeStore store) {
        return store.url().substring("http://".length());
    }
}
