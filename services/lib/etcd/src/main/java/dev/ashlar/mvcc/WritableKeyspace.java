package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.AuthChange;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.CompactionResponse;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.LeaseRow;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;

/**
 * A keyspace that commands change, with the rules that all data formats have in common.
 *
 * <ol>
 *   <li>A command takes the next revision if it changes a key, otherwise none. A refused command changes nothing at
 *       all.
 *   <li>The result depends on the rows, the command and the given time alone, so it is the same on every replica
 *       (promise S3 in docs/architecture.md).
 * </ol>
 *
 * <p>Applying thread only.
 */
public abstract class WritableKeyspace extends Keyspace {
    /** Constructor of the keyspaces of one data format. */
    @FunctionalInterface
    public interface Format {
        WritableKeyspace open(Table.Changing table, int number, ReadBudget budget) throws IOException;
    }

    private final Table.Changing table;
    private KeyspaceCounters written;
    private AuthRow auth;
    private long quotaBytes;

    protected WritableKeyspace(Table.Changing table, int number, ReadBudget budget) throws IOException {
        super(table, number, budget);
        this.table = table;
        this.written = counters;
        this.auth = readAuth();
    }

    /** Executes a command, or throws an {@link EtcdException}. */
    protected abstract Message execute(KeyspaceCommand request, long nowMs) throws IOException;

    /** Ends a lease that exists, and deletes its keys. */
    protected abstract Message end(long lease, long nowMs) throws IOException;

    /** Users and roles. */
    public final AuthRow auth() {
        return auth;
    }

    /** Sets the limit for the size of all stored changes; 0 for none. */
    final void limit(long bytes) {
        quotaBytes = bytes;
    }

    final long quotaBytes() {
        return quotaBytes;
    }

    /** Whether the quota has room for more bytes. */
    public final boolean hasRoomFor(long bytes) {
        return quotaBytes == 0 || counters.getBytes() + bytes <= quotaBytes;
    }

    /** Must be called before the commands of each log entry, which has limits of its own. */
    public final void beginEntry() {
        budget.beginEntry();
    }

    /**
     * Applies a command of the log.
     *
     * @param nowMs the shard's time
     * @throws EtcdException when the command is refused
     */
    public Applied apply(KeyspaceCommand request, long nowMs) throws IOException {
        budget.begin();
        try {
            Message response = execute(request, nowMs);
            write();
            return new Applied(response, counters.getRevision());
        } catch (EtcdException refused) {
            counters = written;
            command.clear();
            throw refused;
        }
    }

    /** Hands the rows of the present command, and the counters, to the table. */
    protected final void write() {
        if (counters != written) {
            command.put(rows.counters(), counters.toByteArray());
            written = counters;
        }
        command.moveTo(table);
    }

    /**
     * Refuses the requests that etcd refuses when its quota is reached: puts, lease grants and transactions that can
     * put. Deletions and compactions pass, since they free space.
     */
    protected final void checkQuota(KeyspaceCommand request) {
        boolean needsSpace =
                request.hasPut() || request.hasLeaseGrant() || (request.hasTxn() && EtcdTxn.puts(request.getTxn()));
        if (quotaBytes > 0 && needsSpace && !hasRoomFor(request.getSerializedSize())) {
            throw EtcdError.NO_SPACE.exception();
        }
    }

    protected final Message change(AuthChange change) {
        Users.Changed changed = Users.apply(auth, change);
        replaceAuth(changed.auth());
        return changed.answer();
    }

    /**
     * Replaces the users and roles. The command must not be refused after this call, which a refusal would not undo.
     */
    final void replaceAuth(AuthRow next) {
        auth = next;
        command.put(rows.users(), auth.toByteArray());
    }

    /**
     * Adopts the counters, users and roles that result from restoring a part of a backup, unless the part has changed
     * nothing.
     */
    protected final Message restored(Restoration part, KeyspaceCounters next) {
        if (next != counters) {
            counters = next;
            for (SavedRow row : part.getRowsList()) {
                auth = row.hasAuth() ? row.getAuth() : auth;
            }
        }
        return CompactionResponse.getDefaultInstance();
    }

    protected final Message compact(CompactionRequest request) {
        long revision = request.getRevision();
        if (revision <= counters.getCompacted() && counters.getCompacted() > 0) {
            throw EtcdError.COMPACTED.exception();
        }
        if (revision > counters.getRevision()) {
            throw EtcdError.FUTURE_REVISION.exception();
        }
        if (revision > 0) {
            counters = counters.toBuilder()
                    .setCompacted(revision)
                    .setCompactedBefore(counters.getCompacted())
                    .setCleaning(true)
                    .setCleanedTo(ByteString.EMPTY)
                    .build();
        }
        return CompactionResponse.getDefaultInstance();
    }

    protected final Message grant(LeaseGrantRequest request, long nowMs) throws IOException {
        if (leases.get(request.getID()).isPresent()) {
            throw EtcdError.LEASE_EXISTS.exception();
        }
        leases.renew(request.getID(), request.getTTL(), nowMs);
        return LeaseGrantResponse.newBuilder()
                .setID(request.getID())
                .setTTL(request.getTTL())
                .build();
    }

    protected final Message revoke(LeaseRevokeRequest request, long nowMs) throws IOException {
        if (leases.get(request.getID()).isEmpty()) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
        }
        return end(request.getID(), nowMs);
    }

    protected final Message keepAlive(LeaseKeepAliveRequest request, long nowMs) throws IOException {
        LeaseKeepAliveResponse.Builder answer =
                LeaseKeepAliveResponse.newBuilder().setID(request.getID());
        Optional<LeaseRow> lease = leases.get(request.getID());
        if (lease.isPresent()) {
            leases.renew(request.getID(), lease.get().getTtlS(), nowMs);
            answer.setTTL(lease.get().getTtlS());
        }
        return answer.build();
    }

    protected final Message expire(LeaseExpiry due, long nowMs) throws IOException {
        Optional<LeaseRow> lease = leases.get(due.getLease());
        boolean expired = lease.filter(
                        row -> row.getExpiresAtMs() == due.getExpiresAtMs() && row.getExpiresAtMs() <= nowMs)
                .isPresent();
        return expired ? end(due.getLease(), nowMs) : LeaseRevokeResponse.getDefaultInstance();
    }
}
