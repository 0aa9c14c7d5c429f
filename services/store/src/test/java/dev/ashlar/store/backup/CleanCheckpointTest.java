package dev.ashlar.store.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.SeedReset;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Every planted secret contains {@code SECRET}, as part of a key's name or of a value. */
@Tag("slow")
class CleanCheckpointTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final KeyspaceRef TEAM = new KeyspaceRef(1, true);
    private static final KeyspaceRef FORMER = new KeyspaceRef(2, true);
    private static final Pattern SECRET =
            Pattern.compile("SECRET-(teamname|team|deleted|name|replaced|response|owner|former|revoked|)");
    private static final BackupHeader HEADER = new BackupHeader("cluster", NOW_MS, "test", 1);

    private final OfflineStates states = new OfflineStates();
    private KvStateMachine state;

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws IOException {
        state.close();
        states.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noFileHasASecretAndTheReplicaIsUnchanged(boolean hasOneShard) throws Exception {
        plant(hasOneShard);
        StateChecksum before = state.checksum();

        try (SnapshotFiles files = state.snapshot()) {
            assertThat(secretsIn(files))
                    .contains(
                            "SECRET-deleted",
                            "SECRET-name",
                            "SECRET-replaced",
                            "SECRET-response",
                            "SECRET-owner",
                            "SECRET-team",
                            "SECRET-teamname",
                            "SECRET-former",
                            "SECRET-revoked");
            CleanCheckpoint.clean(files, 0, CleanCheckpoint.TIME_MAX, () -> {});
            assertThat(secretsIn(files)).isEmpty();
        }

        assertThat(state.checksum()).isEqualTo(before);
    }

    @Test
    void theConversionEqualsALogicalBackup() throws Exception {
        plant(true);
        Path checkpoint = directory.resolve("checkpoint");
        try (SnapshotFiles files = state.snapshot();
                OutputStream out = Files.newOutputStream(checkpoint)) {
            ShardManifest manifest = CleanCheckpoint.clean(files, 0, CleanCheckpoint.TIME_MAX, () -> {});
            assertThat(manifest.keyspaces()).containsEntry("team", 1L).doesNotContainKey("former");
            CheckpointFile.writeHeader(out, HEADER);
            SnapshotStream.write(files, out);
            manifest.writeTo(out);
            CheckpointFile.writeEnd(out, HEADER);
        }

        // The scrub has finished the revocation in its copy.
        apply(KeyspaceCommand.newBuilder().setKeyspace(TEAM.number()).setCleaning(Cleaning.getDefaultInstance()));
        Path converted = directory.resolve("converted");
        CheckpointConversion.run(checkpoint, converted, 0, ExcludedKeyspaces.NONE, Progress.silent(), _ -> {});

        assertThat(converted).hasBinaryContent(logicalBackup());
    }

    @Test
    void theCheckpointOfARecoveryHasNoSecret() throws Exception {
        plant(true);
        Path file = directory.resolve("recovered");
        Path unpacked = Files.createDirectory(directory.resolve("unpacked"));

        var unused = BackupOutput.write(
                file,
                HEADER,
                new BackupOutput.Form(ExcludedKeyspaces.NONE, true),
                _ -> {},
                backup -> backup.shard(state, 0, _ -> {}));

        try (InputStream in = Files.newInputStream(file)) {
            assertThat(CheckpointFile.readShards(
                            in, CheckpointFile.readHeader(in), (_, shard) -> SnapshotStream.read(shard, unpacked, 0)))
                    .hasSize(1);
        }
        try (KvStateMachine recovered = states.open(unpacked);
                SnapshotFiles files = recovered.snapshot()) {
            assertThat(secretsIn(files)).isEmpty();
        }
    }

    @Test
    void aLogicalBackupHasNoSecret() throws Exception {
        plant(true);

        assertThat(text(logicalBackup())).contains("team stays").doesNotContain("SECRET");
    }

    @Test
    void aSnapshotOfEtcdsApiHasNoSecret() throws Exception {
        plant(true);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        try (KvView view = state.reader().view()) {
            ShardExport.writeKeyspace(view, Keyspaces.DEFAULT, out);
            ShardExport.writeKeyspace(view, TEAM.number(), out);
        }

        assertThat(text(out.toByteArray())).contains("team stays").doesNotContain("SECRET");
    }

    @Test
    void aSnapshotOfDefaultHasEachValueOnceAndReadsAsAKeyAndItsRow() throws Exception {
        plant(true);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter snapshot = new BackupWriter(out, HEADER);

        try (KvView view = state.reader().view()) {
            snapshot.shard(section -> ShardExport.writeKeyspace(view, Keyspaces.DEFAULT, section));
        }
        snapshot.finishAsSnapshot();

        Contents contents = Contents.verify(new ByteArrayInputStream(out.toByteArray()), Progress.silent());
        assertThat(text(out.toByteArray())).containsOnlyOnce("stays");
        assertThat(contents.keys()).isEqualTo(1);
        assertThat(contents.sharesKeys()).isTrue();
        assertThat(contents.lacksRowsOfSharedKeys()).isFalse();
    }

    @Test
    void aSeedHasTheKeysThatStay() throws Exception {
        plant(true);
        try (SnapshotFiles files = state.snapshot()) {
            ShardManifest manifest = CleanCheckpoint.clean(files, 0, CleanCheckpoint.TIME_MAX, () -> {});
            try (KvStateMachine seed = states.open(files.directory())) {
                assertThat(OfflineStates.manifest(seed, 0)).isEqualTo(manifest);

                new SeedReset(seed, true).run("id", NOW_MS, 1_000_000, Optional.empty());

                try (KvView view = seed.reader().view()) {
                    assertThat(view.get("replaced").orElseThrow().value())
                            .asString()
                            .isEqualTo("stays");
                    assertThat(view.countKeys()).isEqualTo(1);
                    assertThat(view.countKeys(TEAM.number())).isEqualTo(1);
                }
            }
        }
    }

    @Test
    void aScrubWithoutTimeOrSpaceIsRefused() throws Exception {
        plant(true);
        try (SnapshotFiles slow = state.snapshot();
                SnapshotFiles large = state.snapshot()) {
            assertThatThrownBy(() -> CleanCheckpoint.clean(slow, 0, Duration.ZERO, () -> {}))
                    .isInstanceOfSatisfying(
                            ApiException.class, late -> assertThat(late.code()).isEqualTo(ErrorCode.CONFLICT))
                    .hasMessageContaining("make a logical backup");
            ApiException full = new ApiException(ErrorCode.DISK_FULL, "full");
            assertThatThrownBy(() -> CleanCheckpoint.clean(large, 0, CleanCheckpoint.TIME_MAX, () -> {
                        throw full;
                    }))
                    .isSameAs(full);
        }
    }

    @Test
    void theReplicaLearnsOfDamageThatTheScrubMeets() throws Exception {
        plant(true);
        try (SnapshotFiles files = state.snapshot()) {
            String table = files.names().stream()
                    .filter(name -> name.endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
            try (RandomAccessFile file =
                    new RandomAccessFile(files.directory().resolve(table).toFile(), "rw")) {
                file.seek(file.length() / 3);
                file.writeLong(0x0123456789abcdefL);
            }

            assertThatThrownBy(() -> CleanCheckpoint.clean(files, 0, CleanCheckpoint.TIME_MAX, () -> {}))
                    .isInstanceOf(StateDamagedException.class);
        }
        assertThat(state.fileDamage()).isNotEmpty();
    }

    private byte[] logicalBackup() throws IOException {
        Path file = directory.resolve("logical");
        var unused = BackupOutput.write(
                file,
                HEADER,
                new BackupOutput.Form(ExcludedKeyspaces.NONE, false),
                _ -> {},
                backup -> backup.shard(state, 0, _ -> {}));
        return Files.readAllBytes(file);
    }

    private void plant(boolean hasOneShard) throws IOException {
        state = states.open(directory.resolve("state"));
        apply(KeyspaceCommand.newBuilder().setMigration(Migration.newBuilder().setShared(hasOneShard)));
        for (String name : List.of("team", "former")) {
            apply(KeyspaceCommand.newBuilder()
                    .setCreation(KeyspaceCreation.newBuilder().setName(name)));
        }
        KeyspaceRef table = KeyspaceRef.KEY_TABLE;
        // Its expiry is the last row of a table file, so RocksDB's manifest names it.
        apply(table, put("SECRET-name", "SECRET-deleted", 60_000));
        apply(table, put("replaced", "SECRET-replaced" + " ".repeat(2_000), 0));
        apply(table, put("read", "SECRET-response", 0));
        apply(TEAM, put("replaced", "SECRET-team", 0));
        apply(TEAM, put("SECRET-teamname", "", 0));
        for (int i = 0; i < 2_500; i++) {
            apply(FORMER, put("key-" + i, "SECRET-former", 0));
        }
        state.snapshot().close();

        KvCommand txn =
                new KvCommand.Txn(List.of(), List.of(new TxnOp.Get("read"), new TxnOp.Delete("read")), List.of());
        apply(KvCommandCodec.encode(KvEnvelope.of(txn, NOW_MS, Optional.of("retry"))));
        apply(table, new KvCommand.Lock("lock", "SECRET-owner", 60_000));
        apply(table, new KvCommand.Delete("SECRET-name", Precondition.NONE));
        apply(table, put("replaced", "stays", 0));
        apply(TEAM, put("replaced", "team stays", 0));
        apply(TEAM, new KvCommand.Delete("SECRET-teamname", Precondition.NONE));
        apply(KeyspaceCommand.newBuilder()
                .setDeletion(KeyspaceDeletion.newBuilder().setName("former")));
        beginRevocation();
    }

    /** Leaves a lease whose keys are too large for one log entry half revoked. */
    private void beginRevocation() throws IOException {
        KeyspaceCommand.Builder team = KeyspaceCommand.newBuilder().setKeyspace(TEAM.number());
        apply(team.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
        for (int i = 0; i < 9; i++) {
            apply(team.setPut(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(i + "k".repeat(512 << 10)))
                    .setValue(ByteString.copyFromUtf8("SECRET-revoked"))
                    .setLease(7)));
        }
        apply(team.setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)));
        assertThat(state.reader().readKeyspace(TEAM.number(), Keyspace::isRevoking))
                .isTrue();
    }

    /** Searches the bytes of all files, and the decompressed rows and tombstones of the table files. */
    private static Set<String> secretsIn(SnapshotFiles files) throws Exception {
        StringBuilder all = new StringBuilder();
        for (String name : files.names()) {
            Path file = files.directory().resolve(name);
            all.append(text(Files.readAllBytes(file)));
            if (name.endsWith(".sst")) {
                try (Options options = new Options();
                        ReadOptions read = new ReadOptions();
                        SstFileReader table = new SstFileReader(options)) {
                    table.open(file.toString());
                    long rows = 0;
                    try (SstFileReaderIterator row = table.newIterator(read)) {
                        for (row.seekToFirst(); row.isValid(); row.next(), rows++) {
                            all.append(text(row.key())).append(' ').append(text(row.value()));
                        }
                    }
                    // The iterator skips tombstones and the rows that they hide.
                    all.append(rows == table.getTableProperties().getNumEntries() ? "" : " SECRET-hidden ");
                }
            }
        }
        return SECRET.matcher(all).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static KvCommand put(String key, String value, long ttlMs) {
        return new KvCommand.Put(key, value.getBytes(StandardCharsets.UTF_8), "text/plain", Precondition.NONE, ttlMs);
    }

    private void apply(KeyspaceRef keyspace, KvCommand command) throws IOException {
        apply(KvCommandCodec.encode(
                KvEnvelope.of(command, NOW_MS, Optional.empty()).in(keyspace)));
    }

    private void apply(KeyspaceCommand.Builder command) throws IOException {
        apply(KeyspaceSubmission.encode(command.setStampMs(NOW_MS).build()));
    }

    private void apply(byte[] command) throws IOException {
        state.apply(new LogEntry(state.appliedIndex() + 1, List.of(command), List.of()));
        state.endOfTurn();
    }
}
