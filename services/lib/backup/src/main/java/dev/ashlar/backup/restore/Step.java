package dev.ashlar.backup.restore;

import java.net.URI;
import java.util.Optional;
import java.util.OptionalInt;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.common.backup.EmptySeed;

/** One step of a restore. Each can be repeated after an interruption. */
public sealed interface Step {
    /** What happens in {@code /v1/kv} to a shared key with a lease. Without its row the key would never expire. */
    enum Leased {
        WRITTEN,
        /** Those that exist are counted, and the others are left out. */
        LOOKED_UP,
        LEFT_OUT
    }

    /** @param retention the one to store; empty for none */
    record SetLimits(String keyspace, boolean isNew, long quotaBytes, long requestsPerS, String retention)
            implements Step {}

    record Close(String keyspace, OptionalInt number, String restoreId, boolean endsLeases) implements Step {}

    /** @param isRepeated whether an earlier attempt may have raised them */
    record RaiseRevisions(boolean isRepeated) implements Step {}

    record MarkBegun() implements Step {}

    record CloseKeys() implements Step {}

    /**
     * Writes {@code /v1/kv} and the closed keyspaces.
     *
     * @param fillsKeyTable whether {@code default} is closed and has the keys of {@code /v1/kv}
     * @param leavesDefaultEmpty whether {@code default} gets none of the shared keys
     */
    record WriteAll(Leased leased, boolean fillsKeyTable, boolean leavesDefaultEmpty) implements Step {}

    /** @param remedy the command that brings missing keys back; empty if they are no failure */
    record LookUpKeys(Optional<String> remedy) implements Step {}

    record WriteKeyspace(String source, String keyspace) implements Step {}

    record WritePrefix(Request.Selection only, long bytes, OptionalInt number, int requestsPerS, boolean isKeyTable)
            implements Step {}

    record Count(String keyspace) implements Step {}

    record Open(String keyspace) implements Step {}

    record OpenKeys() implements Step {}

    /** For a logical backup and a cluster that waits for a restore. The plan is made again afterwards. */
    record FormClosed(URI store, EmptySeed seed) implements Step {}

    /** Writes all keys of a checkpoint, and leaves them closed. */
    record SendSeed(URI store) implements Step {}

    record AwaitReplicas() implements Step {}

    /** The step as {@code --dry-run} prints it. */
    default String text() {
        return switch (this) {
            case SetLimits set ->
                (set.isNew ? "create the keyspace " : "set the limits of the keyspace ") + set.keyspace + ": "
                        + (set.quotaBytes == 0 ? "no quota, " : "a quota of " + set.quotaBytes + " bytes, ")
                        + (set.requestsPerS == 0 ? "the default rate" : set.requestsPerS + " requests a second")
                        + (set.retention.isEmpty() ? "" : ", the retention " + set.retention);
            case Close close ->
                "close the keyspace " + close.keyspace + " to clients"
                        + (close.endsLeases ? ", and end its leases" : "");
            case RaiseRevisions _ -> "raise the revisions and fencing tokens above those of the backup";
            case MarkBegun _ -> "record the backup's name in the key " + Contents.RESTORE_MARK;
            case CloseKeys _ -> "close /v1/kv to clients";
            case WriteAll _ -> "write the missing keys of /v1/kv, and of each closed keyspace";
            case LookUpKeys _ -> "count the backup's keys in /v1/kv";
            case WriteKeyspace write -> "write the backup's keyspace " + write.source + " into " + write.keyspace;
            case WritePrefix write ->
                "create the missing keys with the prefix '"
                        + write.only.prefix().orElseThrow() + "' in the keyspace " + write.only.target()
                        + (write.only.withLeased() ? "" : ", except those with a lease");
            case Count count -> "check the number of keys in the keyspace " + count.keyspace;
            case Open open -> "start the leases of the keyspace " + open.keyspace + ", and open it";
            case OpenKeys _ -> "open /v1/kv";
            case FormClosed _ -> "let the cluster form with its keys closed, and then write the backup into it";
            case SendSeed _ -> "seed one store from the checkpoint, and raise the revisions above those of the backup";
            case AwaitReplicas _ -> "wait until a majority of each shard's replicas are voters";
        };
    }
}
