package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.CopyStatus;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.HashKVResponse;
import dev.ashlar.etcd.proto.HashResponse;
import dev.ashlar.etcd.proto.JoinState;
import dev.ashlar.etcd.proto.KeyCount;
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseLeasesResponse;
import dev.ashlar.etcd.proto.LeaseRow;
import dev.ashlar.etcd.proto.LeaseStatus;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.proto.TxnRequest;

/**
 * Reads of one keyspace: its keys with their versions, and its leases, with the semantics of etcd. Reads at a revision
 * work until that revision is compacted. The rows of data formats 3 and 4 are read alike.
 *
 * <p>One thread at a time: the engine thread for a {@link WritableKeyspace}, any thread for a keyspace on a view.
 */
public class Keyspace {
    /** Revision of a keyspace without any change, as in etcd. */
    public static final long FIRST_REVISION = 1;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final long SECOND_MS = 1_000;
    /**
     * Bytes of overhead that the read budget counts for each key in the list of a lease's keys. A listed lease counts
     * twice as much.
     */
    private static final int LISTED_BYTES = 16;

    /** The rows with the changes of the present command. */
    protected final Overlay command;

    protected final RowKeys rows;
    protected final Versions versions;
    protected final LeaseTable leases;
    protected KeyspaceCounters counters;
    final ReadBudget budget;
    final TtlTable ttls;

    /** The time that the versions of the present command record; 0 for none. */
    long atMs;

    private CachedChanges cache = CachedChanges.NONE;
    /** Null while lists share no counts. */
    private RangeCounts counts;

    Keyspace(Table table, int number, ReadBudget budget) throws IOException {
        this.command = new Overlay(table);
        this.rows = new RowKeys(number);
        this.budget = budget;
        this.versions = new Versions(command, rows, budget);
        this.leases = new LeaseTable(command, rows);
        this.ttls = new TtlTable(command, rows);
        this.counters = counters(table, number);
    }

    /** Opens a keyspace for reads that are not part of a command. */
    public static Keyspace view(Table table, int number) throws IOException {
        return new Keyspace(table, number, ReadBudget.ofReads(System::nanoTime));
    }

    /** Reads the counters of a keyspace. */
    public static KeyspaceCounters counters(Table table, int number) throws IOException {
        Optional<byte[]> row = table.get(new RowKeys(number).counters());
        return row.isPresent()
                ? KeyspaceCounters.parseFrom(row.get())
                : KeyspaceCounters.newBuilder().setRevision(FIRST_REVISION).build();
    }

    /** Reads users and roles. */
    public AuthRow readAuth() throws IOException {
        Optional<byte[]> users = command.get(rows.users());
        return users.isPresent() ? AuthRow.parseFrom(users.get()) : AuthRow.getDefaultInstance();
    }

