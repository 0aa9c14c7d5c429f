package dev.ashlar.coordinator.rollout.verdict;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The coordinator's verdict on the cases of services/tests/canary-verdicts.txt, and on the results of probes. */
class SoakTest {
    private static final Baseline NO_REFUSALS = Baseline.parse("=0.0,http put=0.0");
    private static final List<String> PASSING = List.of("P", "P", "P");

    @TestFactory
    Stream<DynamicTest> table() throws IOException {
        return CanaryObservations.cases()
                .map(row -> DynamicTest.dynamicTest(row[0], () -> {
                    String verdict = judge(Integer.parseInt(row[1]), row[2], false, PASSING);
                    assertThat(verdict).as(row[0]).startsWith(row[3]);
                }));
    }

    /** One letter for each sample, and the last one repeats: Passed, Failed, Wrong, Not run, or an Unhealthy voter. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # old | canary | leads | until | verdict
            P     | PWP    | false |  20   | revert store-2 has returned a wrong result
            P     | F      | false |  20   | revert store-2 has failed the probe
            P     | PFPFPF | false |  50   | revert store-2 has failed the probe
            PFFP  | PFFP   | true  |  60   | promote
            F     | P      | true  |  20   | revert store-0 has failed the probe
            F     | P      | false |  20   | hold store-0 has failed the probe
            W     | W      | false |   0   | hold store-2 has returned a wrong result
            N     | N      | false | 200   | hold after 200 s, store-0 cannot be probed
            P     | U      | false | 200   | hold after 200 s, unhealthy
            PPUP  | P      | false |  80   | wait soaking
            """)
    void probesAndVoters(String old, String canary, boolean leads, int until, String verdict) {
        assertThat(judge(until, "", leads, List.of(old, old, canary))).startsWith(verdict);
    }

    @Test
    void leadingCanaryIsBlamedForTheRequestsOfTheOthers() {
        assertThat(judge(60, "others put.unavailable=30", true, PASSING)).startsWith("revert the other pods failed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # baseline          | observations                                        | verdict
            =0.14,http put=0.14 | canary put.throttled=50                             | promote
            =0.1,http put=0.1   | canary put.throttled=50                             | promote
            =0.2,http put=0.2   | canary put.ok=0 put.refused=50                      | promote
            ''                  | canary put.throttled=50                             | promote
            =0.14,http put=0.14 | store-0 put.throttled=50; canary put.refused=80     | revert the updated pods refused 480
            =0.0                | others put.ok=9000; canary put.precondition=50      | revert the updated pods refused 300
            etcd Put=0.0        | canary Put.precondition=20                          | revert the updated pods refused 120 of 120 etcd Put
            etcd Put=1.0        | all Put.precondition=20                             | promote
            etcd Put=0.0        | all Put.precondition=20                             | hold the updated pods refused 120 of 120 etcd Put
            ''                  | canary Put.precondition=20                          | hold the updated pods refused 120 of 120 etcd Put
            ''                  | canary put.ok=0 put.refused=5 get.refused=5         | hold the updated pods refused 60 of 60 requests
            ''                  | canary Put.precondition=8                           | promote
            ''                  | canary Lock.precondition=20                         | promote
            """)
    void refusalsAreComparedWithTheClusterBefore(String baseline, String clauses, String verdict) {
        assertThat(text(soak(60, clauses, Soak.Mode.COMPARE, Baseline.parse(baseline), PASSING)))
                .startsWith(verdict);
    }

    /** Each pod has counted 600 successful puts, which are probes, beside the requests of the clause. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                         | hold the updated pods got 0 requests
            canary put.ok=110          | promote healthy
            canary put.precondition=10 | hold the updated pods refused 60 of 60 http put
            """)
    void probesAreNeitherTrafficNorSuccesses(String clauses, String verdict) {
        Soak soak = new Soak(60, 200, Thresholds.parse("REQUIRE_TRAFFIC=1"), Soak.Mode.COMPARE, Baseline.NONE);

        for (int at = 0; at <= 60; at += 10) {
            soak.add(at, samples(new CanaryObservations(clauses), at, PASSING, 10L * at));
        }

        assertThat(text(soak)).startsWith(verdict);
    }

    @Test
    void clientThatOldPodsBeginToThrottleMayMoveInTheNextSoak() {
        Soak first = soak(60, "store-0 put.throttled=50", Soak.Mode.COMPARE, NO_REFUSALS, PASSING);

        Soak next = soak(60, "canary put.throttled=50", Soak.Mode.COMPARE, first.nextBaseline(), PASSING);

        assertThat(text(next)).startsWith("promote");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            store-0 put.throttled=100                            | =0.25,http put=0.25
            canary get.ok=1                                      | =0.0,http put=0.0
            store-0@0-20 put.throttled=100; store-0@10- uid=new; store-0@20- restarts=1 | =0.0,http put=0.0
            all put.ok=0; canary put.precondition=2              | =1.0,http put=1.0
            store-0 scraped=no                                   | ''
            """)
    void baselineHasTheMethodsWithEnoughRequests(String clauses, String text) {
        BaselineMeter meter = new BaselineMeter(30, Thresholds.parse(""));

        for (int at = 0; at <= 30; at += 10) {
            assertThat(meter.baseline()).isEmpty();
            meter.add(1_000L * at, samples(new CanaryObservations(clauses), at, PASSING, 0));
        }

        assertThat(meter.baseline().map(Baseline::text)).hasValue(text);
    }

    @ParameterizedTest
    @CsvSource({"F, P, promote", "W, P, promote", "F, F, hold", "P, F, revert"})
    void returnIgnoresOnlyTheFailuresOfOldPods(String old, String canary, String verdict) {
        Soak soak = soak(60, "others put.error=30", Soak.Mode.OLD_PODS_FAIL, NO_REFUSALS, List.of(old, old, canary));

        assertThat(text(soak)).startsWith(verdict);
    }

    /** store-0 leads. The first row is a leader that serves its own clients, but no forwarded request. */
    @ParameterizedTest
    @CsvSource({
        "P,   F, F, '',                  true",
        "PFP, P, F, '',                  true",
        "P,   P, P, all put.error=30,    true",
        "P,   P, F, '',                  false",
        "P,   P, P, canary put.error=30, false",
        "F,   F, P, canary restarts=1,   false"
    })
    void rejectionTellsWhetherOldPodsFailToo(
            String leader, String follower, String canary, String clauses, boolean oldPodsFail) {
        Soak soak = soak(60, clauses, Soak.Mode.COMPARE, NO_REFUSALS, List.of(leader, follower, canary));

        assertThat(soak.verdict().kind()).isEqualTo(Verdict.Kind.REVERT);
        assertThat(soak.verdict().oldPodsFail()).isEqualTo(oldPodsFail);
    }

