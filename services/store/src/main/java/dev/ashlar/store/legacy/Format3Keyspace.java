package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.CompactionResponse;
import dev.ashlar.etcd.proto.JoinState;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdTxn;
import dev.ashlar.mvcc.ReadBudget;
import dev.ashlar.mvcc.Table;
import dev.ashlar.mvcc.WritableKeyspace;

/** A keyspace as data format 3 changes it. Applying thread only. */
final class Format3Keyspace extends WritableKeyspace {
    private Map<ByteString, Optional<ByteString>> changed = Map.of();

    Format3Keyspace(Table.Changing table, int number, ReadBudget budget) throws IOException {
        super(table, number, budget);
    }

    @Override
    protected Message execute(KeyspaceCommand request, long nowMs) throws IOException {
        changed = Map.of();
        if (counters.getRestoring() && !request.hasRestoration()) {
            throw EtcdError.RESTORING.exception();
        }
        if (isJoining() && !request.hasJoining()) {
            throw EtcdError.JOINING.exception();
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
            case CLEANING -> clean();
            case AUTH_CHANGE -> change(request.getAuthChange());
            case RESTORATION ->
                restored(
                        request.getRestoration(),
                        new Format3Restore(command, rows, versions, leases)
                                .restore(request.getRestoration(), auth(), counters, nowMs));
            case JOINING -> {
                join(request.getJoining().getComplete() ? JoinState.JOINED : JoinState.JOINING);
                yield CompactionResponse.getDefaultInstance();
            }
            default -> throw new IOException("a command of a newer version is in the log");
        };
    }

    /** Changes of a request. */
    private interface Change<T> {
        T apply(Format3Revision revision) throws IOException;
    }

    private <T> T changing(Change<T> change) throws IOException {
        Format3Revision revision = new Format3Revision(command, rows, versions, leases, counters.getRevision() + 1);
        T answer = change.apply(revision);
        if (revision.current() != counters.getRevision()) {
            counters = after(revision).setUsed(true).build();
            changed = revision.changed();
        }
        return answer;
    }

    private KeyspaceCounters.Builder after(Format3Revision revision) {
        return counters.toBuilder().setRevision(revision.current()).setBytes(counters.getBytes() + revision.bytes());
    }

    private void join(JoinState next) {
        if (counters.getJoin() != next && counters.getJoin() != JoinState.JOINED) {
            counters = counters.toBuilder().setJoin(next).build();
        }
    }

    /**
     * Returns the keys that the last command has changed, with their values; empty for a deleted key. A second call returns
     * none: they are in memory alone, so no later command may depend on them (S3).
     */
    Map<ByteString, Optional<ByteString>> takeChanged() {
        Map<ByteString, Optional<ByteString>> taken = changed;
        changed = Map.of();
        return taken;
    }

    /** Takes over what a command of the other API has changed, as one revision. */
    void follow(Map<ByteString, Optional<ByteString>> changes) throws IOException {
        Format3Revision revision = new Format3Revision(command, rows, versions, leases, counters.getRevision() + 1);
        for (Map.Entry<ByteString, Optional<ByteString>> change : changes.entrySet()) {
            revision.follow(change.getKey(), change.getValue());
        }
        if (revision.current() != counters.getRevision()) {
            counters = after(revision).build();
        }
        write();
    }

    /** The value of a key; empty when there is no such key. */
    Optional<ByteString> value(ByteString key) throws IOException {
        Optional<KeyVersion> newest = versions.newest(key);
        return newest.isEmpty()
                ? Optional.empty()
                : Optional.of(versions.value(key, newest.get()).getValue());
    }

    private Message clean() throws IOException {
        if (counters.getCleaning()) {
            Format3Cleaner cleaner = new Format3Cleaner(command, rows, versions);
            ByteString next = cleaner.step(counters.getCleanedTo(), counters.getCompacted());
            counters = counters.toBuilder()
                    .setBytes(counters.getBytes() - cleaner.freedBytes())
                    .setCleanedTo(next)
                    .setCleaning(!next.isEmpty())
                    .build();
        }
        return CompactionResponse.getDefaultInstance();
    }

    @Override
    protected Message end(long lease, long nowMs) throws IOException {
        return changing(revision -> {
            revision.endLease(lease, nowMs);
            return LeaseRevokeResponse.getDefaultInstance();
        });
    }
}
