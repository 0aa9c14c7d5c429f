package dev.ashlar.store.replica;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.legacy.Formats1To3;

import static org.assertj.core.api.Assertions.assertThat;

/** Expiry of many keys of one shard at the same time. */
class ExpiryLoopTest {
    private static final Member SELF = new Member("store-0.0000000000000001", 1);
    private static final int KEYS = 2_000;
    private static final long TTL_MS = 1_000;

    private final RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 8 << 20));
    private final AtomicLong nanos = new AtomicLong();
    private final Group group = new Group();
    private Path root;
    private KvStateMachine kv;
    private Replica replica;
    private ExpiryLoop loop;

    @BeforeEach
    void open() throws IOException {
        root = Files.createTempDirectory("expiry");
        kv = KvStateMachine.open(resources, new RowCache(), new Formats1To3(), root.resolve("state"));
        LeaderClock clock = new LeaderClock(kv.reader()::timeMs, () -> 1_800_000_000_000L, nanos::get);
        replica = new Replica(0, SELF, group, kv.reader(), clock);
        loop = new ExpiryLoop(new Replicas() {
            @Override
            public List<Replica> all() {
                return List.of(replica);
            }
        });
        byte[] migration = KeyspaceSubmission.encode(KeyspaceCommand.newBuilder()
                .setStampMs(replica.nowMs())
                .setMigration(Migration.getDefaultInstance())
                .build());
        while (!replica.isMigrated() && group.index < 10) {
            kv.apply(new LogEntry(++group.index, List.of(migration), List.of()));
            kv.endOfTurn();
        }
        assertThat(replica.isMigrated()).as("setup").isTrue();
        for (int i = 0; i < KEYS; i++) {
            KvCommand put = new KvCommand.Put("k" + i, new byte[0], "text/plain", Precondition.NONE, TTL_MS);
            group.submit(KvSubmission.of(
                    put,
                    DataDirectory.FORMAT,
                    replica.nowMs(),
                    Optional.empty(),
                    Optional.empty(),
                    KeyspaceRef.KEY_TABLE,
                    KvCallback.NOBODY));
        }
        nanos.addAndGet(TTL_MS * 1_000_000);
    }

    @AfterEach
    void close() throws IOException {
        loop.stop();
        kv.close();
        resources.close();
        try (Stream<Path> paths = Files.walk(root)) {
            paths.sorted(Comparator.reverseOrder())
                    .forEach(path -> path.toFile().delete());
        }
    }

    /** Regression: a shard expired at most 512 keys a second, and fell further and further behind. */
    @Test
    void oneRoundTakesAllThatIsDue() throws IOException {
        loop.round();
        assertThat(kv.reader().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(kv.reader().revision()).isEqualTo(2 * KEYS);
    }

    @Test
    void aShardThatTakesNothingIsLeftAloneUntilTheNextRound() {
        group.refuses = true;
        loop.round();
        assertThat(group.refused).isBetween(1, KEYS / 2);
    }

    /** Group that applies each command at once. */
    private final class Group implements PartialGroup {
        private boolean refuses;
        private int refused;
        private long index;

        @Override
        public void submit(Command command) {
            if (refuses) {
                refused++;
                command.failed(Command.Failure.OVERLOADED);
                return;
            }
            try {
                kv.apply(new LogEntry(++index, List.of(command.bytes()), List.of(command)));
                kv.endOfTurn();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public GroupStatus status() {
            return new GroupStatus(
                    0,
                    SELF,
                    GroupStatus.Role.LEADER,
                    1,
                    Optional.of(SELF),
                    index,
                    index,
                    index,
                    index,
                    0,
                    List.of(SELF),
                    List.of(),
                    Map.of());
        }
    }
}
