package dev.ashlar.coordinator.rollout;

import java.util.Map;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.Durations;
import dev.ashlar.coordinator.rollout.verdict.Thresholds;

/**
 * The annotations {@code ashlar.dev/rollout-*} of the stores' StatefulSet. They come from git in the same object as the
 * pod template, so a skip and its revision arrive together.
 *
 * @param retry a number whose increase judges the revision again
 * @param skip a number whose increase rolls the revision out unjudged. A reverted commit lowers it, and skips nothing
 */
record RolloutSettings(long soakS, long timeoutS, Thresholds thresholds, long retry, long skip) {
    static final String MODE = "ashlar.dev/rollout";

    private static final String TIMEOUT = MODE + "-timeout";
    private static final String USUAL_TIMEOUT = "10m";
    private static final long DAY_MS = 86_400_000;
    private static final long BASELINE_S_MAX = 30;

    /** Throws {@link IllegalArgumentException} with a message that names the bad setting. */
    static RolloutSettings of(Map<String, String> annotations) {
        return new RolloutSettings(
                seconds(annotations, MODE + "-soak", "60s"),
                seconds(annotations, TIMEOUT, USUAL_TIMEOUT),
                Thresholds.parse(annotations.getOrDefault(MODE + "-thresholds", "")),
                number(annotations, MODE + "-retry"),
                number(annotations, MODE + "-skip"));
    }

    /** The timeout alone, or its default while it is invalid. The rollout's status reports a bad setting. */
    static long timeoutS(Map<String, String> annotations) {
        try {
            return seconds(annotations, TIMEOUT, USUAL_TIMEOUT);
        } catch (IllegalArgumentException invalid) {
            return timeoutS(Map.of());
        }
    }

    /** How long the clients' requests are measured before the first pod is replaced. */
    long baselineS() {
        return Math.min(BASELINE_S_MAX, Math.min(soakS, timeoutS) / 2);
    }

    private static long seconds(Map<String, String> annotations, String name, String usual) {
        try {
            return Durations.parseMs(name, annotations.getOrDefault(name, usual), 4_000, DAY_MS) / 1_000;
        } catch (ApiException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private static long number(Map<String, String> annotations, String name) {
        String text = annotations.getOrDefault(name, "0");
        if (!text.matches("0|[1-9]\\d{0,17}")) {
            throw new IllegalArgumentException(name + " is '" + text + "'; it must be a whole number, such as 1");
        }
        return Long.parseLong(text);
    }
}
