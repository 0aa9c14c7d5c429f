package dev.ashlar.coordinator.bootstrap;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DiscoveryTest {
    /** Regression: five coordinators in the namespace ashlar-staging waited for the fifth for ever. */
    @Test
    void podsThatAnAnswerOfDnsHasCutOffAreAdded() {
        assertThat(Discovery.withOtherPods(pods(4, 0, 1, 3), 5)).isEqualTo(pods(0, 1, 2, 3, 4));
    }

    @Test
    void otherAnswersStayAsTheyAre() {
        assertThat(Discovery.withOtherPods(pods(1, 2, 3), 3)).isEqualTo(pods(1, 2, 3));
        assertThat(Discovery.withOtherPods(List.of(), 3)).isEmpty();
        assertThat(Discovery.withOtherPods(List.of("http://east.example:8080"), 3))
                .containsExactly("http://east.example:8080");
    }

    private static List<String> pods(int... ordinals) {
        return IntStream.of(ordinals)
                .mapToObj("http://coordinator-%d.coordinator-headless.ashlar-staging.svc.cluster.local:8080"::formatted)
                .toList();
    }
}
