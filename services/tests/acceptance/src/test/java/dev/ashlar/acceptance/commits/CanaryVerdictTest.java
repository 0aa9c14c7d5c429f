package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

/** The verdict of bin/canary.awk on three stores, sampled every 10 s, with a soak of 60 s and a limit of 200 s. */
@ParameterizedClass
@ValueSource(strings = {"awk", "original-awk", "mawk"})
class CanaryVerdictTest {
    private static final String GOOD = "promote no regression in 60 s";
    private static final String BY_HEALTH = "promote healthy for 60 s; too little traffic to compare";

    @TempDir
    Path directory;

    @Parameter
    String awk;

    @BeforeEach
    void installed() throws Exception {
        Programs.require(awk);
    }

    @TestFactory
    Stream<DynamicTest> missingEvidence() {
        String lacks = "hold after 200 s, the metrics of store-2 lack ";
        return Stream.of(
                row("no known series", 200, p -> p.canaryRenames("ashlar_"), lacks + "ashlar_requests_total"),
                row("a renamed counter", 200, p -> p.canaryRenames("requests_total"), lacks + "ashlar_requests_total"),
                row("a renamed label", 200, p -> p.canaryRenames("outcome"), lacks + "ashlar_requests_total"),
                row(
                        "a renamed outcome",
                        200,
                        p -> p.canaryRenames("error"),
                        lacks + "ashlar_requests_total{outcome=\"error\"}"),
                row("a renamed histogram", 200, p -> p.canaryRenames("latency"), lacks + "ashlar_request_latency"),
                row("a renamed revision", 200, p -> p.canaryRenames("revision"), lacks + "ashlar_shard_revision"),
                row("one of three is no spare", 200, p -> p.canaryRenames("shard_"), lacks + "ashlar_shard_revision"),
                row(
                        "no store has a shard",
                        200,
                        p -> p.renamed = "shard_",
                        "hold after 200 s, the metrics of store-0 lack"),
                row("kubectl fails", 200, p -> p.state = "unknown", "hold after 200 s, kubectl cannot read"),
                row("kubectl fails once", 90, p -> p.canaryIs("unknown", 20, 30), GOOD));
    }

    @Test
    void aStoreIsASpareIfTheOthersHaveAllReplicas() throws Exception {
        assertThat(judge(60, p -> p.canaryRenames("shard_"), "CANARY_REPLICATION_FACTOR=2")
                        .getFirst())
                .isEqualTo(GOOD);
    }

    @Test
    void aCanaryWithoutTrafficGetsAWarningOrIsHeld() throws Exception {
        Consumer<Pod> idle = p -> p.ok = p.canary ? 0 : 100;

        assertThat(judge(60, idle).getFirst()).contains("Warning: the updated pods got 0 requests and the others 1200");
        assertThat(judge(60, p -> p.ok = 0).getFirst()).doesNotContain("Warning");
        assertThat(judge(60, idle, "CANARY_REQUIRE_TRAFFIC=1").getFirst()).startsWith("hold the updated pods got 0");
        assertThat(judge(60, p -> {}, "CANARY_REQUIRE_TRAFFIC=1").getFirst()).isEqualTo(GOOD);
    }

    @Test
    void thresholdsAreDecimalNumbersFromTheEnvironment() throws Exception {
        assertThat(judge(60, p -> p.failed = p.canary ? 2 : 0, "CANARY_FAILED_MARGIN=0.03")
                        .getFirst())
                .isEqualTo(GOOD);
        assertThat(judge(60, p -> {}, "CANARY_MIN_REQUESTS=0700").getFirst()).contains("under 700 requests");
    }

