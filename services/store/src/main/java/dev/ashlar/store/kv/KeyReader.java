package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

/**
 * Reader of keys in the local replica: those of its key table, or those of a keyspace. The rules of {@link KvReader}
 * apply. A keyspace that cannot be used refuses a read with an {@link dev.ashlar.common.error.ApiException}.
 */
public interface KeyReader {
    /**
     * Returns the item of a key, which expires with its TTL or its lease. This takes microseconds when the item is in
     * memory, otherwise a read of the disk.
     */
    Optional<Item> get(String key) throws IOException;

    /** Reads one page: at most {@code bytesMax} bytes of keys and values, or a single larger item. */
    ScanPage scan(ScanRequest request, int bytesMax) throws IOException;

    /**
     * Finds the keys for one part of a range deletion: at most as many keys and bytes as its log entry may have. The
     * search may iterate over many RocksDB tombstones.
     */
    RangeKeys rangeKeys(KvCommand.DeleteRange range) throws IOException;

    /** Runs a transaction that changes nothing, on the keys at one moment. */
    KvResult read(KvCommand.Txn txn) throws IOException;

    /** Reads the latest changes of a key or a prefix. A search of the whole history may take on the order of 100 ms. */
    KeyHistory changes(KeyHistory.Query query) throws IOException;

    /**
     * Returns the locks that are held and whose names begin with a prefix, in order. {@code nowMs}, by the leader's
     * clock, only affects the remaining times.
     */
    KvResult.HeldLocks heldLocks(KvCommand.FindLocks question, long nowMs) throws IOException;

    /** Revision of the last mutation that readers can see. */
    long revision();
}