    private static String judge(int until, String clauses, boolean leads, List<String> probes) {
        return text(soak(until, clauses, leads ? Soak.Mode.CANARY_LEADS : Soak.Mode.COMPARE, NO_REFUSALS, probes));
    }

    private static Soak soak(int until, String clauses, Soak.Mode mode, Baseline baseline, List<String> probes) {
        CanaryObservations observations = new CanaryObservations(clauses);
        String thresholds = observations.thresholds().entrySet().stream()
                .map(Object::toString)
                .collect(Collectors.joining(" "));
        Soak soak = new Soak(60, 200, Thresholds.parse(thresholds), mode, baseline);
        for (int at = 0; at <= until; at += 10) {
            soak.add(at, samples(observations, at, probes, 0));
        }
        return soak;
    }

    private static List<PodSample> samples(
            CanaryObservations observations, int at, List<String> probes, long probePuts) {
        List<PodSample> pods = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            char letter = probes.get(i).charAt(Math.min(at / 10, probes.get(i).length() - 1));
            pods.add(sample(observations.pod("store-" + i, i == 2, at), letter, probePuts));
        }
        return pods;
    }

    private static String text(Soak soak) {
        return soak.verdict().kind().name().toLowerCase(Locale.ROOT) + " "
                + soak.verdict().reason();
    }

    private static PodSample sample(String lines, char letter, long probePuts) {
        String[] pod = lines.substring(0, lines.indexOf('\n')).split(" ", -1);
        return new PodSample(
                pod[1],
                pod[2].equals("updated"),
                pod[3],
                Integer.parseInt(pod[4]),
                "",
                pod[5],
                pod[6],
                lines.contains("metric ")
                        ? StoreMetrics.parse(
                                lines.replace("metric " + pod[1] + " ", ""),
                                Map.of(new StoreMetrics.Series("http put", "put", "ok"), probePuts))
                        : StoreMetrics.UNREADABLE,
                new ProbeResult(ProbeResult.Outcome.values()[Math.max(0, "PFWN".indexOf(letter))], ""),
                letter == 'U' ? "unhealthy" : "");
    }
}
