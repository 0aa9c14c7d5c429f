package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.CompactionResponse;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.HashKVResponse;
import dev.ashlar.etcd.proto.HashResponse;
import dev.ashlar.etcd.proto.JoinState;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.LeaseLeasesResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.LeaseRow;
import dev.ashlar.etcd.proto.LeaseStatus;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.proto.TxnRequest;

/**
 * State of one keyspace: its keys with their versions, and its leases, with the semantics of etcd.
 *
 * <ol>
 *   <li>A command takes the next revision if it changes a key, otherwise none. A refused command changes nothing at all.
 *   <li>The result depends on the rows, the command and the given time alone, so it is the same on every replica (S3).
 *   <li>Reads at a revision work until that revision is compacted. {@link #clean} deletes what a compaction left behind.
 * </ol>
 *
 * <p>One thread at a time: the engine thread for a keyspace that commands change, any thread for one on a view.
 */
public final class Keyspace {
    /** Revision of a keyspace without any change, as in etcd. */
    public static final long FIRST_REVISION = 1;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final long SECOND_MS = 1_000;
    /** What a lease, or a key of a lease beside its bytes, counts in a list. */
    private static final int LISTED_BYTES = 16;

    private final Table.Changing table;
    private final Overlay command;
    private final Rows rows;
    private final Effort effort;
    private final Versions versions;
    private final Leases leases;
    private final Backups backups;
    private KeyspaceCounters counters = KeyspaceCounters.getDefaultInstance();
    private AuthRow auth = AuthRow.getDefaultInstance();
    private long quotaBytes;
    private Map<ByteString, Optional<ByteString>> changed = Map.of();

    private Keyspace(Table.Changing table, int number, Effort effort) throws IOException {
        this.table = table;
        this.command = new Overlay(table);
        this.rows = new Rows(number);
        this.effort = effort;
        this.versions = new Versions(command, rows, effort);
        this.leases = new Leases(command, rows);
        this.backups = new Backups(command, rows, versions, leases);
        load();
    }

    /** Opens a keyspace that commands change. */
    public static Keyspace open(Table.Changing table, int number) throws IOException {
        return open(table, number, Effort.ofCommands());
    }

    /** Opens one of several keyspaces, whose commands have limits together. */
    static Keyspace open(Table.Changing table, int number, Effort effort) throws IOException {
        Keyspace keyspace = new Keyspace(table, number, effort);
        keyspace.auth = keyspace.readAuth();
        return keyspace;
    }

    /** Opens a keyspace for reads that are not part of a command. */
    public static Keyspace view(Table table, int number) throws IOException {
        return new Keyspace(new Overlay(table), number, Effort.ofReads());
    }

    private void load() throws IOException {
        Optional<byte[]> row = table.get(rows.counters());
        counters = row.isPresent()
                ? KeyspaceCounters.parseFrom(row.get())
                : KeyspaceCounters.newBuilder().setRevision(FIRST_REVISION).build();
    }

    /** Users and roles; empty on a view. */
    public AuthRow auth() {
        return auth;
    }

    /** Reads users and roles, also on a view. */
    public AuthRow readAuth() throws IOException {
        Optional<byte[]> users = table.get(rows.users());
        return users.isPresent() ? AuthRow.parseFrom(users.get()) : AuthRow.getDefaultInstance();
    }

    /** Sets the limit for the size of all stored changes; 0 for none. */
    void limit(long bytes) {
        quotaBytes = bytes;
    }

    /** Size of all stored changes. */
    public long bytes() {
        return counters.getBytes();
    }

    /** Revision of the last change. */
    public long revision() {
        return counters.getRevision();
    }

    /** Lowest revision at which reads are possible; 0 when nothing was compacted. */
    public long compacted() {
        return counters.getCompacted();
    }

    /** Whether {@link #clean} has rows to look at. */
    public boolean needsCleaning() {
        return counters.getCleaning();
    }

    /** Must be called before the commands of each log entry, which has limits of its own. */
    public void beginEntry() {
        effort.beginEntry();
    }

    /**
     * Applies a command of the log.
     *
     * @param nowMs the shard's time
     * @throws EtcdException when the command is refused
     */
    public Applied apply(KeyspaceCommand request, long nowMs) throws IOException {
        KeyspaceCounters before = counters;
        changed = Map.of();
        effort.begin();
        try {
            Message answer = execute(request, nowMs);
            write(before);
            return new Applied(answer, counters.getRevision());
        } catch (EtcdException refused) {
            counters = before;
            command.clear();
            throw refused;
        }
    }

