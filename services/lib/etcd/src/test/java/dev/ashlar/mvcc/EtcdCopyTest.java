package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.CopyPosition;
import dev.ashlar.etcd.proto.CopyStatus;
import dev.ashlar.etcd.proto.CopyStatus.State;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.CopyStep.Kind;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.RoleEntry;
import dev.ashlar.etcd.proto.SavedLease;
import dev.ashlar.etcd.proto.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Another keyspace plays the etcd that is copied. */
class EtcdCopyTest {
    private static final long SOURCE = 77;
    private static final long LEASE = 7;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Table.Changing rows = MemoryTable.empty();
    private MvccKeyspace etcd;
    private MvccKeyspace copy;
    private CopyPosition position = CopyPosition.getDefaultInstance();
    private long nowMs = 1_000;

    @BeforeEach
    void open() throws IOException {
        etcd = MvccKeyspace.open(MemoryTable.empty(), 0);
        copy = MvccKeyspace.open(rows, 0);
        apply(etcd, grant());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void theCopyReadsAndWatchesLikeItsSourceFromTheBaseRevisionOn(int seed) throws IOException {
        Random random = new Random(seed);
        churn(random, 60);
        long base = begin();
        churn(random, 60);

        step(write().addAllKeys(keys(etcd, base)));
        List<Event> changes = changes(etcd, base + 1, false).events();
        for (int from = 0; from < changes.size(); ) {
            int to = Math.min(changes.size(), from + 1 + random.nextInt(5));
            CopyStep.Builder part =
                    write().addAllChanges(changes.subList(from, to)).setEndsRevision(to == changes.size());
            step(part);
            step(part); // Its response was lost.
            copy = MvccKeyspace.open(rows, 0);
            from = to;
        }
        step(write().addLeases(SavedLease.newBuilder().setId(LEASE).setTtlS(10)));
        step(at(Kind.CUTOVER).setLeaseCount(1));
        assertThat(copy.revision()).isEqualTo(etcd.revision());
        churn(new Random(seed), etcd, 10);
        churn(new Random(seed), copy, 10);

        for (long revision = base; revision <= etcd.revision(); revision++) {
            assertThat(keys(copy, revision)).isEqualTo(keys(etcd, revision));
        }
        assertThat(changes(copy, base + 1, true).events())
                .isEqualTo(changes(etcd, base + 1, true).events());
        assertThat(changes(copy, base, false).compacted()).isEqualTo(base + 1);
        assertThatThrownBy(() -> keys(copy, base - 1)).hasMessageContaining("compacted");
        assertThat(copy.leases.keys(LEASE, 99)).isEqualTo(etcd.leases.keys(LEASE, 99));
        assertThat(compactedBytes(copy)).isEqualTo(compactedBytes(etcd));
    }

    @Test
    void untilTheCutoverClientsAreRefusedAndNothingExpires() throws IOException {
        apply(etcd, put("lock", "me", LEASE));
        long base = begin();
        step(write().addAllKeys(keys(etcd, base))
                .addLeases(SavedLease.newBuilder().setId(LEASE).setTtlS(10)));
        nowMs += 60_000;

        assertThat(copy.dueLeases(0, nowMs, 9)).isEmpty();
        assertThat(copy.nextCleaningMs()).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> keys(copy, base)).hasMessageContaining("opens at the cutover");
        for (KeyspaceCommand.Builder command : List.of(
                put("a", "b", 0),
                grant(),
                KeyspaceCommand.newBuilder()
                        .setCompaction(CompactionRequest.newBuilder().setRevision(1)),
                KeyspaceCommand.newBuilder()
                        .setLeaseExpiry(LeaseExpiry.newBuilder().setLease(LEASE).setExpiresAtMs(11_000)))) {
            assertThatThrownBy(() -> apply(copy, command)).hasMessageContaining("opens at the cutover");
        }
        assertThatThrownBy(() -> apply(
                        copy,
                        KeyspaceCommand.newBuilder()
                                .setRestoration(Restoration.newBuilder().setBackup("b"))))
                .hasMessageContaining("has other data");

        AuthRow auth = AuthRow.newBuilder()
                .addRoles(RoleEntry.newBuilder().setName("app"))
                .build();
        assertThat(step(at(Kind.CUTOVER).setLeaseCount(1).setAuth(auth)).getState())
                .isEqualTo(State.CUT_OVER);

        assertThat(copy.nextExpiryMs(0)).isEqualTo(nowMs + 10_000);
        assertThat(copy.auth()).isEqualTo(auth).isEqualTo(copy.readAuth());
        assertThat(step(at(Kind.STATUS).setSource(SOURCE + 1)).getState()).isEqualTo(State.IN_USE);
    }

