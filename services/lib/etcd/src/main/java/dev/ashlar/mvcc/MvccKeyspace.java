package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.CompactionResponse;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.JoinState;
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.Revocation;

/**
 * A keyspace as data formats 4 and 5 change it. One keyspace of each shard is its <em>key table</em>: it also holds the keys
 * of {@code /v1/kv}, which writes them through {@link #revisionOfKv}.
 *
 * <ol>
 *   <li>The keys of a lease are deleted in one revision. When they are too many for one log entry, each
 *       {@link Cleaning} deletes more, and the keyspace refuses everything but keep-alives until the last one. The
 *       revision is visible only then.
 *   <li>After a compaction, writes accumulate a <em>cleaning debt</em> that triggers steps of the {@link Cleaner}, so
 *       that cleaning keeps up with the writes however long the leader's queue is.
 * </ol>
 *
 * <p>Applying thread only.
 */
public final class MvccKeyspace extends WritableKeyspace {
    /** Limits for the keys of a lease that one log entry deletes, since all shards wait meanwhile. */
    static final int REVOKED_KEYS_MAX = 10_000;

    static final long REVOKED_BYTES_MAX = 4 << 20;

    /**
     * Keys that each log entry deletes when a lease is too large for one entry. Such entries follow each other at once,
     * and a busy store that needs an election timeout for one would lose its leadership before it can acknowledge the
     * revocation.
     */
    private static final int REVOCATION_STEP_KEYS = 2_000;

    /** Cleaning debt, counted in changes, at which a cleaning step runs. A step scans four times as many rows. */
    static final long CLEANING_DEBT_MAX = 500;

    /**
     * Upper bound of {@link #changesBeforeCleaning} during a cleaning. A change of a large value adds hundreds to the
     * debt, so a long entry could trigger hundreds of cleaning steps.
     */
    private static final long UNCHECKED_CHANGES_MAX = 64;

    private Sequencer sequencer = Sequencer.NONE;
    private Optional<Retention> retention = Optional.empty();
    private Optional<Revision> ofKv = Optional.empty();

    MvccKeyspace(Table.Changing table, int number, ReadBudget budget) throws IOException {
        super(table, number, budget);
    }

    /** Opens a keyspace whose commands have limits of their own. */
    public static MvccKeyspace open(Table.Changing table, int number) throws IOException {
        return new MvccKeyspace(table, number, ReadBudget.ofCommands());
    }

    @Override
    public Applied apply(KeyspaceCommand request, long nowMs) throws IOException {
        beginCommand(request.getFormat(), nowMs);
        Applied applied = super.apply(request, nowMs);
        maintain(nowMs);
        return applied;
    }

    /** From data format 5 on, each version records the shard's time. Must precede each command of the HTTP API. */
    public void beginCommand(int format, long nowMs) {
        atMs = format >= DataDirectory.FORMAT_5 ? nowMs : 0;
    }

    @Override
    protected Message execute(KeyspaceCommand request, long nowMs) throws IOException {
        boolean passes =
                switch (request.getRequestCase()) {
                    case JOINING -> true;
                    case CLEANING -> !counters.getRestoring();
                    case RESTORATION -> counters.getRestoring();
                    case LEASE_KEEP_ALIVE -> isRevoking();
                    default -> false;
                };
        if (!passes) {
            checkThatOpen();
        }
        checkQuota(request);
        return switch (request.getRequestCase()) {
            case PUT -> changing(revision -> revision.put(request.getPut()));
            case DELETE_RANGE -> changing(revision -> revision.deleteRange(request.getDeleteRange()));
            case TXN -> changing(revision -> EtcdTxn.run(this, versions, revision, request.getTxn()));
            case COMPACTION -> compact(request.getCompaction());
            case LEASE_GRANT -> grant(request.getLeaseGrant(), nowMs);
            case LEASE_REVOKE -> revoke(request.getLeaseRevoke(), nowMs);
            case LEASE_KEEP_ALIVE -> keepAlive(request.getLeaseKeepAlive(), nowMs);
            case LEASE_EXPIRY -> expire(request.getLeaseExpiry(), nowMs);
            case KEY_EXPIRY -> changing(revision -> expire(revision, request.getKeyExpiry(), nowMs));
            case CLEANING -> isRevoking() ? deleteKeys(counters.getRevocation()) : clean();
            case AUTH_CHANGE -> change(request.getAuthChange());
            case RESTORATION -> restore(request.getRestoration(), request.getFormat(), nowMs);
            case JOINING -> CompactionResponse.getDefaultInstance();
            case CREATION, DELETION, MIGRATION, REQUEST_NOT_SET ->
                throw new IOException("a command of a newer version is in the log");
        };
    }

