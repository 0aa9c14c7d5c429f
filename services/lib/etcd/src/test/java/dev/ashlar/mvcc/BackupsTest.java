package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.AuthChange;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.AuthUserAddRequest;
import dev.ashlar.etcd.proto.AuthUserDeleteRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyCount;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.proto.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A restored keyspace has every key as it was, and goes on at revisions that no client has seen. */
class BackupsTest {
    private static final long LEASE = 7;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final MvccKeyspace saved = open();
    private final MvccKeyspace restored = open();

    private static MvccKeyspace open() {
        try {
            return MvccKeyspace.open(MemoryTable.empty(), 0);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static PutRequest put(String key, String value, long lease) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease)
                .build();
    }

    private static Applied apply(MvccKeyspace keyspace, KeyspaceCommand.Builder command, long nowMs)
            throws IOException {
        return keyspace.apply(command.build(), nowMs);
    }

    private static RangeResponse all(MvccKeyspace keyspace) throws IOException {
        return (RangeResponse) keyspace.range(
                        RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build())
                .answer();
    }

    @Test
    void aBackupOfLargeValuesScansEachKeyOnce() throws IOException {
        Table.Changing table = MemoryTable.empty();
        MvccKeyspace large = MvccKeyspace.open(table, 0);
        for (int i = 0; i < 50; i++) {
            apply(large, KeyspaceCommand.newBuilder().setPut(put("key" + i, "v".repeat(100_000), 0)), 0);
        }
        int[] scanned = {0};
        Table counting = new Table() {
            @Override
            public Optional<byte[]> get(byte[] key) throws IOException {
                return table.get(key);
            }

            @Override
            public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
                table.scan(low, high, (row, value) -> ++scanned[0] > 0 && visitor.visit(row, value));
            }

            @Override
            public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
                table.scanBackward(low, high, visitor);
            }
        };

        List<List<SavedRow>> parts = parts(MvccKeyspace.open(new Overlay(counting), 0));

        assertThat(parts.stream().flatMap(List::stream).filter(SavedRow::hasKey))
                .hasSize(50);
        assertThat(scanned[0]).isEqualTo(50);
    }

    static List<SavedRow> read(List<UnreadRow> part) throws IOException {
        List<SavedRow> rows = new ArrayList<>();
        for (UnreadRow row : part) {
            rows.add(row.content().read());
        }
        return rows;
    }

    private static List<List<SavedRow>> parts(MvccKeyspace keyspace) throws IOException {
        List<List<SavedRow>> parts = new ArrayList<>();
        for (List<SavedRow> part = read(keyspace.saved(Optional.empty()));
                !part.isEmpty();
                part = read(keyspace.saved(Optional.of(part.getLast())))) {
            parts.add(part);
        }
        return parts;
    }

    private static void restore(MvccKeyspace keyspace, List<SavedRow> part, long nowMs) throws IOException {
        apply(
                keyspace,
                KeyspaceCommand.newBuilder()
                        .setRestoration(Restoration.newBuilder()
                                .addAllRows(part)
                                .setBackup("one")
                                .setEndsLeases(true)),
                nowMs);
    }

    /** As from the command line of release 0.1.0, and for the snapshot of one keyspace. */
    @Test
    void aLeaseRefusesARestoreThatMayNotEndIt() throws IOException {
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(9)),
                1);
        KeyspaceCommand.Builder first = KeyspaceCommand.newBuilder()
                .setRestoration(Restoration.newBuilder().setBackup("one"));

        assertThatThrownBy(() -> apply(restored, first, 1)).hasMessageContaining("has other data");
        assertThat(restored.leaseCount(9)).isEqualTo(1);
    }

    private void fill() throws IOException {
        apply(
                saved,
                KeyspaceCommand.newBuilder()
                        .setLeaseGrant(
                                LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10)),
                1_000);
        apply(
                saved,
                KeyspaceCommand.newBuilder()
                        .setTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put("a", "1", 0)))
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put("b", "1", LEASE)))),
                1_000);
        apply(saved, KeyspaceCommand.newBuilder().setPut(put("a", "2", 0)), 1_000);
        apply(saved, KeyspaceCommand.newBuilder().setPut(put("gone", "1", 0)), 1_000);
        apply(
                saved,
                KeyspaceCommand.newBuilder()
                        .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("gone"))),
                1_000);
        apply(
                saved,
                KeyspaceCommand.newBuilder()
                        .setAuthChange(AuthChange.newBuilder()
                                .setUserAdd(AuthUserAddRequest.newBuilder()
                                        .setName("me")
                                        .setHashedPassword("x"))),
                1_000);
    }

    @Test
    void everyKeyComesBackWithItsRevisionsAndLease() throws IOException {
        assertThat(parts(saved)).as("of a keyspace that nobody has changed").isEmpty();
        fill();
        for (List<SavedRow> part : parts(saved)) {
            restore(restored, part, 50_000);
            restore(restored, part, 50_000);
        }
        restore(restored, parts(saved).getFirst(), 70_000);
        MvccKeyspace once = open();
        for (List<SavedRow> part : parts(saved)) {
            restore(once, part, 50_000);
        }
        assertThat(restored.bytes()).isEqualTo(once.bytes()).isPositive();

        assertThat(all(restored).getKvsList()).hasSize(2).isEqualTo(all(saved).getKvsList());
        assertThat(restored.auth()).isEqualTo(saved.auth());
        assertThat(restored.dueLeases(0, 59_999, 9)).isEmpty();
        assertThat(restored.dueLeases(0, 60_000, 9)).hasSize(1);
        assertThat(restored.revision()).isEqualTo(1_000_000_000_000L);
        assertThat(restored.compacted()).isEqualTo(restored.revision());
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setLeaseExpiry(restored.dueLeases(0, 60_000, 9).getFirst()),
                60_000);
        assertThat(all(restored).getCount()).isEqualTo(1);
        assertThat(restored.revision()).isEqualTo(1_000_000_000_001L);
    }

    @Test
    void revisionsNeverRepeatAndHaveFourteenDigitsAtMost() throws IOException {
        fill();
        long nowMs = 1_800_000_000_000L;
        MvccKeyspace first = restoredAt(saved, nowMs);
        MvccKeyspace again = restoredAt(saved, nowMs + 60_000);
        MvccKeyspace lagging = restoredAt(first, nowMs - 60_000);
        MvccKeyspace in2080 = restoredAt(again, 3_470_000_000_000L);

        assertThat(again.revision() - first.revision()).as("of the same backup").isEqualTo(3_000_000);
        assertThat(lagging.revision()).isGreaterThan(first.revision() + 1_000_000_000L);
        assertThat(in2080.revision()).isBetween(lagging.revision(), 99_999_999_999_999L);
    }

    private static MvccKeyspace restoredAt(MvccKeyspace from, long nowMs) throws IOException {
        MvccKeyspace named = MvccKeyspace.open(MemoryTable.empty(), 1);
        for (List<SavedRow> part : parts(from)) {
            restore(named, part, nowMs);
        }
        return named;
    }

    @Test
    void leasesBeginWhenTheRestoreEnds() throws IOException {
        fill();
        List<SavedRow> rows = parts(saved).stream().flatMap(List::stream).toList();

        restore(restored, rows.subList(0, rows.size() - 1), 1_000);
        restore(restored, List.of(rows.getLast()), 50_000);

        assertThat(restored.dueLeases(0, 59_999, 9)).isEmpty();
        assertThat(restored.dueLeases(0, 60_000, 9)).hasSize(1);
    }

    @Test
    void largeKeyspacesComeInParts() throws IOException {
        for (int i = 0; i < 2_500; i++) {
            apply(saved, KeyspaceCommand.newBuilder().setPut(put("k" + i, "x".repeat(i < 10 ? 200_000 : 1), 0)), 1);
        }
        List<List<SavedRow>> parts = parts(saved);

        assertThat(parts).hasSizeBetween(4, 7);
        for (List<SavedRow> part : parts) {
            restore(restored, part, 1);
        }
        assertThat(all(restored).getKvsList()).isEqualTo(all(saved).getKvsList());
    }

    @Test
    void nothingElseIsDoneMeanwhileAndNothingIsOverwritten() throws IOException {
        fill();
        List<List<SavedRow>> parts = parts(saved);
        restore(restored, parts.getFirst(), 1);

        assertThatThrownBy(() -> all(restored)).hasMessageContaining("is being restored");
        assertThatThrownBy(() -> apply(restored, KeyspaceCommand.newBuilder().setPut(put("a", "3", 0)), 1))
                .hasMessageContaining("is being restored");
        assertThatThrownBy(() -> restored.saved(Optional.empty())).hasMessageContaining("is being restored");
        assertThatThrownBy(() -> restore(saved, parts.getFirst(), 1)).hasMessageContaining("has other data");
        assertThat(all(saved).getCount()).isEqualTo(2);
        KeyspaceCommand.Builder other = KeyspaceCommand.newBuilder()
                .setRestoration(
                        Restoration.newBuilder().addAllRows(parts.getFirst()).setBackup("two"));
        assertThatThrownBy(() -> apply(restored, other, 1)).hasMessageContaining("has other data");
    }

    @Test
    void aClosedKeyspaceIsCountedInPages() throws IOException {
        for (String key : List.of("\0", "a", "a\0")) {
            apply(saved, KeyspaceCommand.newBuilder().setPut(put(key, "1", 0)), 1);
        }
        restore(restored, parts(saved).getFirst().subList(0, 3), 1);

        KeyCount first = restored.countAfter(ByteString.EMPTY, 2);

        assertThat(restored.isBeingRestored()).isTrue();
        assertThat(first.getKeys()).isEqualTo(2);
        assertThat(restored.countAfter(first.getLastKey(), 2))
                .isEqualTo(KeyCount.newBuilder().setKeys(1).build());
    }

    /** Regression: the last part once more brought the users of the backup back into memory. */
    @Test
    void aRestoreThatIsRepeatedLaterChangesNothing() throws IOException {
        fill();
        List<List<SavedRow>> parts = parts(saved);
        for (List<SavedRow> part : parts) {
            restore(restored, part, 1);
        }
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setAuthChange(AuthChange.newBuilder()
                                .setUserDelete(
                                        AuthUserDeleteRequest.newBuilder().setName("me"))),
                1);
        AuthRow changed = restored.auth();

        restore(restored, parts.getLast(), 1);

        assertThat(restored.auth()).isEqualTo(changed).isNotEqualTo(saved.auth());
        assertThat(restored.readAuth()).isEqualTo(changed);
    }

    @Test
    void anEmptiedKeyspaceTakesTheSameBackupAgain() throws IOException {
        apply(saved, grant(), 1);
        apply(saved, KeyspaceCommand.newBuilder().setPut(put("leader", "n1", LEASE)), 1);
        restoreWhole(true);
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setDeleteRange(
                                DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO)),
                1);
        long reached = restored.revision();

        restoreWhole(true);

        assertThat(all(restored).getKvsList()).isEqualTo(all(saved).getKvsList());
        assertThat(restored.revision()).isGreaterThan(reached);
        assertThat(restored.dueLeases(0, 10_001, 9)).hasSize(1);
    }

    /** As from {@code --resume}, and from the command line of release 0.1.0. */
    @Test
    void aFinishedRestoreIsNotRepeatedOverLeasesThatItMayNotEnd() throws IOException {
        apply(saved, grant(), 1);
        restoreWhole(false);
        apply(restored, KeyspaceCommand.newBuilder().setPut(put("leader", "n2", LEASE)), 1);
        RangeResponse before = all(restored);

        restoreWhole(false);

        assertThat(all(restored)).isEqualTo(before);
    }

    /** The command line tells the two apart by these words. */
    @Test
    void aRefusalSaysWhetherAnotherRestoreIsUnfinished() throws IOException {
        fill();
        KeyspaceCommand.Builder check = KeyspaceCommand.newBuilder()
                .setRestoration(Restoration.newBuilder().setBackup("two").setOnlyCheck(true));
        restore(restored, List.of(), 1);

        assertThatThrownBy(() -> apply(restored, check, 1))
                .hasMessageContainingAll("has other data", "unfinished restore");
        assertThatThrownBy(() -> apply(saved, check, 1))
                .hasMessageContaining("has other data")
                .hasMessageNotContaining("unfinished restore");
    }

    private static KeyspaceCommand.Builder grant() {
        return KeyspaceCommand.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(10));
    }

    /** Sends a first part without rows, and then all rows. */
    private void restoreWhole(boolean endsLeases) throws IOException {
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setRestoration(
                                Restoration.newBuilder().setBackup("one").setEndsLeases(endsLeases)),
                1);
        for (List<SavedRow> part : parts(saved)) {
            restore(restored, part, 1);
        }
    }

    @Test
    void usersAreDataToo() throws IOException {
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setAuthChange(AuthChange.newBuilder()
                                .setUserAdd(AuthUserAddRequest.newBuilder()
                                        .setName("me")
                                        .setHashedPassword("x"))),
                1);

        assertThatThrownBy(() -> restore(restored, List.of(), 1)).hasMessageContaining("has other data");
    }

    /** The early client has used the revisions of the backup, and has deleted one of its keys at a later one. */
    @Test
    void leasesAndHistoryOfEarlyClientsLeaveNoTrace() throws IOException {
        fill();
        apply(
                restored,
                KeyspaceCommand.newBuilder()
                        .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(9)),
                1);
        for (String key : List.of("a", "a", "b", "b", "member")) {
            apply(restored, KeyspaceCommand.newBuilder().setPut(put(key, "early", 1)), 1);
        }

        for (List<SavedRow> part : parts(saved)) {
            restore(restored, part, 1);
        }

        assertThat(restored.leaseCount(9)).isEqualTo(1);
        assertThat(restored.bytes()).isEqualTo(restoredAt(saved, 1).bytes());
        long revision = restored.revision();
        apply(restored, KeyspaceCommand.newBuilder().setPut(put("a", "later", 0)), 1);
        RangeResponse then = (RangeResponse) restored.range(RangeRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setRevision(revision)
                        .build())
                .answer();
        assertThat(then.getKvsList()).isEqualTo(all(saved).getKvsList());
    }
}