    @Test
    void aChangeThatDoesNotContinueTheCopyRefusesItsWholePart() throws IOException {
        apply(etcd, put("a", "1", 0));
        long base = begin();
        step(write().addAllKeys(keys(etcd, base)));
        apply(etcd, put("b", "1", 0));
        apply(etcd, put("a", "2", 0));
        List<Event> changes = changes(etcd, base + 1, false).events();
        KeyValue second = changes.get(1).getKv();

        for (Event.Builder wrong : List.of(
                Event.newBuilder().setKv(second.toBuilder().setModRevision(base + 3)),
                Event.newBuilder().setKv(second.toBuilder().setModRevision(base)),
                Event.newBuilder().setKv(second.toBuilder().setVersion(3)),
                Event.newBuilder().setKv(second.toBuilder().setCreateRevision(1)),
                Event.newBuilder()
                        .setType(Event.EventType.DELETE)
                        .setKv(second.toBuilder().setKey(ZERO)))) {
            assertThatThrownBy(() -> step(write().addChanges(changes.getFirst()).addChanges(wrong)))
                    .hasMessageContaining("does not continue the copy");
        }

        assertThat(copied()).isEqualTo(keys(etcd, base));
        assertThatThrownBy(() -> step(write().addKeys(second))).hasMessageContaining("not valid for this call");
    }

    @Test
    void aLateRepetitionDoesNotBringADeletedKeyBack() throws IOException {
        apply(etcd, put("a", "1", 0));
        long base = begin();
        CopyStep.Builder page = write().addAllKeys(keys(etcd, base));
        CopyStep.Builder earlyCutover = at(Kind.CUTOVER);
        step(page);
        apply(etcd, KeyspaceCommand.newBuilder().setDeleteRange(deletion("a", "b")));
        step(write().addAllChanges(changes(etcd, base + 1, false).events()).setEndsRevision(true));

        step(page);

        assertThat(step(earlyCutover).getState()).isEqualTo(State.COPYING);
        assertThat(copied()).isEmpty();
    }

    @Test
    void onlyTheLeasesOfTheLastAttemptAreStarted() throws IOException {
        begin();
        CopyStep.Builder stale =
                write().addLeases(SavedLease.newBuilder().setId(1).setTtlS(10));
        CopyStep.Builder current =
                write().addLeases(SavedLease.newBuilder().setId(2).setTtlS(20));
        step(current);
        step(stale);
        assertThat(step(at(Kind.CUTOVER).setLeaseCount(1)).getState()).isEqualTo(State.COPYING);

        step(current.setClearsLeases(true));

        assertThat(step(at(Kind.CUTOVER).setLeaseCount(1)).getState()).isEqualTo(State.CUT_OVER);
        assertThat(copy.leases.all()).containsExactly(2L);
    }

    @Test
    void aKeyspaceThatWasEmptiedAfterItsCutoverCanBeMigratedAgain() throws IOException {
        begin();
        assertThat(step(at(Kind.CUTOVER)).getState())
                .as("empty, like its source")
                .isEqualTo(State.CUT_OVER);
        apply(copy, put("a", "1", 0));
        assertThat(step(at(Kind.STATUS)).getState()).isEqualTo(State.CUT_OVER);
        churn(new Random(1), 5);

        apply(copy, KeyspaceCommand.newBuilder().setDeleteRange(deletion("a", "z")));

        assertThat(begin()).isEqualTo(etcd.revision());
    }

    @Test
    void onlyAnEmptyKeyspaceBelowTheSourceIsTaken() throws IOException {
        apply(etcd, put("a", "1", 0));
        apply(copy, put("mine", "1", 0));
        assertThat(step(at(Kind.BEGIN).setPosition(whole(9))).getState()).isEqualTo(State.IN_USE);

        apply(copy, KeyspaceCommand.newBuilder().setDeleteRange(deletion("a", "z")));
        assertThatThrownBy(() -> step(at(Kind.BEGIN).setPosition(whole(3)))).hasMessageContaining("not below");
        assertThat(step(at(Kind.STATUS)).getState()).isEqualTo(State.EMPTY);

        apply(copy, grant());
        assertThat(step(at(Kind.BEGIN).setPosition(whole(9))).getState()).isEqualTo(State.IN_USE);
        assertThat(copy.isBeingRestored()).isFalse();
    }

    @Test
    void aDiscardedCopyLeavesNoRowAndCanBeMadeAgain() throws IOException {
        for (int i = 0; i < 2_500; i++) {
            apply(etcd, put("key " + i, "1", LEASE));
        }
        long base = begin();
        for (int i = 0; i < 2_500; i++) {
            apply(etcd, put("key " + i, "2", 0));
        }
        step(write().addAllKeys(keys(etcd, base))
                .addAllChanges(changes(etcd, base + 1, false).events())
                .addLeases(SavedLease.newBuilder().setId(LEASE).setTtlS(10)));

        int steps = 1;
        while (step(at(Kind.DISCARD).setPosition(whole(base))).getState() == State.DISCARDING) {
            steps++;
        }

        assertThat(steps).isGreaterThan(4);
        List<byte[]> left = new ArrayList<>();
        rows.scan(new RowKeys(0).first(), new RowKeys(0).last(), (row, value) -> left.add(row));
        assertThat(left).containsExactly(new RowKeys(0).counters());
        assertThat(List.of(copy.revision(), copy.bytes())).containsExactly(1L, 0L);
        assertThat(begin()).isEqualTo(etcd.revision());
    }