    private Message restore(Restoration part, int format, long nowMs) throws IOException {
        return part.hasCopy()
                ? new EtcdCopy(this, sequencer).apply(part.getCopy(), nowMs)
                : restored(part, new KeyspaceRestorer(this, sequencer, format).restore(part, auth(), nowMs));
    }

    /** Changes of a request. */
    private interface Change {
        Message apply(Revision revision) throws IOException;
    }

    private Message changing(Change change) throws IOException {
        Revision revision = new Revision(this, sequencer);
        Message response = change.apply(revision);
        if (revision.nextChange() > 0) {
            counters = revision.commit(counters)
                    .setRevision(revision.current())
                    .setUsed(true)
                    .build();
        }
        return response;
    }

    // ---- Keys with a ttl

    private Message expire(Revision revision, KeyExpiry due, long nowMs) throws IOException {
        boolean hasExpired = versions.newest(due.getKey())
                .map(KeyVersion::getExpiresAtMs)
                .filter(endMs -> endMs != 0 && endMs == due.getExpiresAtMs() && endMs <= nowMs)
                .isPresent();
        if (hasExpired) {
            revision.delete(due.getKey());
        }
        return DeleteRangeResponse.getDefaultInstance();
    }

    /** Moves the expiry of a key that has a ttl. That takes no revision and no quota, and is a whole command. */
    public void renew(ByteString key, long fromMs, long toMs) throws IOException {
        ttls.setExpiry(key, toMs);
        if (sequencer == Sequencer.NONE) {
            ttls.move(key, fromMs, toMs);
        }
        write();
    }

    // ---- Leases

    /** Whether a response says that a revocation needs another {@link Cleaning}. */
    public static boolean isUnfinished(Applied applied) {
        return applied.answer() instanceof Revocation;
    }

    @Override
    protected Message end(long lease, long nowMs) throws IOException {
        leases.end(lease);
        return deleteKeys(Revocation.newBuilder().setLease(lease).build());
    }

    private Message deleteKeys(Revocation revocation) throws IOException {
        List<ByteString> found = new ArrayList<>();
        StepLimit limit = new StepLimit(isRevoking() ? REVOCATION_STEP_KEYS : REVOKED_KEYS_MAX, REVOKED_BYTES_MAX);
        leases.forEachKeyAfter(revocation.getLease(), revocation.getLastKey(), key -> {
            found.add(key);
            return limit.add(key.size());
        });
        List<ByteString> keys =
                limit.isReached() ? found.subList(0, Math.min(found.size(), REVOCATION_STEP_KEYS)) : found;
        DeletionSize size = new DeletionSize();
        keys.forEach(key -> size.add(key, true));
        command.expect(size.bytes());
        Revision revision = new Revision(this, sequencer);
        versions.newestOf(keys, (position, newest) -> revision.delete(keys.get(position), newest));
        KeyspaceCounters.Builder next = revision.commit(counters);
        if (limit.isReached()) {
            counters = next.setRevocation(revocation.toBuilder()
                            .setNextChange(revision.nextChange())
                            .setLastKey(keys.getLast()))
                    .build();
            return counters.getRevocation();
        }
        counters = next.clearRevocation().setRevision(revision.current()).build();
        return LeaseRevokeResponse.getDefaultInstance();
    }

