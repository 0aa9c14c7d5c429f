package dev.ashlar.backup.restore;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import dev.ashlar.common.cluster.SeedState;

/**
 * The state of the cluster, as far as it matters to one restore. A cluster that waits for a seed appears as the empty
 * cluster that it will be.
 *
 * @param disks of the stores that have a replica and report their capacity
 * @param hasOldFormat whether shard 0 has yet to migrate to data format 4, which an unfinished restore prevents
 * @param isClosed whether a restore has closed {@code /v1/kv}
 * @param lastingKey a key of {@code /v1/kv} that does not expire. Others may be registrations of clients that came early
 * @param keyspaces those that the restore would write, and those with an unfinished restore
 * @param collision a key that differs between the backup's two APIs, which this cluster would merge
 * @param demand present if the restore may add keys to a keyspace that is in use
 */
record Target(
        Seed seed,
        String clusterId,
        int shards,
        List<Disk> disks,
        boolean hasOldFormat,
        boolean isClosed,
        Optional<String> lastingKey,
        Map<String, Keyspace> keyspaces,
        Optional<String> collision,
        Optional<Demand> demand) {
    /** Whether the keys of {@code /v1/kv} are those of {@code default}. */
    boolean hasOneKeyTable() {
        return shards == 1 && !hasOldFormat;
    }

    /**
     * The start of the cluster from a seed (ADR 011).
     *
     * @param state {@link SeedState#UNKNOWN} also if the restore has no reason to ask
     * @param forming says that the cluster is forming, and why, if it is
     * @param store the store that would get a seed
     * @param missingBytes how much more room that store needs for a checkpoint
     * @param isOwn whether the cluster began from this checkpoint, or is still closed by the seed of this one keyspace
     */
    record Seed(SeedState state, String forming, Optional<URI> store, long missingBytes, boolean isOwn) {}

    record Disk(long freeBytes, int replicas) {}

    enum State {
        MISSING,
        EMPTY,
        /** A restore has closed the keyspace. */
        UNFINISHED,
        /** This restore has ended there, and the stores would ignore its rows. */
        FINISHED,
        IN_USE
    }

    /**
     * @param restoreId of an unfinished restore; {@link RestoreId#NONE} if that has another backup. For a
     *     {@code default} that is empty or in use, the ID of its last restore, if any
     * @param hasOnlyLeases whether the keyspace would be empty after the end of its leases
     * @param why the stores' reason to refuse a new restore
     */
    record Keyspace(State state, String restoreId, boolean hasOnlyLeases, String why, Listed listed) {
        static Keyspace of(State state) {
            return new Keyspace(state, RestoreId.NONE, false, "", Listed.UNKNOWN);
        }
    }

    /**
     * An entry of the list of keyspaces.
     *
     * @param number empty if the keyspace is not listed
     * @param isCleaning whether a compaction is still freeing space
     */
    record Listed(OptionalInt number, String state, long bytes, long quotaBytes, int requestsPerS, boolean isCleaning) {
        static final Listed UNKNOWN = new Listed(OptionalInt.empty(), "", 0, 0, 0, false);

        boolean hasRoomFor(long more) {
            return quotaBytes == 0 || more == 0 || bytes + more <= quotaBytes;
        }
    }

    /**
     * @param savedBytes size of the selected keys and values in the backup
     * @param bytes what the missing ones would add to the keyspace
     * @param isExact false if the stores have not said which keys exist, so that all count as missing
     */
    record Demand(long savedBytes, long bytes, boolean isExact) {}
}
