package dev.ashlar.store.config;

import java.util.OptionalLong;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.ContainerMemory;
import dev.ashlar.common.memory.Resource;

/**
 * Memory budget of the store, so that a container is not killed for its memory use under load. A setting overrides the
 * default:
 *
 * <ol>
 *   <li>RocksDB works outside the heap. Its block cache and its write buffers each get a twelfth of the container's
 *       limit, or 64 MiB in a container without a limit.
 *   <li>Data on the heap gets shares of the heap, whose size the command line or the image fixes (40 % of the limit in
 *       our images): about half for the {@link Budget} of the clients, a 64th for payloads of log entries. Few payloads are
 *       enough, since a follower that is more than a moment behind is sent entries from the log on disk. Many would do
 *       harm: the garbage collector copies objects that live for seconds again and again, and ends in full collections
 *       of 60 to 180 ms.
 *   <li>Watch events that clients have not received yet wait in network buffers outside the heap. They count as
 *       responses, and have a limit of their own: an eighth of the heap's size.
 * </ol>
 *
 * <p>With the manifests' limit of 768 MiB, RocksDB gets 64 MiB twice and the heap 307 MiB. The rest is for code,
 * threads, network buffers and the page cache.
 */
@Singleton
public class StoreMemory {
    private static final long MIB = 1L << 20;
    private static final long UNLIMITED_SHARE = 64 * MIB;
    private static final long ROCKSDB_MIN = 8 * MIB;
    private static final long ROCKSDB_MAX = 1024 * MIB;
    private static final long LOG_CACHE_MIN = 4 * MIB;
    private static final long LOG_CACHE_MAX = 64 * MIB;
    /** The largest request of either API needs about half of this. */
    private static final long BODIES_MIN = 8 * MIB;

    private static final long BODIES_MAX = 128 * MIB;
    private static final long WATCHES_MIN = 4 * MIB;

    private final long containerBytes;
    private final long heapBytes;
    private final long blockCacheBytes;
    private final long memtableBytes;
    private final long logCacheBytes;
    private final long watchUnsentBytesMax;
    private final Budget budget;

    @Inject
    StoreMemory(StoreConfig config) {
        this(config, ContainerMemory.limitBytes(), Runtime.getRuntime().maxMemory());
    }

    StoreMemory(StoreConfig config, OptionalLong container, long heap) {
        containerBytes = container.orElse(0);
        heapBytes = heap;
        long rocksDb = container.isPresent()
                ? Math.clamp(container.getAsLong() / 12, ROCKSDB_MIN, ROCKSDB_MAX)
                : UNLIMITED_SHARE;
        blockCacheBytes = config.blockCacheBytes().orElse(rocksDb);
        memtableBytes = config.memtableBytes().orElse(rocksDb);
        logCacheBytes = config.logCacheBytes().orElse(Math.clamp(heap / 64, LOG_CACHE_MIN, LOG_CACHE_MAX));
        watchUnsentBytesMax =
                config.watchUnsentBytesMax().orElse(Math.clamp(heap / 8, WATCHES_MIN, Limits.WATCH_UNSENT_BYTES_MAX));
        Budget.Sizes shares = Budget.Sizes.ofHeap(heap);
        budget = new Budget(new Budget.Sizes(
                shares.sessionBytes(),
                Math.max(BODIES_MIN, config.bodyBytesInFlightMax().orElse(Math.min(shares.requestBytes(), BODIES_MAX))),
                shares.responseBytes(),
                config.concurrencyMax()));
    }

    /** The budget of all clients of this store, on both ports. */
    public Budget budget() {
        return budget;
    }

    /** The part of the block cache's memory that caches values for lists. The heap limits it, as all direct buffers. */
    public long valueCacheBytes() {
        return Math.min(blockCacheBytes / 4, heapBytes / 16);
    }

    /** RocksDB's block cache together with the value cache, in bytes. */
    public long blockCacheBytes() {
        return blockCacheBytes;
    }

    /** RocksDB's write buffers, in bytes. */
    public long memtableBytes() {
        return memtableBytes;
    }

    /** Cache of recent log entries, in bytes. */
    public long logCacheBytes() {
        return logCacheBytes;
    }

    /** Limit for watch events that clients have not received yet, of all watches together, in bytes. */
    public long watchUnsentBytesMax() {
        return watchUnsentBytesMax;
    }

    @Override
    public String toString() {
        return "memory in MiB: container " + (containerBytes == 0 ? "without a limit" : containerBytes / MIB)
                + ", heap "
                + heapBytes / MIB + ", block cache " + blockCacheBytes / MIB + ", write buffers " + memtableBytes / MIB
                + ", log cache " + logCacheBytes / MIB + ", requests " + budget.capacity(Resource.REQUEST_BYTES) / MIB
                + ", responses " + budget.capacity(Resource.RESPONSE_BYTES) / MIB + ", sessions "
                + budget.capacity(Resource.SESSION_BYTES) / MIB
                + ", events not sent " + watchUnsentBytesMax / MIB;
    }
}
