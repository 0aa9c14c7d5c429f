package dev.ashlar.raft;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Measures commands whose work depends on stored data, on the leader and before it proposes them. Afterwards it is too
 * late: every replica must apply a committed entry, whatever that costs.
 */
public interface CommandCosts {
    /** For a state whose commands cost what {@link Command#rows} says. */
    CommandCosts DECLARED = new CommandCosts() {
        @Override
        public boolean needsMeasuring(Command command) {
            return false;
        }

        @Override
        public CompletableFuture<List<Cost>> measure(List<Command> commands, boolean isSettled) {
            return CompletableFuture.completedFuture(
                    commands.stream().<Cost>map(Work::declaredBy).toList());
        }
    };

    /** The result of measuring one command. */
    sealed interface Cost {}

    /**
     * What applying a command takes.
     *
     * @param memoryBytes memory for rows that depend on stored data, and not on the size of the command
     * @param isHeavy whether the command must be alone in flight
     */
    record Work(int rows, long memoryBytes, boolean isHeavy) implements Cost {
        public static Work declaredBy(Command command) {
            return new Work(command.rows(), 0, false);
        }
    }

    /**
     * A command that must not enter the log.
     *
     * @param report tells its submitter
     */
    record Refused(Runnable report) implements Cost {}

    /** Whether a command that is next in its tenant's queue must be measured. On the engine thread; must not block. */
    boolean needsMeasuring(Command command);

    /**
     * Measures the next commands of one tenant on another thread. Meanwhile, only its keep-alives are proposed.
     *
     * @param isSettled whether all earlier commands of the tenant are visible. Otherwise two entries may be missing
     * @return the costs of the first commands; none only if the first one must wait until the tenant is settled
     */
    CompletableFuture<List<Cost>> measure(List<Command> commands, boolean isSettled);
}
