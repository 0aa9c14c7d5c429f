package dev.ashlar.store.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

import org.rocksdb.RocksDB;

import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.KvView;
import dev.ashlar.store.legacy.Formats1To3;
import dev.ashlar.store.replica.Replicas;

/** Opens the files of checkpoints as states, outside any Raft group and with a small memory budget of their own. */
public final class OfflineStates implements AutoCloseable {
    private static final long CACHE_BYTES = 16 << 20;

    private final RocksResources resources = new RocksResources(RocksResources.Budget.of(CACHE_BYTES, CACHE_BYTES));
    private final RowCache cache = new RowCache();

    public KvStateMachine open(Path directory) throws IOException {
        return KvStateMachine.open(resources, cache, new Formats1To3(), directory);
    }

    /** Describes a shard, and counts its keys. Refuses a shard with an unfinished restore. */
    public static ShardManifest manifest(KvStateMachine state, int shard) throws IOException {
        try (KvView view = state.reader().view()) {
            ShardExport.checkThatNothingIsRestored(view);
            long keys = view.countKeys();
            SortedMap<String, Long> keyspaces = new TreeMap<>();
            for (KeyspaceEntry entry : view.keyspaces().getKeyspacesList()) {
                int number = entry.getNumber();
                if (shard == Replicas.KEYSPACES && !ShardExport.isLeftOut(view, entry)) {
                    keyspaces.put(
                            entry.getName(),
                            view.isHttpOnly(number) ? 0 : view.isKeyTable(number) ? keys : view.countKeys(number));
                }
            }
            String mark = view.get(ShardManifest.RESTORE_MARK)
                    .map(item -> new String(
                            item.value(),
                            0,
                            Math.min(item.value().length, Limits.KEY_BYTES_MAX),
                            StandardCharsets.UTF_8))
                    .orElse("");
            if (view.hasStaleRestoreMark()) {
                mark = ShardManifest.RESTORE_DONE + mark.substring(ShardManifest.RESTORE_BEGUN.length());
            }
            int format = state.reader().keyTable().dataFormat();
            return new ShardManifest(
                    shard, format, String.valueOf(RocksDB.rocksdbVersion()), view.revision(), keys, keyspaces, mark);
        }
    }

    @Override
    public void close() {
        resources.close();
    }
}
