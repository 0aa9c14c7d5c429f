package dev.ashlar.coordinator.rollout.verdict;

/** The result of a soak so far, with its reason for people. */
public record Verdict(Kind kind, String reason) {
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
        return new Verdict(Kind.WAIT, reason);
    }

    public static Verdict promote(String reason) {
        return new Verdict(Kind.PROMOTE, reason);
    }

    public static Verdict revert(String reason) {
        return new Verdict(Kind.REVERT, reason);
    }

    public static Verdict hold(String reason) {
        return new Verdict(Kind.HOLD, reason);
    }
}
