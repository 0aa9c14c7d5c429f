package dev.ashlar.store.kv;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCommand.RequestCase;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.RocksStateMachine;
import dev.ashlar.raft.state.TurnBatch;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.row.KeyTableStatus;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The process that {@link ApplyAtLimitsTest} starts. It measures and applies commands as a leader does, checks the rows of each
 * entry, and prints the checksum. Its arguments are the kind of data and a file for the log.
 */
final class LeaderAtLimits {
    /** Five rows for each key of the largest deletion, and one step of cleaning. */
    private static final int ROWS_MAX = 255_000;

    /** The command that reaches the limit of an entry may be as large as that limit. */
    private static final long SHARED_ENTRY_BYTES_MAX = 2 * Limits.ENTRY_MEMORY_BYTES_MAX;

    /** The kinds that remove data, in an order that leaves each some work. The other kinds run first. */
    private static final List<RequestCase> REMOVING = List.of(
            RequestCase.DELETE_RANGE,
            RequestCase.LEASE_REVOKE,
            RequestCase.LEASE_EXPIRY,
            RequestCase.CLEANING,
            RequestCase.COMPACTION,
            RequestCase.RESTORATION,
            RequestCase.AUTH_CHANGE,
            RequestCase.DELETION);

    private final KvFixture kv;
    private final DataAtLimits data;
    private final CommandsAtLimits commands;
    private final DataOutputStream log;
    private long writtenBytes;
    private int writtenRows;
    private int refusals;

    private LeaderAtLimits(KvFixture kv, DataAtLimits data, DataOutputStream log) {
        this.kv = kv;
        this.data = data;
        this.commands = new CommandsAtLimits(data);
        this.log = log;
    }

