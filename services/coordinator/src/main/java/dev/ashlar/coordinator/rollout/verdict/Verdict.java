package dev.ashlar.coordinator.rollout.verdict;

/**
 * The result of a soak so far, with its reason for people.
 *
 * @param oldPodsFail whether the pods that are not updated fail probes or requests, which may explain this verdict
 */
public record Verdict(Kind kind, String reason, boolean oldPodsFail) {
    public enum Kind {
        /** Take another sample. */
        WAIT,
        PROMOTE,
        /** The new revision is at fault. */
        REVERT,
        /** Evidence is missing, or the fault may not be that of the new revision. */
        HOLD
    }

    public static Verdict waiting(String reason) {
        return new Verdict(Kind.WAIT, reason, false);
    }

    public static Verdict promote(String reason) {
        return new Verdict(Kind.PROMOTE, reason, false);
    }

    public static Verdict revert(String reason) {
        return new Verdict(Kind.REVERT, reason, false);
    }

    public static Verdict hold(String reason) {
        return new Verdict(Kind.HOLD, reason, false);
    }

    public static Verdict holdForOldPods(String reason) {
        return new Verdict(Kind.HOLD, reason, true);
    }
}
