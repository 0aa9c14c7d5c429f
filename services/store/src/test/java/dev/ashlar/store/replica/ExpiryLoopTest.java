package dev.ashlar.store.replica;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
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

            @Override
            public Replica of(int shard) {
                return replica;
            }

            @Override
            public int format() {
                return DataDirectory.FORMAT;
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

    @Test
    void theKeysOfOneKeyspaceAllExpireAndDoNotDelayTheLeaseOfAnother() throws IOException {
        int keys = Integer.getInteger("expiry.keys", 5_000);
        KeyspaceRef busy = create("busy");
        int quiet = create("quiet").number();
        submit(KeyspaceCommand.newBuilder()
                .setKeyspace(quiet)
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(2)));
        for (int i = 0; i < keys; i++) {
            submit(busy, new KvCommand.Put("k" + i, new byte[0], "text/plain", Precondition.NONE, TTL_MS + i % 1_000));
        }
        nanos.addAndGet(2 * TTL_MS * 1_000_000);
        group.ofKeyspaces.clear();

        loop.round();

        assertThat(group.ofKeyspaces).filteredOn(KeyspaceCommand::hasKeyExpiry).hasSize(keys);
        assertThat(group.ofKeyspaces.subList(0, 257)).anyMatch(KeyspaceCommand::hasLeaseExpiry);
        assertThat(keysOf(busy)).isZero();
    }

    @Test
    void anIdleKeyspaceExpiresAKeyWhoseTtlWasShortenedAndRecordsTheTimeUntilThen() throws IOException {
        loop.round();
        KeyspaceRef team = create("team");
        submit(team, new KvCommand.Put("k", new byte[0], "text/plain", Precondition.NONE, 3_600_000));
        roundsFor(5_000);
        assertThat(replica.nowMs() - kv.reader().timeMs()).isLessThanOrEqualTo(1_000);

        submit(team, new KvCommand.Renew("k", Precondition.NONE, 2_000));
        roundsFor(1_500);
        assertThat(keysOf(team)).isOne();
        roundsFor(500);
        assertThat(keysOf(team)).isZero();

        roundsFor(2_000);
        long index = group.index;
        roundsFor(5_000);
        assertThat(group.index).as("entries without a ttl").isEqualTo(index);
    }

    private void roundsFor(long durationMs) {
        for (long ms = 0; ms < durationMs; ms += 500) {
            nanos.addAndGet(500_000_000);
            loop.round();
        }
    }

    private long keysOf(KeyspaceRef keyspace) throws IOException {
        try (KvView view = kv.reader().view()) {
            return view.countKeys(keyspace.number());
        }
    }

    private KeyspaceRef create(String name) {
        submit(KeyspaceCommand.newBuilder()
                .setCreation(KeyspaceCreation.newBuilder().setName(name)));
        return new KeyspaceRef(kv.reader().keyspaces().byName().get(name).getNumber(), false);
    }

    private void submit(KeyspaceCommand.Builder command) {
        group.submit(new KeyspaceSubmission(
                KeyspaceSubmission.stamped(command, replica.nowMs(), DataDirectory.FORMAT), new RoundResults(1)));
    }

    private void submit(KeyspaceRef keyspace, KvCommand command) {
        KvEnvelope envelope = KvEnvelope.of(command, replica.nowMs(), Optional.empty());
        group.submit(new KvSubmission(envelope.in(keyspace), KvCallback.NOBODY));
    }

    /** Group that applies each command at once. */
    private final class Group implements PartialGroup {
        private final List<KeyspaceCommand> ofKeyspaces = new ArrayList<>();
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
            if (command instanceof KeyspaceSubmission submission) {
                ofKeyspaces.add(submission.command());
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
