package dev.ashlar.store.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.log.LogOptions;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.raft.wire.Models;
import dev.ashlar.raft.wire.Operation;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.legacy.Formats1To3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Which replicas on the disks that are left count, and which of them is taken. Entry {@code n} puts the key
 * {@code key-n}.
 */
class RecoveryTest {
    private static final int SHARD = 0;
    private static final List<Member> VOTERS =
            List.of(new Member("store-0.00", 1), new Member("store-1.01", 2), new Member("store-2.02", 3));

    @TempDir
    private Path directory;

    private final List<String> progress = new ArrayList<>();

    /**
     * Regression: a replica that had received nothing yet passed for the shard, and the recovered backup held none of
     * its keys.
     */
    @Test
    void aReplicaThatHasReceivedNothingIsNoCopyOfTheShard() throws IOException {
        Path disk = disk("new", 9, 0, log -> {});
        assertMissing(disk);
    }

    /**
     * Regression: a replica that had received nothing yet passed for the shard, and the recovered backup held none of
     * its keys.
     */
    @Test
    void norIsOneWhoseSnapshotWasAnnouncedAndNeverArrived() throws IOException {
        Path disk = disk("new", 9, 0, log -> log.writeSnapshot(SHARD, mark(500), false));
        assertMissing(disk);
        Path older = disk("older", 1, 0, log -> append(log, 1, 4, 1));
        assertThat(recovered(disk, older)).isEqualTo(keys(4));
    }

    @Test
    void aShardWithoutKeysHasTheEntryThatBeganItsTerm() throws IOException {
        Path disk = disk("empty", 1, 0, log -> append(log, 1, 1, new Operation.NewTerm()));
        assertThat(recovered(disk)).isEmpty();
    }

    /**
     * Regression: a replica with a new snapshot lost against an older one with a longer log, and with it committed
     * writes.
     */
    @Test
    void aStateThatHasJustArrivedGoesBeyondItsLog() throws IOException {
        Path learner = disk("learner", 9, 8, log -> {
            log.writeSnapshot(SHARD, mark(3), false);
            log.release(SHARD, 3);
        });
        Path stale = disk("stale", 1, 2, log -> append(log, 1, 6, 2));
        assertThat(recovered(learner, stale)).isEqualTo(keys(8));
        assertThat(recovered(stale, learner)).isEqualTo(keys(8));
        assertThat(progress).anyMatch(line -> line.contains("a learner"));
    }

    @Test
    void excludingAKeyspaceThatDoesNotExistLeavesTheBackupComplete() throws IOException {
        Path disk = disk("voter", 1, 0, log -> append(log, 1, 4, 1));
        Path output = directory.resolve("typo.backup");

        new Recovery(
                        new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE),
                        "test",
                        new BackupOutput.Form(ExcludedKeyspaces.parse("typo"), false),
                        progress::add)
                .run(List.of(disk), output);

        assertThat(StoredBackup.in(directory)).singleElement().matches(backup -> !backup.isPartial());
        assertThat(progress).anyMatch(line -> line.contains("no keyspace typo"));
    }

    @Test
    void aLogBeyondThatStateIsTaken() throws IOException {
        Path learner = disk("learner", 9, 4, log -> log.writeSnapshot(SHARD, mark(3), false));
        Path voter = disk("voter", 1, 2, log -> append(log, 1, 6, 1));
        assertThat(recovered(learner, voter)).isEqualTo(keys(6));
        assertThat(progress).noneMatch(line -> line.contains("a learner"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostStateThatWentFurthestIsNotPassedOverForAnOlderCopy(boolean damaged) throws IOException {
        Path disk = disk("lost", 2, 8, log -> {
            log.writeSnapshot(SHARD, mark(8), false);
            log.release(SHARD, 8);
        });
        Path state = disk.resolve("shards/0-2");
        if (damaged) {
            Files.writeString(state.resolve("CURRENT"), "MANIFEST-999999\n");
        } else {
            Files.move(state, directory.resolve("elsewhere"));
        }
        Path older = disk("older", 1, 0, log -> append(log, 1, 4, 1));
        Path output = directory.resolve("refused.backup");
        assertThatThrownBy(() -> recover(output, disk, older)).isInstanceOf(IOException.class);
        assertThat(output).doesNotExist();
        assertThat(recovered(older)).isEqualTo(keys(4));
    }

    private void assertMissing(Path disk) {
        Path output = directory.resolve("refused.backup");
        assertThatThrownBy(() -> recover(output, disk))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("shards [0] of 1 are on none of these disks");
        assertThat(output).doesNotExist();
    }

    private List<String> recovered(Path... disks) throws IOException {
        Path output = Files.createTempDirectory(directory, "out").resolve("saved.backup");
        progress.clear();
        recover(output, disks);
        List<String> keys = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(output))) {
            BackupReader reader = new BackupReader(in);
            for (List<BackupItem> items = reader.next(); !items.isEmpty(); items = reader.next()) {
                items.forEach(item -> keys.add(item.key()));
            }
        }
        return keys;
    }

    private void recover(Path output, Path... disks) throws IOException {
        ObjectMapper json = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        new Recovery(json, "test", new BackupOutput.Form(ExcludedKeyspaces.NONE, false), progress::add)
                .run(List.of(disks), output);
    }

    private static List<String> keys(long last) {
        return LongStream.rangeClosed(1, last).mapToObj(index -> "key-" + index).toList();
    }

    // ---- disks as a store leaves them

    private interface Content {
        void write(SharedLog log) throws IOException;
    }

    /**
     * One with a replica of the shard whose state contains the entries up to an index. Replicas from 4 on are learners.
     */
    private Path disk(String name, long replica, long applied, Content content) throws IOException {
        Path disk = directory.resolve(name);
        DataDirectory.open(disk).close();
        Files.writeString(disk.resolve("map.json"), "{\"cluster_id\":\"c\",\"shards\":1,\"epoch\":1}");
        try (RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 8 << 20));
                KvStateMachine state = KvStateMachine.open(
                        resources,
                        new RowCache(),
                        new Formats1To3(),
                        disk.resolve("shards").resolve(SHARD + "-" + replica))) {
            for (long index = 1; index <= applied; index++) {
                state.apply(new LogEntry(index, List.of(put(index)), List.of()));
            }
            state.endOfTurn();
        }
        try (SharedLog log = SharedLog.open(disk.resolve("wal"), new LogOptions(64 << 10, 1 << 20, 0))) {
            log.writeGroup(SHARD, new Member(name + ".00", replica), replica <= VOTERS.size(), VOTERS, List.of());
            content.write(log);
            log.seal().run();
        }
        return disk;
    }

    private static SnapshotMark mark(long index) {
        return new SnapshotMark(index, 1, 0, VOTERS, List.of());
    }

    private static void append(SharedLog log, long from, long to, int term) throws IOException {
        for (long index = from; index <= to; index++) {
            append(log, index, term, new Operation.Batch(List.of(put(index)), List.of()));
        }
    }

    private static void append(SharedLog log, long index, int term, Operation operation) throws IOException {
        Entry entry = (Entry) new Models()
                .createLogEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setOperation(operation)
                .build();
        log.append(SHARD, index, term, entry.type(), entry.payload());
    }

    private static byte[] put(long index) {
        KvCommand command = new KvCommand.Put("key-" + index, new byte[1], "text/plain", Precondition.NONE, 0);
        return KvSubmission.of(command, 1_800_000_000_000L, Optional.empty(), new KvCallback() {
                    @Override
                    public void applied(KvResult result) {}

                    @Override
                    public void failed(Command.Failure failure) {}
                })
                .bytes();
    }
}
