package dev.ashlar.store.replica;

import java.io.IOException;
import java.nio.file.Path;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.raft.HostOptions;
import dev.ashlar.raft.RaftHost;
import dev.ashlar.raft.engine.MicroRaftHost;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.state.RocksStateMachine;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.keyspace.ValueCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.legacy.Formats1To3;

/**
 * Storage of replicas on RocksDB, replicated by MicroRaft. All databases share one memory budget, which ends with the
 * host.
 */
@Singleton
public class RocksReplicaStorage implements ReplicaStorage {
    private final Vertx vertx;
    private final StoreConfig config;
    private final StoreMemory memory;
    private final RowCache cache = new RowCache();
    private final ValueCache values;
    private RocksResources resources;

    @Inject
    RocksReplicaStorage(Vertx vertx, StoreConfig config, StoreMemory memory) {
        this.config = config;
        this.vertx = vertx;
        this.memory = memory;
        this.values = new ValueCache(memory.valueCacheBytes());
    }

    @Override
    public RaftHost openHost(HostOptions options) throws IOException {
        return MicroRaftHost.open(vertx, options, config.allEntriesHeavy());
    }

    @Override
    public State openState(Path directory) throws IOException {
        KvStateMachine machine = KvStateMachine.open(resources(), cache, new Formats1To3(), directory);
        machine.reader().cacheValuesIn(values);
        return new State(machine, machine.reader());
    }

    private synchronized RocksResources resources() {
        if (resources == null) {
            long blockBytes = memory.blockCacheBytes() - values.capacityBytes();
            resources = new RocksResources(RocksResources.Budget.of(blockBytes, memory.memtableBytes()));
        }
        return resources;
    }

    @Override
    public void deleteState(Path directory) throws IOException {
        RocksStateMachine.deleteState(directory);
    }

    @Override
    public synchronized void close() {
        if (resources != null) {
            resources.close();
            resources = null;
        }
    }
}