    public static void main(String[] arguments) throws Exception {
        try (KvFixture kv = new KvFixture();
                DataOutputStream log =
                        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(Path.of(arguments[1]))))) {
            LeaderAtLimits leader = new LeaderAtLimits(kv, DataAtLimits.valueOf(arguments[0]), log);
            leader.observeWrites();
            leader.run();
            System.out.println(leader.refusals + " refused, checksum "
                    + Long.toHexString(kv.shard.checksum().checksum()));
        }
    }

    private void run() throws IOException {
        propose(RequestCase.CREATION);
        fill();
        if (data == DataAtLimits.MANY_KEYS) {
            applyTheDeletionOfAnOldLeader();
            fill();
        } else if (data == DataAtLimits.TOMBSTONES) {
            propose(RequestCase.DELETE_RANGE);
        }
        kv.nowMs += 1_000L * DataAtLimits.TTL_S;
        for (RequestCase kind : RequestCase.values()) {
            if (!REMOVING.contains(kind)) {
                propose(kind);
            }
        }
        for (RequestCase kind : REMOVING) {
            propose(kind);
            if (kind == RequestCase.COMPACTION) {
                proposeThoseOfTheHttpApi();
                propose(RequestCase.CLEANING);
            }
        }
        propose(RequestCase.CLEANING);
    }

    private void fill() throws IOException {
        Iterator<List<Command>> entries = data.commands()
                .map(this::submission)
                .gather(Gatherers.windowFixed(data == DataAtLimits.LONG_KEYS ? 10 : Limits.BATCH_COMMANDS_MAX))
                .iterator();
        while (entries.hasNext()) {
            apply(entries.next());
        }
    }

    /** Regression: this entry ended every store, again at each restart. A watch must be able to read its events, too. */
    private void applyTheDeletionOfAnOldLeader() throws IOException {
        long before = kv.shard.reader().revision();

        apply(List.of(submission(KeyspaceCommand.newBuilder().setDeleteRange(CommandsAtLimits.deletion()))));

        int seen = 0;
        while (seen < 50_000) {
            List<HistoryEvent> part =
                    kv.shard.reader().history(before + seen, 1 << 20).after(before + seen);
            assertThat(part).hasSizeBetween(1, 10_000);
            assertThat(part.getFirst().key()).isEqualTo(data.key(seen));
            seen += part.size();
            assertThat(part.getLast().revision()).isEqualTo(before + seen);
        }
    }

    private void proposeThoseOfTheHttpApi() throws IOException {
        List<Class<?>> kinds = Stream.of(KvCommand.class.getPermittedSubclasses())
                // The pinned log has data format 4, which lacks these kinds.
                .filter(kind -> kind != KvCommand.Renew.class && kind != KvCommand.Batch.class)
                .sorted(Comparator.comparing(Class::getName))
                .toList();
        for (Class<?> kind : kinds) {
            boolean isInKeyspace =
                    data.keyspace != Keyspaces.DEFAULT && kind.getSimpleName().matches("Put|Txn|Delete.*");
            KeyspaceRef keyspace = isInKeyspace ? new KeyspaceRef(data.keyspace, true) : KeyspaceRef.KEY_TABLE;
            propose(
                    kind,
                    List.of(KvSubmission.of(
                            commands.of(kind),
                            KeyTableStatus.FORMAT,
                            kv.nowMs,
                            Optional.empty(),
                            Optional.empty(),
                            keyspace,
                            KvCallback.NOBODY)));
        }
    }

    private void propose(RequestCase kind) throws IOException {
        long revision = kv.shard
                .reader()
                .keyspaces()
                .get(data.keyspace)
                .map(VisibleKeyspaces.Seen::revision)
                .orElse(0L);
        propose(kind, commands.of(kind, revision).map(this::submission).toList());
    }

    /** One measurement covers the commands of one entry, perhaps followed by one that is heavy or refused. */
    private void propose(Object kind, List<Command> waiting) throws IOException {
        for (int next = 0; next < waiting.size(); ) {
            List<CommandCosts.Cost> costs = kv.shard
                    .costs()
                    .measure(waiting.subList(next, waiting.size()), true)
                    .join();
            int light = (int) costs.stream()
                    .filter(cost -> cost instanceof CommandCosts.Work work && !work.isHeavy())
                    .count();
            int taken = Math.max(1, light);
            if (costs.getFirst() instanceof CommandCosts.Refused) {
                refusals++;
            } else {
                apply(waiting.subList(next, next + taken));
                assertThat(writtenRows).as("rows of %s", kind).isBetween(1, ROWS_MAX);
                assertThat(writtenBytes)
                        .as("memory of %s", kind)
                        .isLessThan(
                                light > 0
                                        ? SHARED_ENTRY_BYTES_MAX
                                        : Runtime.getRuntime().maxMemory() / 2);
            }
            next += taken;
        }
    }

    private Command submission(KeyspaceCommand.Builder command) {
        return new KeyspaceSubmission(
                command.setKeyspace(data.keyspace).setStampMs(kv.nowMs).build(), null);
    }

    private void apply(List<Command> entry) throws IOException {
        log.writeInt(entry.size());
        for (Command command : entry) {
            log.writeInt(command.bytes().length);
            log.write(command.bytes());
        }
        writtenRows = 0;
        kv.shard.apply(
                new LogEntry(++kv.index, entry.stream().map(Command::bytes).toList(), List.of()));
        kv.shard.endOfTurn();
    }

    /** Adds a source without rows to the batch, which is visited at each write. */
    private void observeWrites() throws ReflectiveOperationException {
        Method getter = RocksStateMachine.class.getDeclaredMethod("batch");
        getter.setAccessible(true);
        TurnBatch batch = (TurnBatch) getter.invoke(kv.shard);
        batch.include(new TurnBatch.Source() {
            @Override
            public int count() {
                return 0;
            }

            @Override
            public long bytes() {
                return 0;
            }

            @Override
            public void forEach(BiConsumer<byte[], byte[]> visitor) {
                writtenRows = batch.count();
                writtenBytes = batch.sizeBytes();
            }
        });
    }
}
