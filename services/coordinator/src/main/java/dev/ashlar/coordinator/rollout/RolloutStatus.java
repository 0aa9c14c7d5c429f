package dev.ashlar.coordinator.rollout;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import dev.ashlar.coordinator.rollout.verdict.Baseline;

/**
 * The progress of a rollout, as the annotations {@code status.ashlar.dev/*} of the stores' StatefulSet. Argo CD's health
 * check and {@code bin/rollout} read them too.
 *
 * @param revision the revision of the pod template that this status is about
 * @param sinceS when the step began, in seconds since 1970
 * @param message the verdict, or what the step waits for
 * @param rejection the reason of a rejection, with which the message begins; otherwise empty
 * @param replaced how often the partition was lowered for this revision
 * @param retry the setting as it was last seen; likewise {@code skip}
 */
public record RolloutStatus(
        String revision,
        Phase phase,
        Stage stage,
        Step step,
        long sinceS,
        String message,
        String rejection,
        long replaced,
        long retry,
        long skip,
        Baseline baseline,
        History history) {

    static final String PREFIX = "status.ashlar.dev/";

    private static final int MESSAGE_CHARS_MAX = 700;
    private static final int NOTE_CHARS_MAX = 220;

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
        /** It ran before the current revision, which fails the probes. So only updated pods lead and are judged. */
        RETURNING,
        UNJUDGED
    }

    public RolloutStatus {
        message = Text.head(message, MESSAGE_CHARS_MAX);
        rejection = Text.head(rejection, MESSAGE_CHARS_MAX);
    }

    static RolloutStatus of(Map<String, String> annotations) {
        UnaryOperator<String> text = name -> annotations.getOrDefault(PREFIX + name, "");
        String revision = text.apply("revision");
        String message = text.apply("message");
        // These two count only if they match the message and the revision.
        String rejection = text.apply("rejection");
        String baseline = text.apply("baseline");
        return new RolloutStatus(
                revision,
                constant(Phase.values(), text.apply("phase")),
                constant(Stage.values(), text.apply("stage")),
                Step.parse(text.apply("step")),
                number(text.apply("since")),
                message,
                message.startsWith(rejection) ? rejection : "",
                number(text.apply("replaced")),
                number(text.apply("retry")),
                number(text.apply("skip")),
                Baseline.parse(baseline.startsWith(revision + ":") ? baseline.substring(revision.length() + 1) : ""),
                History.of(text));
    }

    Map<String, String> annotations() {
        Map<String, String> annotations = new HashMap<>(Map.of(
                PREFIX + "revision", revision,
                PREFIX + "phase", word(phase),
                PREFIX + "stage", word(stage),
                PREFIX + "step", step.text(),
                PREFIX + "since", Long.toString(sinceS),
                PREFIX + "message", message,
                PREFIX + "rejection", rejection,
                PREFIX + "replaced", Long.toString(replaced),
                PREFIX + "retry", Long.toString(retry),
                PREFIX + "skip", Long.toString(skip)));
        annotations.put(PREFIX + "baseline", revision + ":" + baseline.text());
        history.fields().forEach((name, value) -> annotations.put(PREFIX + name, value));
        return annotations;
    }

    boolean isAt(Step.Kind kind) {
        return step.kind() == kind;
    }

    RolloutStatus restart(String newRevision) {
        Step none = Step.Kind.UNKNOWN.step();
        return new RolloutStatus(
                newRevision,
                Phase.PROGRESSING,
                Stage.FOLLOWER,
                none,
                0,
                "",
                "",
                0,
                retry,
                skip,
                Baseline.NONE,
                history);
    }

    RolloutStatus at(Phase newPhase, Step newStep, String newMessage, long nowS) {
        return at(newPhase, newStep, newMessage, "", nowS);
    }

    private RolloutStatus at(Phase newPhase, Step newStep, String newMessage, String reason, long nowS) {
        long since = newStep.equals(step) ? sinceS : nowS;
        return new RolloutStatus(
                revision,
                newPhase,
                stage,
                newStep,
                since,
                newMessage,
                reason,
                replaced,
                retry,
                skip,
                baseline,
                history);
    }

    /** @param note a sentence on the present state, for which a long reason is shortened; or empty */
    RolloutStatus rejected(Step newStep, String reason, String note, long nowS) {
        String end = note.isEmpty() ? "" : ". " + Text.head(note, NOTE_CHARS_MAX);
        String start = Text.head(reason, MESSAGE_CHARS_MAX - end.length());
        return at(Phase.REJECTED, newStep, start + end, start, nowS);
    }

    /** Why the revision was rejected. Annotations without that field have only the message. */
    String reason() {
        return rejection.isEmpty() ? message : rejection;
    }

    RolloutStatus with(Stage newStage) {
        return new RolloutStatus(
                revision, phase, newStage, step, sinceS, message, rejection, replaced, retry, skip, baseline, history);
    }

    RolloutStatus with(History newHistory) {
        return new RolloutStatus(
                revision, phase, stage, step, sinceS, message, rejection, replaced, retry, skip, baseline, newHistory);
    }

    RolloutStatus withReplacement(Baseline next) {
        return new RolloutStatus(
                revision, phase, stage, step, sinceS, message, rejection, replaced + 1, retry, skip, next, history);
    }

    RolloutStatus withSeen(long newRetry, long newSkip) {
        return new RolloutStatus(
                revision, phase, stage, step, sinceS, message, rejection, replaced, newRetry, newSkip, baseline,
                history);
    }

    /** Such as "Rollout of 1.2.0 is rejected, taken back: store-2 is in ImagePullBackOff". */
    String sentence(String version) {
        return "Rollout of " + version + " is " + word(phase) + ", " + step.text()
                + (message.isEmpty() ? "" : ": " + message);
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
