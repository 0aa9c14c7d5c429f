package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;
import dev.ashlar.store.legacy.Formats1To3;

import static org.assertj.core.api.Assertions.assertThat;

class SeedResetTest {
    private static final long SAVED_MS = 1_800_000_000_000L;
    private static final long REVISION = 5_000_000_000_000L;
    /** More than one step of the reset. */
    private static final int KEYS = 2_500;

    private final RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 8 << 20));
    private KvStateMachine state;

    @TempDir
    private Path directory;

    @BeforeEach
    void openWithKeyTable() throws IOException {
        open();
        apply(KeyspaceSubmission.encode(KeyspaceCommand.newBuilder()
                .setStampMs(SAVED_MS)
                .setMigration(Migration.newBuilder().setShared(true))
                .build()));
    }

    @AfterEach
    void close() throws IOException {
        state.close();
        resources.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {86_400_000, 100, 0, -100, -86_400_000})
    void everyKeyKeepsItsValueItsEtagAndItsRemainingTtlWhereverTheClockGoes(long laterMs) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            put("key-" + i, "value-" + i, 10_000 + i);
        }

        reset(SAVED_MS + laterMs, Optional.empty());

        try (KvView view = state.reader().view()) {
            assertThat(view.timeMs()).isEqualTo(SAVED_MS + laterMs);
            for (int i = 0; i < KEYS; i++) {
                Item item = view.get("key-" + i).orElseThrow();
                assertThat(item.value()).asString().isEqualTo("value-" + i);
                assertThat(item.revision()).isEqualTo(i + 1);
                assertThat(item.expiresAtMs() - view.timeMs()).isEqualTo(10_000 + i);
            }
        }
        assertThat(state.reader().dueExpiries(SAVED_MS + laterMs + 9_999, KEYS)).isEmpty();
        assertThat(state.reader().dueExpiries(SAVED_MS + laterMs + 20_000, 2 * KEYS))
                .hasSize(KEYS);
    }

    @ParameterizedTest
    @ValueSource(longs = {86_400_000, 100, 0, -100, -86_400_000})
    void theKeysOfAKeyspaceKeepTheirRemainingTtlsToo(long laterMs) throws IOException {
        apply(KeyspaceSubmission.encode(KeyspaceCommand.newBuilder()
                .setCreation(KeyspaceCreation.newBuilder().setName("team"))
                .build()));
        for (int i = 0; i < KEYS; i++) {
            KvCommand put = new KvCommand.Put("key-" + i, new byte[1], "text/plain", Precondition.NONE, 10_000 + i);
            apply(KvCommandCodec.encode(
                    KvEnvelope.of(put, SAVED_MS, Optional.empty()).in(new KeyspaceRef(1, false))));
        }

        reset(SAVED_MS + laterMs, Optional.empty());

        List<KeyExpiry> index =
                state.reader().readKeyspace(1, keyspace -> keyspace.expiringKeys(0, Long.MAX_VALUE, 2 * KEYS));
        assertThat(index).hasSize(KEYS);
        for (int i = 0; i < KEYS; i++) {
            byte[] name = ("key-" + i).getBytes(StandardCharsets.UTF_8);
            StoredKey key = state.reader().readKeyspace(1, keyspace -> TableSource.ofKeyspace(keyspace.rows(), 1)
                    .get(name)
                    .orElseThrow());
            assertThat(index.get(i).getKey().toByteArray()).isEqualTo(name);
            assertThat(index.get(i).getExpiresAtMs())
                    .isEqualTo(SAVED_MS + laterMs + 10_000 + i)
                    .isEqualTo(key.meta().expiresAtMs());
        }
        assertThat(state.reader().keyTable().dataFormat()).isEqualTo(5);
    }

    @Test
    void oldVersionsLocksAndTheHistoryAreGoneAndEverythingIsClosed() throws IOException {
        put("key", "value", 0);
        long bytesOfOneVersion = state.reader().readKeyspace(Keyspaces.DEFAULT, Keyspace::bytes);
        for (int i = 0; i < KEYS; i++) {
            put("key", "value", 0);
        }
        apply(new KvCommand.Lock("lock", "owner", 60_000));

        reset(SAVED_MS, Optional.empty());

        assertThat(state.reader().readKeyspace(Keyspaces.DEFAULT, Keyspace::bytes))
                .isBetween(bytesOfOneVersion, 2 * bytesOfOneVersion - 1);
        assertThat(state.reader().lockHolder("lock", SAVED_MS)).isEmpty();
        assertThat(state.reader().historyFirst()).isZero();
        assertThat(state.reader().revision()).isEqualTo(REVISION);
        assertThat(state.reader().keyTable().isClosed()).isTrue();
        assertThat(state.reader().readKeyspace(Keyspaces.DEFAULT, Keyspace::isBeingRestored))
                .isTrue();
    }

    @Test
    void theJobsMarkReplacesTheSavedOneAtANewRevision() throws IOException {
        put(ShardManifest.RESTORE_MARK, "done old.backup", 0);

        reset(SAVED_MS, Optional.of("begun new.backup"));

        try (KvView view = state.reader().view()) {
            Item mark = view.get(ShardManifest.RESTORE_MARK).orElseThrow();
            assertThat(mark.value()).asString().isEqualTo("begun new.backup");
            assertThat(mark.revision()).isGreaterThan(REVISION);
        }
    }

    @Test
    void aKeyspaceOpensAtTheClocksRevisionEvenIfTheShardsClockHasNotAdvanced() throws IOException {
        reset(SAVED_MS, Optional.of("begun new.backup"));

        Restoration.Builder end = Restoration.newBuilder().setBackup("id");
        end.addRowsBuilder().setRevision(1);
        apply(KeyspaceSubmission.encode(KeyspaceCommand.newBuilder()
                .setKeyspace(Keyspaces.DEFAULT)
                .setStampMs(SAVED_MS)
                .setRestoration(end)
                .build()));

        assertThat(state.reader().readKeyspace(Keyspaces.DEFAULT, Keyspace::isBeingRestored))
                .isFalse();
        assertThat(state.reader().readKeyspace(Keyspaces.DEFAULT, Keyspace::revision))
                .isEqualTo(BackupReader.revisionAfter(0, SAVED_MS));
    }

    private void reset(long nowMs, Optional<String> mark) throws IOException {
        new SeedReset(state, true).run("id", nowMs, REVISION, mark);
        state.close();
        open();
    }

    private void open() throws IOException {
        state = KvStateMachine.open(resources, new RowCache(), new Formats1To3(), directory.resolve("state"));
    }

    private void put(String key, String value, long ttlMs) throws IOException {
        apply(new KvCommand.Put(key, value.getBytes(StandardCharsets.UTF_8), "text/plain", Precondition.NONE, ttlMs));
    }

    private void apply(KvCommand command) throws IOException {
        apply(KvCommandCodec.encode(KvEnvelope.of(command, SAVED_MS, Optional.empty())));
    }

    private void apply(byte[] command) throws IOException {
        state.apply(new LogEntry(state.appliedIndex() + 1, List.of(command), List.of()));
        state.endOfTurn();
    }
}
