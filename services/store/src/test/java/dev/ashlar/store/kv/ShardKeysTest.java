package dev.ashlar.store.kv;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.CopyPosition;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedLease;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.backup.ShardExport;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Keys that a restore has closed. */
class ShardKeysTest {
    private static final long SOURCE_REVISION = 304;
    private static final KvCommand CLOSE = new KvCommand.Closing(true);
    private static final KvCommand OPEN = new KvCommand.Closing(false);
    private static final ScanRequest ALL = new ScanRequest("", "", "", 9, false, false, Optional.empty());
    private static final KvCommand.Txn READ = new KvCommand.Txn(List.of(), List.of(new TxnOp.Get("a")), List.of());

    @AutoClose
    private final KvFixture kv = new KvFixture();

    ShardKeysTest() throws IOException {}

    @Test
    void onlyTheRestoreWritesAndNobodyListsUntilTheKeysAreOpenedAlsoAfterARestart() throws IOException {
        kv.one(CLOSE);
        kv.one(KvFixture.put("a", "saved", Precondition.RESTORED, 0));
        kv.reopen();

        KvCommand.DeleteRange everything = new KvCommand.DeleteRange("", "", 0);
        assertThat(kv.apply(
                        KvFixture.put("b", "default", Precondition.ABSENT, 0),
                        KvFixture.put("a", "other"),
                        KvFixture.delete("a"),
                        READ,
                        everything))
                .extracting(result -> ((KvResult.Rejected) result).code())
                .containsOnly(ErrorCode.RESTORING);
        assertRefused(() -> kv.shard.reader().scan(ALL, 1 << 20));
        assertRefused(() -> kv.shard.reader().read(READ));
        assertRefused(() -> kv.shard.reader().rangeKeys(everything));
        assertThat(kv.shard.reader().keyTable().isClosed()).isTrue();

        kv.one(OPEN);

        assertThat(kv.shard.reader().scan(ALL, 1 << 20).items())
                .extracting(Item::key)
                .containsExactly("a");
        assertThat(kv.value("a")).isEqualTo("saved");
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED_TABLE", "OWN_TABLE"})
    void theKeysDoNotOpenWhileDefaultIsBeingRestored(KvFixture.Rules rules) throws IOException {
        try (KvFixture shard = new KvFixture(rules)) {
            shard.etcd(restoration());
            shard.one(CLOSE);

            assertThat(shard.one(OPEN)).isInstanceOfSatisfying(KvResult.Rejected.class, refused -> {
                assertThat(refused.code()).isEqualTo(ErrorCode.CONFLICT);
                assertThat(refused.detail()).contains("--resume");
            });
            assertThat(shard.shard.reader().keyTable().isClosed()).isTrue();

            shard.etcd(restoration(SavedRow.newBuilder().setRevision(2)));
            shard.one(OPEN);

            assertThat(shard.shard.reader().keyTable().isClosed()).isFalse();
        }
    }

    @Test
    void aLeasedKeyHasItsLeaseAfterTheSecondRestoreOfItsBackup() throws IOException {
        restoreLeasedKey();
        kv.one(KvFixture.delete("leader"));

        restoreLeasedKey();

        assertThat(kv.value("leader")).isEqualTo("n1");
        assertThat(kv.shard.reader().get("leader").orElseThrow().expiresAtMs()).isEqualTo(kv.nowMs + 9_000);
    }

    private void restoreLeasedKey() throws IOException {
        KeyValue.Builder key = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("leader"))
                .setValue(ByteString.copyFromUtf8("n1"))
                .setCreateRevision(2)
                .setModRevision(2)
                .setVersion(1)
                .setLease(7);
        kv.etcd(restoration());
        kv.one(CLOSE);
        kv.one(KvFixture.put("leader", "n1", Precondition.RESTORED, 0));
        kv.etcd(restoration(
                SavedRow.newBuilder().setKey(SavedKey.newBuilder().setKv(key)),
                SavedRow.newBuilder().setLease(SavedLease.newBuilder().setId(7).setTtlS(9)),
                SavedRow.newBuilder().setRevision(2)));
        kv.one(OPEN);
    }

    private static KeyspaceCommand.Builder restoration(SavedRow.Builder... rows) {
        Restoration.Builder part = Restoration.newBuilder().setBackup("one").setEndsLeases(rows.length == 0);
        for (SavedRow.Builder row : rows) {
            part.addRows(row);
        }
        return KeyspaceCommand.newBuilder().setRestoration(part);
    }

    @Test
    void theRestoreOverwritesNothing() throws IOException {
        kv.one(KvFixture.put("a", "early"));
        kv.one(CLOSE);

        assertThat(kv.one(KvFixture.put("a", "saved", Precondition.RESTORED, 0)))
                .isEqualTo(new KvResult.PreconditionFailed(1, true));
    }