    private void write(KeyspaceCounters before) {
        if (counters != before) {
            command.put(rows.counters(), counters.toByteArray());
        }
        command.moveTo(table);
    }

    private Message execute(KeyspaceCommand request, long nowMs) throws IOException {
        if (counters.getRestoring() && !request.hasRestoration()) {
            throw EtcdError.RESTORING.exception();
        }
        if (counters.getJoin() == JoinState.JOINING && !request.hasJoining()) {
            throw EtcdError.JOINING.exception();
        }
        if (quotaBytes > 0 && counters.getBytes() + request.getSerializedSize() > quotaBytes && needsSpace(request)) {
            throw EtcdError.NO_SPACE.exception();
        }
        return switch (request.getRequestCase()) {
            case PUT -> changing(revision -> revision.put(request.getPut()));
            case DELETE_RANGE -> changing(revision -> revision.deleteRange(request.getDeleteRange()));
            case TXN -> changing(revision -> TxnRun.run(this, versions, revision, request.getTxn()));
            case COMPACTION -> compact(request.getCompaction());
            case LEASE_GRANT -> grant(request.getLeaseGrant(), nowMs);
            case LEASE_REVOKE -> revoke(request.getLeaseRevoke(), nowMs);
            case LEASE_KEEP_ALIVE -> keepAlive(request.getLeaseKeepAlive(), nowMs);
            case LEASE_EXPIRY -> expire(request.getLeaseExpiry(), nowMs);
            case CLEANING -> clean();
            case AUTH_CHANGE -> {
                Users.Changed changed = Users.apply(auth, request.getAuthChange());
                auth = changed.auth();
                command.put(rows.users(), auth.toByteArray());
                yield changed.answer();
            }
            case RESTORATION -> restore(request.getRestoration(), nowMs);
            case JOINING -> {
                join(request.getJoining().getComplete() ? JoinState.JOINED : JoinState.JOINING);
                yield CompactionResponse.getDefaultInstance();
            }
            case CREATION, DELETION, REQUEST_NOT_SET ->
                throw new IOException("a command of a newer version is in the log");
        };
    }

    /** Whether a full keyspace refuses a command, as in etcd. Deletions and compactions make space. */
    private static boolean needsSpace(KeyspaceCommand request) {
        return request.hasPut() || request.hasLeaseGrant() || (request.hasTxn() && TxnRun.puts(request.getTxn()));
    }

    /** Changes of a request. */
    private interface Change<T> {
        T apply(Revision revision) throws IOException;
    }

    private <T> T changing(Change<T> change) throws IOException {
        Revision revision = new Revision(command, rows, versions, leases, counters.getRevision() + 1);
        T answer = change.apply(revision);
        if (revision.current() != counters.getRevision()) {
            counters = after(revision).setUsed(true).build();
            changed = revision.changed();
        }
        return answer;
    }

    private KeyspaceCounters.Builder after(Revision revision) {
        return counters.toBuilder().setRevision(revision.current()).setBytes(counters.getBytes() + revision.bytes());
    }

    // ---- One key space with another API

    /** Whether another API has the same keys, so that a change of either must change both. */
    public boolean isJoined() {
        return counters.getJoin() != JoinState.SEPARATE;
    }

