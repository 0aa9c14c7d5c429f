package dev.ashlar.backup.restore;

import java.util.List;

/** What a restore will do, or why it does nothing. */
public sealed interface Plan {
    record Refusal(String why) implements Plan {}

    /**
     * A refusal that may pass.
     *
     * @param cause the reason in brief, for the note that the restore waits
     */
    record Wait(String why, String cause) implements Plan {}

    /** The checkpoint cannot be a seed, and only its rows show what a restore would do. */
    record Convert(String why) implements Plan {}

    /**
     * @param notes what the user should know about a restore that succeeds
     * @param conflicts what is not restored because the cluster has other data in its place
     */
    record Steps(List<Step> steps, List<String> notes, List<String> conflicts) implements Plan {}
}
