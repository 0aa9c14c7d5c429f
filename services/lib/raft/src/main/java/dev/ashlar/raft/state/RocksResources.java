package dev.ashlar.raft.state;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.HyperClockCache;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.WriteBufferManager;

/**
 * Resources that all databases of a process share: memory, threads and options. One instance per
 * process; close it after the last state machine.
 *
 * <p>Memory: one cache of {@code blockCacheBytes + memtableBytes}. Memtables are charged to this cache, so both
 * together stay within the sum, and memory that the memtables do not use serves reads. Index and filter blocks are in
 * the cache as well.
 */
public final class RocksResources implements AutoCloseable {
    private static final long MIB = 1L << 20;
    private static final int FLUSH_THREADS = 2;
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int BLOCK_BYTES = 8 << 10;

    private static final long CLOSE_WAIT_S = 30;

    private final Cache cache;
    private final WriteBufferManager writeBuffers;
    private final BloomFilter bloom;

    private final Options options;
    private final ExecutorService background;
    private final Compactor compactor = new Compactor();

    /**
     * Limits for the databases of a process.
     *
     * @param blockCacheBytes memory for data, index and filter blocks
     * @param memtableBytes memory for applied and not yet flushed data, of all databases together
     * @param compactionThreads native threads for compactions
     */
    public record Budget(long blockCacheBytes, long memtableBytes, int compactionThreads) {
        public Budget {
            if (blockCacheBytes < MIB || memtableBytes < MIB || compactionThreads < 1) {
                throw new IllegalArgumentException("block cache and memtables need at least 1 MiB each, compactions at"
                        + " least 1 thread: " + blockCacheBytes + ", " + memtableBytes + ", " + compactionThreads);
            }
        }

        /** Limits with as many compaction threads as suit this machine. */
        public static Budget of(long blockCacheBytes, long memtableBytes) {
            int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);
            return new Budget(blockCacheBytes, memtableBytes, threads);
        }
    }

    public RocksResources(Budget budget) {
        RocksLibrary.load();
        cache = new HyperClockCache(budget.blockCacheBytes() + budget.memtableBytes(), 0, -1, false);
        writeBuffers = new WriteBufferManager(budget.memtableBytes(), cache, false);
        bloom = new BloomFilter(BLOOM_BITS_PER_KEY);

        Env.getDefault()
                .setBackgroundThreads(budget.compactionThreads(), Priority.LOW)
                .setBackgroundThreads(FLUSH_THREADS, Priority.HIGH);
        options = options(budget);
        background = Executors.newFixedThreadPool(
                FLUSH_THREADS,
                Thread.ofPlatform().daemon().name("state-flush-", 0).factory());
    }

    private Options options(Budget budget) {
        return new Options()
                .setCreateIfMissing(true)
                .setEnv(Env.getDefault())
                .setTableFormatConfig(tables())
                .setWriteBufferManager(writeBuffers)
                // One database may take a quarter of the budget. The manager flushes earlier when all databases
                // together reach it.
                .setWriteBufferSize(Math.max(MIB, budget.memtableBytes() / 4))
                .setMaxWriteBufferNumber(6)
                .setArenaBlockSize(256 << 10)
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setMemtableWholeKeyFiltering(true)
                // Each database has a single writer, the applying thread, so concurrent inserts are not needed.
                .setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setMaxBackgroundJobs(budget.compactionThreads() + FLUSH_THREADS)
                .setLevelCompactionDynamicLevelBytes(true)
                .setTargetFileSizeBase(32 * MIB)
                .setMaxBytesForLevelBase(128 * MIB)
                // A compaction of level 0 also rewrites the level below: prefer half as many compactions of twice the
                // size.
                .setLevel0FileNumCompactionTrigger(8)
                // A stalled write would hold the apply thread, which all groups share: leave a wide margin.
                .setLevel0SlowdownWritesTrigger(40)
                .setLevel0StopWritesTrigger(80)
                // Under load, files of level 0 are soon rewritten, and compressing them would cost a third of a flush.
                // An idle shard keeps fewer files there than trigger a compaction. The last type applies to all levels
                // below. ZSTD would make every compaction of the last level several times as expensive as LZ4.
                .setCompressionPerLevel(List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION))

                // Write back steadily: a burst of dirty pages would delay the fsync of the Raft log.
                .setBytesPerSync(MIB)
                .setAvoidUnnecessaryBlockingIO(true)
                // States are flushed explicitly before they are closed, and a replaced state needs no flush.
                .setAvoidFlushDuringShutdown(true)
                .setSkipStatsUpdateOnDbOpen(true)
                .setMaxManifestFileSize(4 * MIB)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(bloom)
                .setOptimizeFiltersForMemory(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash);
    }

    Options options() {
        return options;
    }

    /** Executor for flushes and for deletions of old files: blocking work that nobody waits for. */
    ExecutorService background() {
        return background;
    }

    Compactor compactor() {
        return compactor;
    }

    /** Waits for running background work. All state machines must be closed before. */
    @Override
    public void close() {
        compactor.close();
        background.shutdown();
        try {
            if (!background.awaitTermination(CLOSE_WAIT_S, TimeUnit.SECONDS)) {
                // Freeing memory that a native call still uses would crash the process; leave it to the exit.
                return;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return;
        }
        options.close();

        bloom.close();
        writeBuffers.close();
        cache.close();
    }
}