    @Test
    void aRefusedWriteSucceedsLaterWithTheSameIdempotencyKey() throws IOException {
        kv.one(CLOSE);
        assertThat(kv.idempotent("id", KvFixture.put("a", "1"))).isInstanceOf(KvResult.Rejected.class);

        kv.one(OPEN);

        assertThat(kv.idempotent("id", KvFixture.put("a", "1"))).isEqualTo(new KvResult.Written(1, true));
    }

    @Test
    void theCopyOfAnEtcdClosesTheKeysUntilItsCutoverAndGivesThemNewETags() throws IOException {
        copy(Keyspaces.DEFAULT, CopyStep.Kind.BEGIN);
        copy(Keyspaces.DEFAULT, CopyStep.Kind.WRITE, "a", "b");
        kv.reopen();

        assertThat(kv.apply(KvFixture.put("c", "early"), KvFixture.put("c", "saved", Precondition.RESTORED, 0), OPEN))
                .extracting(result -> ((KvResult.Rejected) result).code())
                .containsExactly(ErrorCode.RESTORING, ErrorCode.RESTORING, ErrorCode.CONFLICT);
        assertRefused(() -> kv.shard.reader().scan(ALL, 1 << 20));
        assertThatThrownBy(this::backUp).hasMessageContaining("ashlar migrate");

        copy(Keyspaces.DEFAULT, CopyStep.Kind.CUTOVER);

        assertThat(kv.shard.reader().scan(ALL, 1 << 20).items())
                .extracting(Item::revision)
                .containsExactly(1L, 2L);
        assertThat(kv.value("b")).isEqualTo("b".repeat(2_000));
        assertThat(kv.one(KvFixture.put("a", "next"))).isEqualTo(new KvResult.Written(3, false));
        assertThat(kv.etcdRevision()).isEqualTo(SOURCE_REVISION + 1);
    }

    @Test
    void aDiscardedCopyOpensTheKeys() throws IOException {
        copy(Keyspaces.DEFAULT, CopyStep.Kind.BEGIN);
        copy(Keyspaces.DEFAULT, CopyStep.Kind.WRITE, "a");

        copy(Keyspaces.DEFAULT, CopyStep.Kind.DISCARD);
        assertThat(kv.shard.reader().keyTable().isClosed()).isTrue();
        copy(Keyspaces.DEFAULT, CopyStep.Kind.DISCARD);

        assertThat(kv.shard.reader().scan(ALL, 1 << 20).items()).isEmpty();
        assertThat(kv.one(KvFixture.put("a", "mine"))).isEqualTo(new KvResult.Written(3, true));
    }

    @Test
    void theCopyIntoANamedKeyspaceStopsNeitherOtherKeysNorBackups() throws IOException {
        kv.etcd(KeyspaceCommand.newBuilder()
                .setCreation(KeyspaceCreation.newBuilder().setName("team-a")));
        copy(1, CopyStep.Kind.BEGIN);
        copy(1, CopyStep.Kind.WRITE, "copied");

        kv.one(KvFixture.put("mine", "1"));

        assertThat(backUp()).contains("mine").doesNotContain("team-a", "copied");
        copy(1, CopyStep.Kind.CUTOVER);
        assertThat(backUp()).contains("mine", "team-a", "copied");
    }

    private void copy(int keyspace, CopyStep.Kind kind, String... keys) throws IOException {
        CopyStep.Builder step = CopyStep.newBuilder()
                .setKind(kind)
                .setPosition(CopyPosition.newBuilder().setRevision(SOURCE_REVISION));
        for (String key : keys) {
            step.addKeys(KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(key.repeat(2_000)))
                    .setCreateRevision(7)
                    .setModRevision(7)
                    .setVersion(1));
        }
        kv.etcd(KeyspaceCommand.newBuilder()
                .setKeyspace(keyspace)
                .setRestoration(Restoration.newBuilder().setCopy(step)));
    }

    /** The bytes of the shard's section, as text. */
    private String backUp() throws IOException {
        ByteArrayOutputStream section = new ByteArrayOutputStream();
        try (KvView view = kv.shard.reader().view()) {
            ShardExport.write(view, 0, new ShardExport.Form(false, false, ExcludedKeyspaces.NONE), section);
        }
        return section.toString(StandardCharsets.ISO_8859_1);
    }

    private static void assertRefused(ThrowingCallable read) {
        assertThatThrownBy(read).isInstanceOfSatisfying(ApiException.class, refused -> assertThat(refused.code())
                .isEqualTo(ErrorCode.RESTORING));
    }
}
