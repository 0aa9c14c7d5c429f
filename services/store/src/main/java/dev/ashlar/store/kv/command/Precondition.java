package dev.ashlar.store.kv.command;

/** Condition on a key under which a command takes effect. It is checked when the command is applied, never before. */
// An interface without default methods is not initialized with its records, so their initializers cannot deadlock.
@SuppressWarnings("ClassInitializationDeadlock")
public sealed interface Precondition {
    /** Always holds. */
    record None() implements Precondition {}

    /** The key must not exist: {@code If-None-Match: *}. */
    record Absent() implements Precondition {}

    /**
     * As {@link Absent}, for a put of a restore: it passes while the keys are closed to clients. Needs data format 4.
     */
    record Restored() implements Precondition {}

    /** The key must exist: {@code If-Match: *}. */
    record Exists() implements Precondition {}

    /** The key must be at this revision: {@code If-Match: "revision"}. */
    record AtRevision(long revision) implements Precondition {
        public AtRevision {
            if (revision < 1) {
                throw new IllegalArgumentException("a revision is at least 1, not " + revision);
            }
        }
    }

    Precondition NONE = new None();
    Precondition ABSENT = new Absent();
    Precondition RESTORED = new Restored();
    Precondition EXISTS = new Exists();

    /** Whether a precondition holds for a key at {@code currentRevision}, which is 0 when there is no such key. */
    static boolean holds(Precondition precondition, long currentRevision) {
        return switch (precondition) {
            case None none -> true;
            case Absent _, Restored _ -> currentRevision == 0;
            case Exists exists -> currentRevision != 0;
            case AtRevision at -> currentRevision == at.revision();
        };
    }
}
