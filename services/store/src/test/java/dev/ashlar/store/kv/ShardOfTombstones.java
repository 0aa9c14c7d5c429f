package dev.ashlar.store.kv;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.legacy.Formats1To3;

/**
 * A shard with one key among 60,000 that came and went, as queues and sessions leave it. Each of them is a tombstone, and
 * passing over it takes a microsecond.
 */
final class ShardOfTombstones implements AutoCloseable {
    private final KvFixture kv;
    private final RocksResources resources = new RocksResources(RocksResources.Budget.of(64 << 20, 64 << 20));
    final KvStateMachine shard;
    private long index;

    /** @param key the one that is left; the others begin with {@code p/} */
    ShardOfTombstones(KvFixture kv, String key) throws IOException {
        this.kv = kv;
        shard = KvStateMachine.open(resources, new RowCache(), new Formats1To3(), kv.root.resolve("tombstones"));
        for (int i = 0; i < 60; i++) {
            List<KvCommand> comeAndGo = new ArrayList<>();
            for (int k = 0; k < 1_000; k++) {
                comeAndGo.add(KvFixture.put("p/%03d%04d".formatted(i, k), "x"));
                comeAndGo.add(KvFixture.delete("p/%03d%04d".formatted(i, k)));
            }
            apply(comeAndGo.stream().map(this::submission).toList());
        }
        apply(List.of(submission(KvFixture.put(key, "x"))));
    }

    private KvSubmission submission(KvCommand command) {
        return kv.submission(command, Optional.empty(), new ArrayList<>());
    }

    /** Applies one entry, in a turn of its own. */
    void apply(List<KvSubmission> submissions) throws IOException {
        shard.apply(KvFixture.entry(++index, submissions));
        shard.endOfTurn();
    }

    interface Task {
        void run() throws IOException;
    }

    /** The processor time that a task takes on this thread. */
    static long cpuNanos(Task task) throws IOException {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        task.run();
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    }

    @Override
    public void close() throws IOException {
        shard.close();
        resources.close();
    }
}