    @Test
    void changesFromBeforeADiscardedCopyCountAsCompacted() throws IOException {
        churn(new Random(1), 10);
        apply(copy, put("mine", "1", 0));
        apply(copy, KeyspaceCommand.newBuilder().setDeleteRange(deletion("a", "z")));
        long last = copy.revision();

        long base = begin();
        Changes during = changes(copy, last, false);
        step(at(Kind.DISCARD).setPosition(whole(base)));
        Changes after = changes(copy, last, false);

        assertThat(copy.isBeingRestored()).isFalse();
        assertThat(List.of(during.compacted(), during.intact(), after.compacted(), after.intact()))
                .containsOnly(last + 1);
        assertThat(keys(copy, copy.revision())).isEmpty();
    }

    // ---- Steps

    private static CopyPosition whole(long revision) {
        return CopyPosition.newBuilder().setRevision(revision).build();
    }

    private CopyStep.Builder at(Kind kind) {
        return CopyStep.newBuilder().setKind(kind).setSource(SOURCE).setPosition(position);
    }

    private CopyStep.Builder write() {
        return at(Kind.WRITE);
    }

    private long begin() throws IOException {
        CopyStatus status = step(at(Kind.BEGIN).setPosition(whole(etcd.revision())));
        assertThat(status.getState()).isEqualTo(State.COPYING);
        return status.getProgress().getBase();
    }

    private CopyStatus step(CopyStep.Builder step) throws IOException {
        CopyStatus status = (CopyStatus) apply(
                        copy,
                        KeyspaceCommand.newBuilder()
                                .setRestoration(Restoration.newBuilder().setCopy(step)))
                .answer();
        position = status.getProgress().getPosition();
        return status;
    }

    private List<KeyValue> copied() throws IOException {
        return ((CopyStatus) copy.copied(ByteString.EMPTY).answer()).getKeysList();
    }

    // ---- Clients

    private Applied apply(MvccKeyspace keyspace, KeyspaceCommand.Builder command) throws IOException {
        keyspace.beginEntry();
        return keyspace.apply(command.build(), nowMs);
    }

    private static KeyspaceCommand.Builder grant() {
        return KeyspaceCommand.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10));
    }

    private static KeyspaceCommand.Builder put(String key, String value, long lease) {
        return KeyspaceCommand.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .setLease(lease));
    }

    private static DeleteRangeRequest.Builder deletion(String from, String to) {
        return DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(from))
                .setRangeEnd(ByteString.copyFromUtf8(to));
    }

    private void churn(Random random, int revisions) throws IOException {
        churn(random, etcd, revisions);
    }

    /** Transactions of several puts, some with the lease, and some deletions of ranges. */
    private void churn(Random random, MvccKeyspace keyspace, int revisions) throws IOException {
        for (int i = 0; i < revisions; i++) {
            int first = 10 + random.nextInt(30);
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int key = first; key <= first + random.nextInt(3); key++) {
                String value = "v".repeat(random.nextInt(2_000));
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(put("k" + key, value, random.nextBoolean() ? LEASE : 0)
                                .getPut()));
            }
            if (random.nextInt(3) == 0) {
                txn.addSuccess(
                        RequestOp.newBuilder().setRequestDeleteRange(deletion("k" + (first + 3), "k" + (first + 7))));
            }
            apply(keyspace, KeyspaceCommand.newBuilder().setTxn(txn));
        }
    }

    private static List<KeyValue> keys(MvccKeyspace keyspace, long revision) throws IOException {
        keyspace.budget.begin();
        keyspace.beginEntry();
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(ZERO)
                .setRangeEnd(ZERO)
                .setRevision(revision)
                .build();
        return ((RangeResponse) keyspace.range(all).answer()).getKvsList();
    }

    private static Changes changes(MvccKeyspace keyspace, long from, boolean prevKv) throws IOException {
        return keyspace.changes(new ChangeQuery(from, 0, prevKv, Integer.MAX_VALUE, false));
    }

    /** What counts for the quota once every key has been deleted, and all history is compacted. */
    private long compactedBytes(MvccKeyspace keyspace) throws IOException {
        apply(keyspace, KeyspaceCommand.newBuilder().setDeleteRange(deletion("a", "z")));
        apply(keyspace, put("last", "", 0));
        apply(
                keyspace,
                KeyspaceCommand.newBuilder()
                        .setCompaction(CompactionRequest.newBuilder().setRevision(keyspace.revision())));
        while (keyspace.needsCleaning()) {
            apply(keyspace, KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
        }
        return keyspace.bytes();
    }
}
