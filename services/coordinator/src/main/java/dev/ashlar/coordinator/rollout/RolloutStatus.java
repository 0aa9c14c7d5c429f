package dev.ashlar.coordinator.rollout;

import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The progress of a rollout, as the annotations {@code status.ashlar.dev/*} of the stores' StatefulSet. Argo CD's health
 * check and {@code bin/rollout} read them too.
 *
 * @param revision the revision of the pod template that this status is about
 * @param sinceS when the step began, in seconds since 1970
 * @param message the verdict, or what the step waits for
 * @param replaced how often the partition was lowered for this revision
 * @param retry the setting as it was last seen; likewise {@code skip}
 */
public record RolloutStatus(
        String revision,
        Phase phase,
        Stage stage,
        String step,
        long sinceS,
        String message,
        long replaced,
        long retry,
        long skip) {

    static final String PREFIX = "status.ashlar.dev/";

    private static final int MESSAGE_CHARS_MAX = 700;

    public enum Phase {
        PROGRESSING,
        HELD,
        REJECTED,
        COMPLETE
    }

    /** What the revision has to pass next. */
    public enum Stage {
        FOLLOWER,
        LEADER,
        /** It has passed in both roles, so any pod may lead. */
        ANY_ROLE,
        UNJUDGED
    }

    public RolloutStatus {
        message = message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
    }

    static RolloutStatus of(Map<String, String> annotations) {
        UnaryOperator<String> text = name -> annotations.getOrDefault(PREFIX + name, "");
        return new RolloutStatus(
                text.apply("revision"),
                constant(Phase.values(), text.apply("phase")),
                constant(Stage.values(), text.apply("stage")),
                text.apply("step"),
                number(text.apply("since")),
                text.apply("message"),
                number(text.apply("replaced")),
                number(text.apply("retry")),
                number(text.apply("skip")));
    }

    Map<String, String> annotations() {
        return Map.of(
                PREFIX + "revision", revision,
                PREFIX + "phase", word(phase),
                PREFIX + "stage", word(stage),
                PREFIX + "step", step,
                PREFIX + "since", Long.toString(sinceS),
                PREFIX + "message", message,
                PREFIX + "replaced", Long.toString(replaced),
                PREFIX + "retry", Long.toString(retry),
                PREFIX + "skip", Long.toString(skip));
    }

    RolloutStatus restart(String newRevision) {
        return new RolloutStatus(newRevision, Phase.PROGRESSING, Stage.FOLLOWER, "", 0, "", 0, retry, skip);
    }

    RolloutStatus at(Phase newPhase, String newStep, String newMessage, long nowS) {
        long since = newStep.equals(step) ? sinceS : nowS;
        return new RolloutStatus(revision, newPhase, stage, newStep, since, newMessage, replaced, retry, skip);
    }

    RolloutStatus with(Stage newStage) {
        return new RolloutStatus(revision, phase, newStage, step, sinceS, message, replaced, retry, skip);
    }

    RolloutStatus withReplacement() {
        return new RolloutStatus(revision, phase, stage, step, sinceS, message, replaced + 1, retry, skip);
    }

    RolloutStatus withSeen(long newRetry, long newSkip) {
        return new RolloutStatus(revision, phase, stage, step, sinceS, message, replaced, newRetry, newSkip);
    }

    /** Such as "Rollout of 1.2.0 is rejected, taken back: store-2 is in ImagePullBackOff". */
    String sentence(String version) {
        return "Rollout of " + version + " is " + word(phase) + ", " + step + (message.isEmpty() ? "" : ": " + message);
    }

    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static <T extends Enum<T>> T constant(T[] all, String word) {
        return Stream.of(all)
                .filter(each -> word(each).equals(word))
                .findFirst()
                .orElse(all[0]);
    }

    private static long number(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }
}
