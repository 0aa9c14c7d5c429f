package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.Keys;

/** The check that the quota of {@code default} leaves room for puts of {@code /v1/kv}, which it limits from data format 4 on. For one thread. */
public final class MigrationQuota {
    private static final int HEADROOM_DIVISOR = 20;

    /** What the quota counts for a key beside its name and value, rounded up. */
    private static final int OVERHEAD_BYTES = 32;

    /** After a scan of the keys, its result is reused for this multiple of the time that it took. */
    private static final int REUSE_FACTOR = 50;

    private long scannedBytes;
    private long nextScanNanos = System.nanoTime();

    /** Whether {@code default} would have 95 % of its quota or more after the migration of the cluster's only shard. */
    public boolean isReached(KvReader shard) throws IOException {
        long quotaBytes = shard.keyspaces()
                .entry(Keyspaces.DEFAULT)
                .map(KeyspaceEntry::getQuotaBytes)
                .orElse(0L);
        Optional<VisibleKeyspaces.Seen> keyspace = shard.keyspaces().get(Keyspaces.DEFAULT);
        if (quotaBytes == 0 || keyspace.isEmpty()) {
            return false;
        }
        long bytes = keyspace.get().bytes() + (keyspace.get().isJoined() ? 0 : bytesToMove(shard));
        return bytes >= quotaBytes - quotaBytes / HEADROOM_DIVISOR;
    }

    /** The older formats do not count the bytes of {@code /v1/kv}, and their files are compressed. */
    private long bytesToMove(KvReader shard) throws IOException {
        long startNanos = System.nanoTime();
        if (startNanos - nextScanNanos >= 0) {
            long bytes = 0;
            try (KvView view = shard.view()) {
                for (List<Item> part = view.items(Optional.empty());
                        !part.isEmpty();
                        part = view.items(Optional.of(part.getLast().key()))) {
                    for (Item item : part) {
                        bytes += (long) Keys.bytes(item.key()).length + item.value().length + OVERHEAD_BYTES;
                    }
                }
            }
            scannedBytes = bytes;
            nextScanNanos = startNanos + REUSE_FACTOR * (System.nanoTime() - startNanos);
        }
        return scannedBytes;
    }
}
