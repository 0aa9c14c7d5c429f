package dev.ashlar.backup.restore;

import java.util.List;

/** What a restore will do, or why it does nothing. */
sealed interface Plan<S extends Step> {
    record Refusal<S extends Step>(String why) implements Plan<S> {}

    /**
     * A refusal that may pass.
     *
     * @param cause the reason in brief, for the note that the restore waits
     */
    record Wait<S extends Step>(String why, String cause) implements Plan<S> {}

    /**
     * @param notes what the user should know about a restore that succeeds
     * @param conflicts what is not restored because the cluster has other data in its place
     */
    record Steps<S extends Step>(List<S> steps, List<String> notes, List<String> conflicts) implements Plan<S> {}
}