    // ---- Compaction

    private Message clean() throws IOException {
        if (counters.getCleaning()) {
            Cleaner cleaner = new Cleaner(this, sequencer.firstInHistory());
            ByteString next = cleaner.step(counters.getCleanedTo(), counters.getCompacted());
            counters = counters.toBuilder()
                    .setBytes(counters.getBytes() - cleaner.freedBytes())
                    .setCleanedTo(next)
                    .setCleaning(!next.isEmpty())
                    .clearCleaningDebt()
                    .build();
        }
        return CompactionResponse.getDefaultInstance();
    }

    /** Runs the cleaning step and the automatic compaction that are due after a command, and writes the changes. */
    private void maintain(long nowMs) throws IOException {
        if (!counters.getRestoring() && !isRevoking()) {
            if (counters.getCleaningDebt() >= CLEANING_DEBT_MAX) {
                clean();
            }
            long old = retention.map(marks -> marks.due(counters, nowMs)).orElse(0L);
            if (old > 0) {
                compact(CompactionRequest.newBuilder().setRevision(old).build());
            }
        }
        write();
    }

    /** Estimate of the changes that the next entry can make without triggering a cleaning step. */
    public long changesBeforeCleaning() {
        return counters.getCleaning()
                ? Math.min(UNCHECKED_CHANGES_MAX, CLEANING_DEBT_MAX - 1 - counters.getCleaningDebt())
                : Long.MAX_VALUE;
    }

    /** The shard's time from which a {@link Cleaning} has something to do; {@link Long#MAX_VALUE} for never. */
    public long nextCleaningMs() {
        if (counters.getRestoring()) {
            return Long.MAX_VALUE;
        }
        return needsCleaning()
                ? 0
                : retention.map(marks -> marks.nextMs(counters)).orElse(Long.MAX_VALUE);
    }

    // ---- The key table

    /** Makes this keyspace the key table of its shard, until it is opened again. */
    public void holdKeysOf(Sequencer kv, Retention.Window window) throws IOException {
        sequencer = kv;
        retention = Optional.of(new Retention(this, window));
    }

    /** Records whether all keys of {@code /v1/kv} are here. Until they are, etcd's API is refused. */
    public void join(JoinState state) {
        counters = counters.toBuilder().setJoin(state).build();
        write();
    }

    /** The revision of the present command of {@code /v1/kv}, which cannot be refused once it has written. */
    public Revision revisionOfKv() {
        if (ofKv.isEmpty()) {
            ofKv = Optional.of(new Revision(this, sequencer));
        }
        return ofKv.get();
    }

    /** Decides about the key at a position in a list, by its newest version. */
    public interface Condition {
        boolean holds(int position, KeyVersion newest) throws IOException;
    }

    /** Deletes the keys that exist and meet a condition, in {@link #revisionOfKv}. Returns their number. */
    public int deleteOfKv(List<ByteString> keys, Condition condition) throws IOException {
        int[] deleted = {0};
        versions.newestOf(keys, (position, newest) -> {
            if (newest.isPresent() && condition.holds(position, newest.get())) {
                revisionOfKv().delete(keys.get(position), newest);
                deleted[0]++;
            }
        });
        return deleted[0];
    }

    /** Must be called after each command of {@code /v1/kv}. */
    public void endCommandOfKv(long nowMs) throws IOException {
        if (ofKv.isEmpty()) {
            return;
        }
        Revision revision = ofKv.get();
        ofKv = Optional.empty();
        KeyspaceCounters.Builder next = revision.commit(counters);
        if (counters.getRestoring()) {
            next.setRestoredChanges(revision.nextChange());
        } else if (!isRevoking()) {
            next.setRevision(revision.current());
        }
        // A backup stores the keys of the key table as items. It stores the keys of any other keyspace only if that
        // keyspace is marked as used.
        counters = next.setUsed(counters.getUsed() || (sequencer == Sequencer.NONE && revision.nextChange() > 0))
                .build();
        maintain(nowMs);
    }
}
