package dev.ashlar.store.legacy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.kv.KvReader;

/**
 * Choice of the revision to which a leader at data format 3 compacts the keyspace that has the keys of {@code /v1/kv}: every write there makes
 * a version, and no client may ever compact. Marks of the recent past tell what is old by age, number or size. One thread.
 */
public final class OldRevisions {
    static final long AGE_MAX_MS = 3_600_000;
    static final long REVISIONS_MAX = 1_000_000;
    static final long BYTES_MAX = 512L << 20;
    /** A new mark is due after this part of any limit. */
    private static final int MARKS = 8;

    private record Mark(long atMs, long revision, long bytes) {
        boolean isOlderBy(int part, Mark now) {
            return now.atMs - atMs >= AGE_MAX_MS / part
                    || now.revision - revision >= REVISIONS_MAX / part
                    || now.bytes - bytes >= BYTES_MAX / part;
        }
    }

    private final Deque<Mark> marks = new ArrayDeque<>();

    /** The compaction that is {@link #due}. None at data format 4. */
    public Optional<KeyspaceCommand.Builder> compaction(KvReader shard, boolean isCleaning, long nowMs) {
        return shard.keyspaces()
                .get(Keyspaces.DEFAULT)
                .filter(seen -> seen.isJoined() && !shard.keyTable().exists())
                .map(seen -> due(seen, isCleaning, nowMs))
                .filter(revision -> revision > 0)
                .map(revision -> KeyspaceCommand.newBuilder()
                        .setKeyspace(Keyspaces.DEFAULT)
                        .setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
    }

    /**
     * Returns the revision to compact to, each only once; 0 for none.
     *
     * @param isCleaning whether the last compaction is still being cleaned up. The next one waits: it would start the cleaning
     *     at the first key again, and under steady writes the last keys would never be reached
     */
    long due(Seen keyspace, boolean isCleaning, long nowMs) {
        Mark now = new Mark(nowMs, keyspace.revision(), keyspace.bytes());
        if (marks.isEmpty() || marks.getLast().isOlderBy(MARKS, now)) {
            marks.add(now);
        }
        long old = 0;
        while (!isCleaning && marks.element().isOlderBy(1, now)) {
            old = marks.remove().revision;
        }
        return old;
    }
}