    @TestFactory
    Stream<DynamicTest> health() {
        return Stream.of(
                row("all is well", 60, p -> {}, GOOD),
                row("the soak is not over", 50, p -> {}, "wait soaking"),
                row("the canary starts", 20, p -> p.canaryIs("unready", 0, 30), "wait store-2 is not ready"),
                row("the soak begins when it is ready", 80, p -> p.canaryIs("unready", 0, 30), "wait soaking"),
                row("and ends later", 90, p -> p.canaryIs("unready", 0, 30), GOOD),
                row(
                        "it never gets ready",
                        200,
                        p -> p.canaryIs("unready", 0, 999),
                        "revert store-2 is not ready after"),
                row(
                        "it crashes in a loop",
                        0,
                        p -> p.canaryIs("CrashLoopBackOff", 0, 999),
                        "revert store-2 is in Crash"),
                row(
                        "it has no image",
                        0,
                        p -> p.canaryIs("ImagePullBackOff", 0, 999),
                        "revert store-2 is in ImagePull"),
                row(
                        "it is restarted",
                        30,
                        p -> p.restarts = p.canary && p.at >= 30 ? 1 : 0,
                        "revert store-2 has crashed"),
                row("it was restarted before the step", 60, p -> p.restarts = 4, GOOD),
                row("it loses its readiness", 30, p -> p.canaryIs("unready", 30, 40), "revert store-2 has lost"),
                row(
                        "also between samples",
                        30,
                        p -> p.since = p.canary && p.at >= 30 ? "b" : "a",
                        "revert store-2 has lost"),
                row("it is evicted: a new soak", 90, CanaryVerdictTest::evicted, "wait soaking"),
                row("it is evicted: no fault", 100, CanaryVerdictTest::evicted, GOOD),
                row(
                        "the commit is not applied",
                        200,
                        p -> p.canaryIs("outdated", 0, 999),
                        "hold after 200 s, store-2 still"),
                row(
                        "its stop is held",
                        200,
                        p -> p.canaryIs("stopping", 0, 999),
                        "hold after 200 s, store-2 is stopping"),
                row("another pod is down", 190, p -> p.otherIs("CrashLoopBackOff", 0, 999), "wait store-0 is in Crash"),
                row("and stays down", 200, p -> p.otherIs("CrashLoopBackOff", 0, 999), "hold after 200 s, store-0"),
                row("another pod is restarted", 80, p -> p.restarts = !p.canary && p.at >= 30 ? 1 : 0, "wait soaking"),
                row(
                        "again and again",
                        520,
                        p -> p.restarts = p.canary ? 0 : p.at / 30,
                        "hold the soak was interrupted"),
                row("one scrape fails", 60, p -> p.scraped = p.at != 30, GOOD),
                row("all scrapes fail", 200, p -> p.scraped = !p.canary, "hold after 200 s, the metrics of store-2"));
    }

    @TestFactory
    Stream<DynamicTest> traffic() {
        return Stream.of(
                row("no requests", 60, p -> p.ok = 0, BY_HEALTH),
                row("no requests at the canary", 60, p -> p.ok = p.canary ? 0 : 100, BY_HEALTH),
                row("48 slow requests", 60, p -> p.requests(8, p.canary ? "1.0" : "0.01"), BY_HEALTH),
                row(
                        "failures end the soak early",
                        10,
                        p -> p.failed = p.canary ? 5 : 0,
                        "revert the updated pods failed 5 of 105"),
                row("four failures are too few", 40, p -> p.failed = p.canary ? 1 : 0, "wait soaking"),
                row("just under one point more", 60, p -> p.failed = p.canary ? 1 : 0, GOOD),
                row(
                        "two points more",
                        60,
                        p -> p.failed = p.canary ? 2 : 0,
                        "revert the updated pods failed 12 of 612"),
                row("as many as the others", 60, p -> p.failed = 3, GOOD),
                row("only the others fail often", 60, p -> p.failed = p.canary ? 0 : 30, "hold the other pods failed"),
                row("all stores fail often", 60, p -> p.failed = 30, "revert the updated pods failed"),
                row(
                        "few requests, all failed",
                        60,
                        p -> p.only(p.canary ? 1 : 0),
                        "revert the updated pods failed 6 of 6"),
                row(
                        "the canary refuses",
                        10,
                        p -> p.refused = p.canary ? 20 : 0,
                        "revert the updated pods refused 20 of 120"),
                row("all refuse alike", 60, p -> p.refused = 50, GOOD),
                row(
                        "only the canary has clients, and refuses them",
                        60,
                        p -> p.refusesAll(p.canary ? 20 : 0),
                        "revert the updated pods refused 120 of 120"),
                row(
                        "the last step refuses all",
                        60,
                        p -> {
                            p.canary = true;
                            p.refusesAll(20);
                        },
                        "revert the updated pods refused"),
                row(
                        "the last step refuses some",
                        60,
                        p -> {
                            p.canary = true;
                            p.refused = 50;
                        },
                        "promote healthy"),
                row("clients contend for locks", 60, p -> p.refusedLocks = p.canary ? 500 : 0, GOOD),
                row("slow, before the end", 50, p -> p.requests(100, p.canary ? "1.0" : "0.01"), "wait soaking"),
                row(
                        "slow",
                        60,
                        p -> p.requests(100, p.canary ? "1.0" : "0.01"),
                        "revert the updated pods have a p90 latency of 910 ms"),
                row("slower by under 100 ms", 60, p -> p.requests(100, p.canary ? "0.1" : "0.01"), GOOD),
                row("all are slow", 60, p -> p.requests(100, "1.0"), GOOD),
                row("a few revisions behind", 60, p -> p.revision -= p.canary ? 50 : 0, GOOD),
                row(
                        "the canary stands still",
                        30,
                        p -> p.revision = p.canary ? 1100 : p.revision,
                        "revert an updated replica is 10 s"),
                row("another store stands still", 60, p -> p.revision = p.ordinal == 0 ? 0 : p.revision, GOOD),
                row("the last step", 60, p -> p.canary = true, "promote healthy for 60 s; no pod of the old version"),
                row("the last step, with usual errors", 60, p -> p.lastStep(3), "promote healthy"),
                row("the last step, with many", 60, p -> p.lastStep(10), "revert the updated pods failed"));
    }

