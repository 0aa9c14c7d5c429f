package dev.ashlar.coordinator.rollout.verdict;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
    @TestFactory
    Stream<DynamicTest> table() throws IOException {
        return CanaryObservations.cases()
                .map(row -> DynamicTest.dynamicTest(row[0], () -> {
                    String verdict = judge(Integer.parseInt(row[1]), row[2], false, List.of("P", "P", "P"));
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
        assertThat(judge(60, "others put.unavailable=30", true, List.of("P", "P", "P")))
                .startsWith("revert the other pods failed");
    }

    private static String judge(int until, String clauses, boolean leads, List<String> probes) {
        CanaryObservations observations = new CanaryObservations(clauses);
        String thresholds = observations.thresholds().entrySet().stream()
                .map(Object::toString)
                .collect(Collectors.joining(" "));
        Soak soak = new Soak(60, 200, Thresholds.parse(thresholds), leads);
        for (int at = 0; at <= until; at += 10) {
            List<PodSample> pods = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                char letter =
                        probes.get(i).charAt(Math.min(at / 10, probes.get(i).length() - 1));
                pods.add(sample(observations.pod("store-" + i, i == 2, at), letter));
            }
            soak.add(at, pods);
        }
        return soak.verdict().kind().name().toLowerCase(Locale.ROOT) + " "
                + soak.verdict().reason();
    }

    private static PodSample sample(String lines, char letter) {
        String[] pod = lines.substring(0, lines.indexOf('\n')).split(" ", -1);
        return new PodSample(
                pod[1],
                pod[2].equals("updated"),
                pod[3],
                Integer.parseInt(pod[4]),
                pod[5],
                pod[6],
                lines.contains("metric ")
                        ? StoreMetrics.parse(lines.replace("metric " + pod[1] + " ", ""))
                        : StoreMetrics.UNREADABLE,
                new ProbeResult(ProbeResult.Outcome.values()[Math.max(0, "PFWN".indexOf(letter))], ""),
                letter == 'U' ? "unhealthy" : "");
    }
}