    /** Whether the other API may still have other keys. */
    public boolean isJoining() {
        return counters.getJoin() == JoinState.JOINING;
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
    public Map<ByteString, Optional<ByteString>> takeChanged() {
        Map<ByteString, Optional<ByteString>> taken = changed;
        changed = Map.of();
        return taken;
    }

    /** Takes over what a command of the other API has changed, as one revision. */
    public void follow(Map<ByteString, Optional<ByteString>> changes) throws IOException {
        KeyspaceCounters before = counters;
        Revision revision = new Revision(command, rows, versions, leases, counters.getRevision() + 1);
        for (Map.Entry<ByteString, Optional<ByteString>> change : changes.entrySet()) {
            revision.follow(change.getKey(), change.getValue());
        }
        if (revision.current() != counters.getRevision()) {
            counters = after(revision).build();
        }
        write(before);
    }

    /** The value of a key; empty when there is no such key. */
    public Optional<ByteString> value(ByteString key) throws IOException {
        Optional<KeyVersion> newest = versions.newest(key);
        return newest.isEmpty()
                ? Optional.empty()
                : Optional.of(versions.value(newest.get()).getValue());
    }

    // ---- Compaction

    private Message compact(CompactionRequest request) {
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

    private Message clean() throws IOException {
        if (counters.getCleaning()) {
            Cleaner cleaner = new Cleaner(command, rows, versions);
            ByteString next = cleaner.step(counters.getCleanedTo(), counters.getCompacted());
            counters = counters.toBuilder()
                    .setBytes(counters.getBytes() - cleaner.freedBytes())
                    .setCleanedTo(next)
                    .setCleaning(!next.isEmpty())
                    .build();
        }
        return CompactionResponse.getDefaultInstance();
    }

    // ---- Leases

    private Message grant(LeaseGrantRequest request, long nowMs) throws IOException {
        if (leases.get(request.getID()).isPresent()) {
            throw EtcdError.LEASE_EXISTS.exception();
        }
        leases.renew(request.getID(), request.getTTL(), nowMs);
        return LeaseGrantResponse.newBuilder()
                .setID(request.getID())
                .setTTL(request.getTTL())
                .build();
    }

    private Message revoke(LeaseRevokeRequest request, long nowMs) throws IOException {
        if (leases.get(request.getID()).isEmpty()) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
        }
        return end(request.getID(), nowMs);
    }

    private Message end(long lease, long nowMs) throws IOException {
        return changing(revision -> {
            revision.endLease(lease, nowMs);
            return LeaseRevokeResponse.getDefaultInstance();
        });
    }

    private Message keepAlive(LeaseKeepAliveRequest request, long nowMs) throws IOException {
        LeaseKeepAliveResponse.Builder answer =
                LeaseKeepAliveResponse.newBuilder().setID(request.getID());
        Optional<LeaseRow> lease = leases.get(request.getID());
        if (lease.isPresent()) {
            leases.renew(request.getID(), lease.get().getTtlS(), nowMs);
            answer.setTTL(lease.get().getTtlS());
        }
        return answer.build();
    }

    private Message expire(LeaseExpiry due, long nowMs) throws IOException {
        Optional<LeaseRow> lease = leases.get(due.getLease());
        boolean expired = lease.filter(
                        row -> row.getExpiresAtMs() == due.getExpiresAtMs() && row.getExpiresAtMs() <= nowMs)
                .isPresent();
        return expired ? end(due.getLease(), nowMs) : LeaseRevokeResponse.getDefaultInstance();
    }

    // ---- Backups

    /** Whether parts of a backup are still to come. */
    public boolean isBeingRestored() {
        return counters.getRestoring();
    }

    /**
     * Returns what a backup has of this keyspace, part by part.
     *
     * @param last last row of the previous part; empty for the first part
     * @return an empty list at the end, and for a keyspace that nobody has changed
     */
    public List<SavedRow> saved(Optional<SavedRow> last) throws IOException {
        return backups.next(last, readAuth(), counters);
    }

    /** The next keys in their order, about a mebibyte of them; empty at the end. */
    public List<KeyValue> keysAfter(ByteString last) throws IOException {
        return backups.keysAfter(last).stream().map(row -> row.getKey().getKv()).toList();
    }

    private Message restore(Restoration part, long nowMs) throws IOException {
        KeyspaceCounters next = backups.restore(part, auth, counters, nowMs);
        if (next != counters) {
            counters = next;
            for (SavedRow row : part.getRowsList()) {
                auth = row.hasAuth() ? row.getAuth() : auth;
            }
        }
        return CompactionResponse.getDefaultInstance();
    }

    // ---- Reads

    /** Makes long reads of a view fail once nobody waits for their answer. */
    public Keyspace until(BooleanSupplier isAbandoned) {
        effort.stopWhen(isAbandoned);
        return this;
    }

    /** Makes reads of a view grow a reservation as they go. They throw a {@link NoRoomException} when it cannot grow. */
    public Keyspace within(Reservation memory) {
        effort.reserveFrom(memory);
        return this;
    }

    /** Answers a range, or refuses it at a revision that cannot be read. */
    RangeResponse.Builder rangeOf(RangeRequest request) throws IOException {
        check(request);
        return RangeRead.run(versions, effort, request);
    }

    private void check(RangeRequest request) {
        if (request.getRevision() > counters.getRevision()) {
            throw EtcdError.FUTURE_REVISION.exception();
        }
        if (request.getRevision() > 0 && request.getRevision() < counters.getCompacted()) {
            throw EtcdError.COMPACTED.exception();
        }
    }

    public Applied range(RangeRequest request) throws IOException {
        return answered(rangeOf(request).build());
    }

    /** Answers a range with its first keys; see {@link RangeRead#part}. */
    public Applied part(RangeRequest request) throws IOException {
        check(request);
        return answered(RangeRead.part(versions, effort, request).build());
    }

    /** Whether a transaction changes nothing, so that {@link #read} can run it. */
    public static boolean readsOnly(TxnRequest txn) {
        return TxnRun.readsOnly(txn);
    }

    /** Runs a transaction that changes nothing. */
    public Applied read(TxnRequest txn) throws IOException {
        return answered(changing(revision -> TxnRun.run(this, versions, revision, txn)));
    }

    /** @param nowMs time of the leader */
    public Applied timeToLive(LeaseTimeToLiveRequest request, long nowMs) throws IOException {
        LeaseTimeToLiveResponse.Builder answer =
                LeaseTimeToLiveResponse.newBuilder().setID(request.getID());
        Optional<LeaseRow> lease = leases.get(request.getID());
        if (lease.isEmpty()) {
            return answered(answer.setTTL(-1).build());
        }
        answer.setGrantedTTL(lease.get().getTtlS())
                .setTTL(Math.max(0, (lease.get().getExpiresAtMs() - nowMs) / SECOND_MS));
        if (request.getKeys()) {
            leases.forEachKey(request.getID(), key -> {
                effort.retain(key.size() + LISTED_BYTES);
                answer.addKeys(key);
            });
        }
        return answered(answer.build());
    }

    /** Number of the keys of a lease, counted up to a limit. */
    public int leasedKeys(long lease, int max) throws IOException {
        return leases.keys(lease, max).size();
    }

    public Applied leases() throws IOException {
        LeaseLeasesResponse.Builder answer = LeaseLeasesResponse.newBuilder();
        leases.forEach(lease -> {
            effort.retain(2 * LISTED_BYTES);
            answer.addLeases(LeaseStatus.newBuilder().setID(lease));
            return true;
        });
        return answered(answer.build());
    }

    /** Number of leases, counted up to a limit. */
    public int leaseCount(int max) throws IOException {
        int[] count = {0};
        leases.forEach(lease -> ++count[0] < max);
        return count[0];
    }

    /**
     * Checksum of the keys as they were at a revision. A compaction to that revision changes nothing in the answer, so
     * clients can compare answers from before and after it.
     */
    public Applied hash(HashKVRequest request) throws IOException {
        check(RangeRequest.newBuilder().setRevision(request.getRevision()).build());
        long revision = request.getRevision() <= 0 ? counters.getRevision() : request.getRevision();
        return answered(HashKVResponse.newBuilder()
                .setHash(hashAt(revision))
                .setCompactRevision(
                        request.getRevision() == counters.getCompacted()
                                ? counters.getCompactedBefore()
                                : counters.getCompacted())
                .setHashRevision(revision)
                .build());
    }

    /** Checksum of the keys as they are. */
    public Applied hash() throws IOException {
        return answered(HashResponse.newBuilder()
                .setHash(hashAt(counters.getRevision()))
                .build());
    }

    private int hashAt(long revision) throws IOException {
        CRC32C checksum = new CRC32C();
        // Clients take 0 for no answer, which no keys would have.
        checksum.update(1);
        RangeRequest.Builder rest = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
        if (revision < counters.getRevision()) {
            rest.setRevision(revision);
        }
        RangeResponse.Builder part;
        do {
            effort.begin();
            part = RangeRead.part(versions, effort, rest.build());
            for (KeyValue found : part.getKvsList()) {
                checksum.update(found.toByteArray());
                rest.setKey(found.getKey().concat(ZERO));
            }
        } while (part.getMore());
        return (int) checksum.getValue();
    }

    private Applied answered(Message answer) {
        if (counters.getRestoring()) {
            throw EtcdError.RESTORING.exception();
        }
        if (isJoining()) {
            throw EtcdError.JOINING.exception();
        }
        return new Applied(answer, counters.getRevision());
    }

    /** Reads one page of changes. */
    public Changes changes(ChangeQuery query) throws IOException {
        return counters.getRestoring()
                ? new Changes(List.of(), counters.getRevision(), 0, counters.getCompacted())
                : new ChangeReader(command, rows, versions, counters).read(query);
    }

    /**
     * Expiries that a leader proposes at a time, the earliest first.
     *
     * @param fromMs no lease that still exists expires earlier; deleted rows before it cost nothing then
     */
    public List<LeaseExpiry> dueLeases(long fromMs, long nowMs, int max) throws IOException {
        return leases.due(fromMs, nowMs, max);
    }

    /** When the next lease expires after a time; {@link Long#MAX_VALUE} without one. */
    public long nextExpiryMs(long afterMs) throws IOException {
        return leases.due(afterMs, Long.MAX_VALUE - 1, 1).stream()
                .mapToLong(LeaseExpiry::getExpiresAtMs)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
