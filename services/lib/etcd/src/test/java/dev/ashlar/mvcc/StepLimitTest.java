package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.SavedRow;

import static org.assertj.core.api.Assertions.assertThat;

/** Steps over keys as large as a request. Regression: they collected thousands of keys, whatever their size. */
@Tag("slow")
class StepLimitTest {
    private static final int KEYS = 24;
    private static final int KEY_BYTES = 1 << 20;

    private final Table.Changing table = MemoryTable.empty();
    private Keyspaces keyspaces;
    private int number;
    private long revision;

    @BeforeEach
    void writeEachKeyTwice() throws IOException {
        keyspaces = Keyspaces.load(table);
        number = ((KeyspaceEntry) apply(KeyspaceCommand.newBuilder()
                                .setCreation(KeyspaceCreation.newBuilder().setName("team")))
                        .answer())
                .getNumber();
        for (int i = 0; i < 2 * KEYS; i++) {
            byte[] key = new byte[KEY_BYTES];
            Arrays.fill(key, (byte) (1 + i % KEYS));
            revision = apply(KeyspaceCommand.newBuilder()
                            .setPut(PutRequest.newBuilder().setKey(ByteString.copyFrom(key))))
                    .revision();
        }
    }

    @Test
    void aCompactionIsCleanedUpInStepsOfFewKeys() throws IOException {
        apply(KeyspaceCommand.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
        RowKeys rows = new RowKeys(number);

        clean();

        assertThat(count(rows.from(RowKeys.OLDER, ByteString.EMPTY), rows.end(RowKeys.OLDER)))
                .isBetween(KEYS - 8, KEYS - 1);
        for (int i = 0; i < KEYS; i++) {
            clean();
        }
        assertThat(count(rows.from(RowKeys.OLDER, ByteString.EMPTY), rows.end(RowKeys.OLDER)))
                .isZero();
    }

    @Test
    void aDeletedKeyspaceIsSweptInStepsOfFewKeys() throws IOException {
        apply(KeyspaceCommand.newBuilder()
                .setDeletion(KeyspaceDeletion.newBuilder().setName("team")));
        RowKeys rows = new RowKeys(number);

        clean();

        assertThat(count(rows.from(RowKeys.NEWEST, ByteString.EMPTY), rows.end(RowKeys.OLDER)))
                .isBetween(2 * KEYS - 8, 2 * KEYS - 1);
        for (int i = 0; i < KEYS; i++) {
            clean();
        }
        assertThat(count(rows.first(), rows.last())).isZero();
    }

    @Test
    void aPartOfABackupVisitsNoMoreKeysThanItReturns() throws IOException {
        AtomicInteger visited = new AtomicInteger();
        Table counting = new Table() {
            @Override
            public Optional<byte[]> get(byte[] key) throws IOException {
                return table.get(key);
            }

            @Override
            public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
                table.scan(low, high, (row, value) -> visited.incrementAndGet() > 0 && visitor.visit(row, value));
            }

            @Override
            public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
                table.scanBackward(low, high, visitor);
            }
        };

        List<SavedRow> part = BackupsTest.read(Keyspace.view(counting, number).saved(Optional.empty()));

        assertThat(part).hasSize(visited.get()).hasSize(1);
    }

    private void clean() throws IOException {
        apply(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
    }

    private Applied apply(KeyspaceCommand.Builder command) throws IOException {
        keyspaces.beginEntry();
        return keyspaces.apply(command.setKeyspace(number).build(), 1_000);
    }

    private int count(byte[] low, byte[] high) throws IOException {
        AtomicInteger rows = new AtomicInteger();
        table.scan(low, high, (row, value) -> rows.incrementAndGet() > 0);
        return rows.get();
    }
}
