package dev.ashlar.store.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.legacy.Formats1To3;

import static org.assertj.core.api.Assertions.assertThat;

/** The time of a backup is the shard's, not that of the machine that writes it. */
class ShardExportTest {
    /** Long past by any clock of today. */
    private static final long SHARD_TIME_MS = 1_500_000_000_000L;

    @TempDir
    private Path directory;

    @Test
    void aKeyThatEveryReaderSeesIsInTheBackupHoweverLateItIsHere() throws IOException {
        try (RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 8 << 20));
                KvStateMachine shard =
                        KvStateMachine.open(resources, new RowCache(), new Formats1To3(), directory.resolve("state"))) {
            apply(shard, 1, SHARD_TIME_MS, put("expired", 1_000));
            apply(shard, 2, SHARD_TIME_MS, put("session", 60_000));
            apply(shard, 3, SHARD_TIME_MS + 1_000, put("plain", 0));
            assertThat(shard.reader().get("session")).isPresent();
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            BackupWriter backup = new BackupWriter(file, new BackupHeader("cluster", 1, "test", 1));
            try (KvView view = shard.reader().view()) {
                backup.shard(out ->
                        ShardExport.write(view, 0, new ShardExport.Form(false, false, ExcludedKeyspaces.NONE), out));
            }
            backup.finish();
            List<BackupItem> items = new BackupReader(new ByteArrayInputStream(file.toByteArray())).next();
            assertThat(items).extracting(BackupItem::key).containsExactly("plain", "session");
            assertThat(items).extracting(BackupItem::ttlMs).containsExactly(0L, 59_000L);
        }
    }

    @Test
    void theRowOfAKeyspaceHasWhatIsLeftOfItsTtlInAnItemOfItsOwnKind() throws IOException {
        try (OfflineStates states = new OfflineStates();
                KvStateMachine shard = states.open(directory.resolve("state"))) {
            KeyspaceRef team = new KeyspaceRef(1, false);
            List<byte[]> commands = List.of(
                    KeyspaceSubmission.encode(KeyspaceCommand.newBuilder()
                            .setMigration(Migration.newBuilder().setShared(true))
                            .build()),
                    KeyspaceSubmission.encode(KeyspaceCommand.newBuilder()
                            .setCreation(KeyspaceCreation.newBuilder().setName("team"))
                            .build()),
                    encode(team, SHARD_TIME_MS, put("expired", 1_000)),
                    encode(team, SHARD_TIME_MS, put("session", 60_000)),
                    encode(team, SHARD_TIME_MS + 1_000, put("plain", 0)));
            shard.apply(new LogEntry(1, commands, List.of()));
            shard.endOfTurn();

            ByteArrayOutputStream file = new ByteArrayOutputStream();
            BackupWriter backup = new BackupWriter(file, new BackupHeader("cluster", 1, "test", 1));
            try (KvView view = shard.reader().view()) {
                backup.shard(out -> ShardExport.writeKeyspace(view, 1, out));
            }
            backup.finish();

            List<String> keys = new ArrayList<>();
            for (BackupItem item : new BackupReader(new ByteArrayInputStream(file.toByteArray())).next()) {
                EtcdRow row = new EtcdRow(item.value());
                if (!item.beginsKeyspace() && row.isKey()) {
                    keys.add(row.name().orElseThrow() + " " + item.ttlMs());
                }
            }
            assertThat(keys).containsExactly("plain 0", "session 59000");
            assertThat(OfflineStates.manifest(shard, 0).dataFormat()).isEqualTo(5);
        }
    }

    private static byte[] encode(KeyspaceRef keyspace, long nowMs, KvCommand command) {
        return KvCommandCodec.encode(
                KvEnvelope.of(command, nowMs, Optional.empty()).in(keyspace));
    }

    private static KvCommand put(String key, long ttlMs) {
        return new KvCommand.Put(key, new byte[1], "text/plain", Precondition.NONE, ttlMs);
    }

    private static void apply(KvStateMachine shard, long index, long nowMs, KvCommand command) throws IOException {
        KvSubmission submission = KvSubmission.of(command, nowMs, Optional.empty(), new KvCallback() {
            @Override
            public void applied(KvResult result) {}

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError("failed: " + failure);
            }
        });
        shard.apply(new LogEntry(index, List.of(submission.bytes()), List.of(submission)));
        shard.endOfTurn();
    }
}