    @Test
    void figuresAreThoseOfTheSoakAlone() throws Exception {
        List<String> lines = judge(60, p -> p.refused = p.canary ? 5 : 0);

        assertThat(lines)
                .containsExactly(
                        GOOD,
                        "pods    ready restarts   lag requests  failed refused      p90",
                        "updated   1/1        0   0 s      630    0.0%    4.8%     9 ms",
                        "other     2/2        0   0 s     1200    0.0%    0.0%     9 ms");
    }

    private static void evicted(Pod pod) {
        pod.canaryIs("stopping", 20, 30);
        pod.canaryIs("unready", 30, 40);
        pod.uid = pod.canary && pod.at >= 30 ? "second" : "first";
    }

    private DynamicTest row(String name, int until, Consumer<Pod> behaviour, String verdict) {
        return DynamicTest.dynamicTest(
                name, () -> assertThat(judge(until, behaviour).getFirst()).startsWith(verdict));
    }

    private List<String> judge(int until, Consumer<Pod> behaviour, String... settings) throws Exception {
        StringBuilder observations = new StringBuilder();
        for (int at = 0; at <= until; at += 10) {
            observations.append("sample ").append(at).append('\n');
            for (int ordinal = 0; ordinal < 3; ordinal++) {
                Pod pod = new Pod(ordinal, at);
                behaviour.accept(pod);
                observations.append(pod.lines());
            }
        }
        Path file = Files.writeString(directory.resolve("observations"), observations);
        List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C"));
        command.addAll(List.of(settings));
        command.addAll(List.of(awk, "-v", "soak=60", "-v", "limit=200", "-f", "bin/canary.awk", file.toString()));
        return Programs.ok(ROOT, command.toArray(String[]::new)).lines().toList();
    }

    /** A pod in one sample. The numbers of requests are those of every 10 s, also before the step. */
    private static final class Pod {
        final int ordinal;
        final int at;
        boolean canary;
        String state = "ready";
        int restarts;
        String uid = "first";
        String since = "a";
        boolean scraped = true;
        int ok = 100;
        int failed;
        int refused;
        int refusedLocks;
        String bucket = "0.01";
        int revision;
        String renamed = "nothing";

        Pod(int ordinal, int at) {
            this.ordinal = ordinal;
            this.at = at;
            canary = ordinal == 2;
            revision = 1000 + 10 * at;
        }

        void canaryIs(String what, int from, int to) {
            state = canary && at >= from && at < to ? what : state;
        }

        void canaryRenames(String word) {
            renamed = canary ? word : renamed;
        }

        void otherIs(String what, int from, int to) {
            state = ordinal == 0 && at >= from && at < to ? what : state;
        }

        void requests(int count, String withinSeconds) {
            ok = count;
            bucket = withinSeconds;
        }

        void only(int failures) {
            ok = 0;
            failed = failures;
        }

        void refusesAll(int requests) {
            ok = 0;
            refused = requests;
        }

        void lastStep(int failures) {
            canary = true;
            failed = failures;
        }

        String lines() {
            String pod = "pod store-%d %s %s %d %s %s\n"
                    .formatted(ordinal, canary ? "updated" : "other", state, restarts, uid, since);
            if (!scraped || !state.equals("ready")) {
                return pod;
            }
            StringBuilder lines = new StringBuilder(pod)
                    .append(counter("requests_total{api=\"http\",kind=\"put\",outcome=\"ok\"}", ok))
                    .append(counter("requests_total{kind=\"get\",outcome=\"unavailable\"}", failed))
                    .append(counter("requests_total{kind=\"get\",outcome=\"unknown\"}", 0))
                    .append(counter("requests_total{kind=\"get\",outcome=\"error\"}", 0))
                    .append(counter("requests_total{kind=\"put\",outcome=\"refused\"}", refused))
                    .append(counter("requests_total{kind=\"lock\",outcome=\"refused\"}", refusedLocks))
                    .append("metric store-%d ashlar_shard_revision{shard=\"0\"} %d.0\n".formatted(ordinal, revision));
            List<String> bounds = List.of("0.01", "0.1", "1.0", "+Inf");
            for (String bound : bounds) {
                int within = bounds.indexOf(bound) >= bounds.indexOf(bucket) ? ok : 0;
                lines.append(counter("request_latency_seconds_bucket{kind=\"put\",le=\"" + bound + "\"}", within));
            }
            return lines.toString().replace(renamed, "new" + renamed);
        }

        private String counter(String series, int each) {
            return "metric store-%d ashlar_%s %s\n".formatted(ordinal, series, (double) each * (100_000 + at / 10));
        }
    }
}