    /** The rows, with the changes of the present command. */
    public Table rows() {
        return command;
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

    /** Whether a {@link Cleaning} command has rows to scan, or keys of a lease to delete. */
    public boolean needsCleaning() {
        return counters.getCleaning() || isRevoking();
    }

    /**
     * Whether the keys of a lease are being deleted by several log entries. The keyspace refuses requests meanwhile.
     */
    public boolean isRevoking() {
        return counters.hasRevocation();
    }

    /** Whether {@code /v1/kv} shares the keys of this keyspace, or its keys are being migrated into it. */
    public boolean isJoined() {
        return counters.getJoin() != JoinState.SEPARATE;
    }

    /** Whether the keys of {@code /v1/kv} are still being migrated into this keyspace, so that some may be missing. */
    public boolean isJoining() {
        return counters.getJoin() == JoinState.JOINING;
    }

    // ---- Backups

    /** Whether parts of a backup, or of the copy of an etcd, are still to come. */
    public boolean isBeingRestored() {
        return counters.getRestoring();
    }

    /** Whether the restore in progress is the copy of a running etcd. */
    public boolean isBeingCopied() {
        return counters.getRestoring() && counters.hasCopy();
    }

    /** The ID of the backup that was restored here, or is being restored; empty for none. */
    public String backup() {
        return counters.getBackup();
    }

    /** Counts up to {@code max} keys after a key, also while a restore has closed the keyspace. */
    public KeyCount countAfter(ByteString last, int max) throws IOException {
        KeyCount.Builder count = KeyCount.newBuilder();
        StepLimit limit = new StepLimit(max);
        versions.newestIn(new KeyRange(last.concat(ZERO), ZERO), found -> {
            count.setKeys(count.getKeys() + 1)
                    .setExpiringKeys(count.getExpiringKeys() + (found.version().getExpiresAtMs() == 0 ? 0 : 1))
                    .setLastKey(found.key());
            return limit.add(found.key().size());
        });
        return (limit.isReached() ? count : count.clearLastKey()).build();
    }

    /**
     * Returns the status of a copy from etcd, with its next keys after {@code last}. Works before and after the
     * cutover.
     */
    public Applied copied(ByteString last) throws IOException {
        CopyStatus.Builder status = CopyStatus.newBuilder();
        if (counters.hasCopy() && !counters.getCopy().getDiscarding()) {
            status.setState(isBeingCopied() ? CopyStatus.State.COPYING : CopyStatus.State.CUT_OVER)
                    .setProgress(counters.getCopy())
                    .addAllKeys(keysAfter(last));
        }
        return new Applied(status.build(), counters.getRevision());
    }

    /**
     * Returns the next part of this keyspace's rows for a backup.
     *
     * @param last last row of the previous part; empty for the first part
     * @return an empty list at the end, and for a keyspace that nobody has changed
     */
    public List<UnreadRow> saved(Optional<SavedRow> last) throws IOException {
        return new SavedRows(versions, leases, counters).next(last, readAuth());
    }

    /**
     * Whether all data is that of {@code /v1/kv}: no client of etcd's API has changed a key, or has a lease or a user.
     */
    public boolean isHttpOnly() throws IOException {
        return isJoined()
                && !counters.getUsed()
                && leaseCount(1) == 0
                && readAuth().equals(AuthRow.getDefaultInstance());
    }

    /** The keys after {@code last} in key order, about a mebibyte of them; empty at the end. */
    public List<KeyValue> keysAfter(ByteString last) throws IOException {
        return versions.values(new SavedRows(versions, leases, counters).keysAfter(last));
    }

    // ---- Reads

    /** Makes long reads of a view fail once {@code isAbandoned} reports that no client waits for the response. */
    public Keyspace until(BooleanSupplier isAbandoned) {
        budget.stopWhen(isAbandoned);
        return this;
    }

    /**
     * Makes reads of a view grow a reservation as they go. They throw a {@link NoRoomException} when it cannot grow.
     */
    public Keyspace within(Reservation memory) {
        budget.reserveFrom(memory);
        return this;
    }

    /** Makes {@link #list} use a cache, which must be valid for this view. */
    public Keyspace cachedBy(CachedChanges changes) {
        cache = changes;
        return this;
    }

    /**
     * Makes {@link #list} share the key counts of ranges with other views. All these views must have the same keys at
     * the same revision.
     */
    public Keyspace countedBy(RangeCounts shared) {
        counts = shared;
        return this;
    }

    /** Serves a range, or refuses it at a revision that cannot be read. */
    RangeResponse.Builder rangeOf(RangeRequest request) throws IOException {
        check(request);
        return RangeRead.run(versions, budget, request);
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
        if (!passesRevocation(request)) {
            checkThatOpen();
        }
        return new Applied(rangeOf(request).build(), revision());
    }

    /**
     * Whether a range is one key of another lease than the one that is being revoked. The renewal of a lock reads such
     * a key, and must not wait for the revocation.
     */
    private boolean passesRevocation(RangeRequest request) throws IOException {
        if (!isRevoking() || isJoining() || !request.getRangeEnd().isEmpty()) {
            return false;
        }
        long lease = versions.newest(request.getKey()).map(KeyVersion::getLease).orElse(0L);
        return lease != 0 && lease != counters.getRevocation().getLease();
    }

    /** As {@link #range}, for a caller that only sends the response: see {@link Applied#encodedKvs}. */
    public Applied list(RangeRequest request) throws IOException {
        checkThatOpen();
        check(request);
        ListEncoder encoder = new ListEncoder(command, rows, cache, budget);
        Optional<Applied> encoded = PageRead.serves(request)
                ? new PageRead(versions, budget, encoder, countsOf(request), request, counters).run()
                : RangeRead.encoded(versions, budget, encoder, request, revision());
        if (encoded.isPresent()) {
            return encoded.get();
        }
        budget.begin();
        return range(request);
    }

    private RangeCounts.AtRevision countsOf(RangeRequest request) {
        return (counts == null ? new RangeCounts() : counts)
                .at(rows.keyspace(), request.getRevision() > 0 ? request.getRevision() : revision());
    }

    /** As {@link #list}, for only the first keys of a range; see {@link PageRead#part}. */
    public Applied part(RangeRequest request) throws IOException {
        checkThatOpen();
        check(request);
        ListEncoder encoder = new ListEncoder(command, rows, cache, budget);
        PageRead page = new PageRead(versions, budget, encoder, countsOf(request), request, counters);
        Optional<Applied> encoded = page.part();
        if (encoded.isPresent()) {
            return encoded.get();
        }
        budget.begin();
        RangeResponse.Builder same = rangeOf(request.toBuilder()
                .setLimit(page.taken())
                .clearSortTarget()
                .clearSortOrder()
                .clearCountOnly()
                .build());
        return new Applied(
                RangeResponse.newBuilder().setMore(same.getMore()).build(),
                revision(),
                same.clearCount().clearMore().build().toByteString());
    }

    /** Whether a transaction changes nothing, so that {@link #read} can run it. */
    public static boolean readsOnly(TxnRequest txn) {
        return EtcdTxn.readsOnly(txn);
    }

    /** Runs a transaction that changes nothing. */
    public Applied read(TxnRequest txn) throws IOException {
        checkThatOpen();
        Revision unused = new Revision(this, Sequencer.NONE);
        return answered(EtcdTxn.run(this, versions, unused, txn));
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
                budget.retain(key.size() + LISTED_BYTES);
                answer.addKeys(key);
            });
        }
        return answered(answer.build());
    }

    public Applied leases() throws IOException {
        LeaseLeasesResponse.Builder answer = LeaseLeasesResponse.newBuilder();
        leases.forEach(lease -> {
            budget.retain(2 * LISTED_BYTES);
            answer.addLeases(LeaseStatus.newBuilder().setID(lease));
            return true;
        });
        return answered(answer.build());
    }

    /** Visits every key that has a lease, with that lease. The visitor must not read the keyspace. */
    public void forEachLeasedKey(ObjLongConsumer<ByteString> visitor) throws IOException {
        leases.forEachKey(visitor);
    }

    /** Number of leases, counted up to a limit. */
    public int leaseCount(int max) throws IOException {
        int[] count = {0};
        leases.forEach(lease -> ++count[0] < max);
        return count[0];
    }

    /**
     * Checksum of the keys as they were at a revision. A compaction to that revision changes nothing in the response,
     * so clients can compare responses from before and after it.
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

    /** Checksum of the keys at the current revision. */
    public Applied hash() throws IOException {
        return answered(HashResponse.newBuilder()
                .setHash(hashAt(counters.getRevision()))
                .build());
    }

    private int hashAt(long revision) throws IOException {
        checkThatOpen();
        return KeyHash.of(versions, budget, revision < counters.getRevision() ? revision : 0);
    }

    private Applied answered(Message answer) {
        checkThatOpen();
        return new Applied(answer, counters.getRevision());
    }

    /** Refuses a request of a client while the keyspace has only a part of its keys. */
    public final void checkThatOpen() {
        if (counters.getRestoring()) {
            throw (isBeingCopied() ? EtcdError.COPYING : EtcdError.RESTORING).exception();
        }
        if (isJoining()) {
            throw EtcdError.JOINING.exception();
        }
        if (isRevoking()) {
            throw EtcdError.REVOKING.exception();
        }
    }

    /** Reads one page of changes. A restore begins by deleting all history, which counts as compacted from then on. */
    public Changes changes(ChangeQuery query) throws IOException {
        if (!counters.getRestoring()) {
            return new ChangeReader(command, rows, versions, counters).read(query);
        }
        long compacted = firstAfterHistory();
        return new Changes(List.of(), counters.getRevision(), 0, compacted, compacted);
    }

    /** The revision after the last change; 0 when there has been no change. */
    final long firstAfterHistory() {
        return counters.getRevision() == FIRST_REVISION ? 0 : counters.getRevision() + 1;
    }

    /**
     * Returns up to {@code max} leases that have expired by {@code nowMs}, the earliest first. The leader proposes
     * their expiry.
     *
     * @param fromMs a time before which no existing lease expires; the scan starts there, and so skips the tombstones
     *     of earlier rows
     */
    public List<LeaseExpiry> dueLeases(long fromMs, long nowMs, int max) throws IOException {
        return isBeingRestored() ? List.of() : leases.due(fromMs, nowMs, max);
    }

    /**
     * Returns up to {@code max} keys whose ttl ends between two times, both included, the earliest first. The leader
     * proposes their expiry. A key table returns none.
     */
    public List<KeyExpiry> expiringKeys(long fromMs, long toMs, int max) throws IOException {
        return ttls.between(fromMs, toMs, max);
    }

    /** When the next lease expires after a time; {@link Long#MAX_VALUE} without one. */
    public long nextExpiryMs(long afterMs) throws IOException {
        return leases.due(afterMs, Long.MAX_VALUE - 1, 1).stream()
                .mapToLong(LeaseExpiry::getExpiresAtMs)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
