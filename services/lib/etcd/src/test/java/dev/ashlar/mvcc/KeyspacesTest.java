package dev.ashlar.mvcc;

import java.io.IOException;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.PutRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Keyspaces are created, limited and deleted, and have nothing in common. */
class KeyspacesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final Table.Changing table = MemoryTable.empty();
    private Keyspaces keyspaces;

    @BeforeEach
    void load() throws IOException {
        keyspaces = Keyspaces.load(table);
    }

    private Applied apply(int keyspace, KeyspaceCommand.Builder command) throws IOException {
        return keyspaces.apply(command.setKeyspace(keyspace).build(), 1_000);
    }

    private int create(String name, long quotaBytes) throws IOException {
        KeyspaceCreation creation = KeyspaceCreation.newBuilder()
                .setName(name)
                .setQuotaBytes(quotaBytes)
                .build();
        return ((KeyspaceEntry) apply(99, KeyspaceCommand.newBuilder().setCreation(creation))
                        .answer())
                .getNumber();
    }

    private void delete(String name) throws IOException {
        apply(
                0,
                KeyspaceCommand.newBuilder()
                        .setDeletion(KeyspaceDeletion.newBuilder().setName(name)));
    }

    private long put(int keyspace, int valueBytes) throws IOException {
        return apply(
                        keyspace,
                        KeyspaceCommand.newBuilder()
                                .setPut(PutRequest.newBuilder()
                                        .setKey(KEY)
                                        .setValue(ByteString.copyFrom(new byte[valueBytes]))))
                .revision();
    }

    @Test
    void eachHasRevisionsOfItsOwnAndSurvivesARestart() throws IOException {
        int one = create("team-a", 0);
        int other = create("team-b", 0);
        assertThat(put(one, 1)).isEqualTo(2);
        assertThat(put(one, 1)).isEqualTo(3);
        assertThat(put(other, 1)).isEqualTo(2);
        assertThat(put(Keyspaces.DEFAULT, 1)).isEqualTo(2);

        load();
        assertThat(create("team-a", 0)).as("it is there already").isEqualTo(one);
        assertThat(put(one, 1)).isEqualTo(4);
        assertThat(keyspaces.list().getKeyspacesList())
                .extracting(KeyspaceEntry::getName)
                .containsExactly("default", "team-a", "team-b");
    }

    @Test
    void aDeletedOneLosesAllRowsAndItsNumber() throws IOException {
        int before = create("team", 0);
        for (int i = 0; i < 1_500; i++) {
            put(before, 1);
        }
        put(Keyspaces.DEFAULT, 1);
        delete("team");
        assertThatThrownBy(() -> put(before, 1)).hasMessage(EtcdError.NO_KEYSPACE.text());
        int after = create("team", 0);
        assertThat(after).isNotEqualTo(before);
        assertThat(put(after, 1)).as("it begins anew").isEqualTo(2);

        KeyspaceCommand.Builder cleaning = KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance());
        apply(before, cleaning);
        assertThat(keyspaces.list().getKeyspacesCount()).as("rows are left").isEqualTo(3);
        apply(before, cleaning);
        assertThat(keyspaces.list().getKeyspacesCount()).isEqualTo(2);
        assertThat(rowsOf(before)).isZero();
        assertThat(rowsOf(after)).isPositive();
        assertThat(put(Keyspaces.DEFAULT, 1)).isEqualTo(3);
    }

    private int rowsOf(int keyspace) throws IOException {
        int[] count = new int[1];
        table.scan(new RowKeys(keyspace).first(), new RowKeys(keyspace).last(), (row, value) -> {
            count[0]++;
            return true;
        });
        return count[0];
    }

    @Test
    void aFullOneRefusesItsOwnWritesAloneUntilACompactionMakesSpace() throws IOException {
        int full = create("full", 4_000);
        int other = create("other", 4_000);
        put(full, 1_500);
        put(full, 1_500);
        assertThatThrownBy(() -> put(full, 1_500)).hasMessage(EtcdError.NO_SPACE.text());
        put(other, 1_500);

        long revision = apply(
                        full,
                        KeyspaceCommand.newBuilder()
                                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(KEY)))
                .revision();
        apply(
                full,
                KeyspaceCommand.newBuilder()
                        .setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
        apply(full, KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
        put(full, 1_500);

        put(full, 1_500);
        assertThatThrownBy(() -> put(full, 1_500)).hasMessage(EtcdError.NO_SPACE.text());
        create("full", 0);
        put(full, 1_500);
    }

    @Test
    void namesThatNoHostCanHaveAreRefusedAndTheFirstOneStays() throws IOException {
        for (String name : new String[] {"", "A", "a.b", "-a", "a-", "1a", "a".repeat(64), "a\n"}) {
            assertThatThrownBy(() -> create(name, 0)).as(name).hasMessage(EtcdError.BAD_KEYSPACE_NAME.text());
        }
        assertThat(create("a".repeat(63), 0)).isPositive();
        assertThatThrownBy(() -> delete("default")).hasMessage(EtcdError.KEYSPACE_STAYS.text());
        assertThatThrownBy(() -> delete("unknown")).hasMessage(EtcdError.NO_KEYSPACE.text());
    }
}
