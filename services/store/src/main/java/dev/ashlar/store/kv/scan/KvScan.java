package dev.ashlar.store.kv.scan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.mvcc.ParallelReads;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;

/** Scan that reads one page of a list from one shard. It skips keys that the HTTP API cannot name. */
public final class KvScan {
    /** Check that aborts the scan when the state is about to be closed or replaced. Both wait for running scans. */
    public interface Closing {
        void check() throws IOException;
    }

    private record Found(String name, StoredKey key) {}

    private final ScanRequest request;
    private final int bytesMax;
    private final Closing closing;
    private final List<Found> found = new ArrayList<>();
    private int counted;
    private byte[] lastCounted;
    private long pageBytes;
    private boolean more;
    private boolean omits;

    /** @param bytesMax limit for the keys and values of the page; the first item is included whatever its size */
    public KvScan(ScanRequest request, int bytesMax, Closing closing) {
        this.request = request;
        this.bytesMax = bytesMax;
        this.closing = closing;
    }

    /**
     * Returns the page. A key under a lease expires when its lease does.
     *
     * @param newest the current keys. They must come from a view, since several threads may read their values
     * @param table the same keys with their older versions; empty before they have been migrated to data format 4
     */
    public ScanPage run(KeySource newest, Optional<TableSource> table) throws IOException {
        long wanted = request.revision().orElse(ScanRequest.NEWEST);
        long now = request.revision().isPresent() && table.isPresent()
                ? table.get().revision()
                : 0;
        if (wanted == ScanRequest.NEWEST || wanted == now) {
            return page(newest, now);
        }
        Optional<KeySource> past = wanted < now ? table.orElseThrow().at(wanted) : Optional.empty();
        return page(past.orElseThrow(ScanCursor::compacted), wanted);
    }

    private ScanPage page(KeySource keys, long revision) throws IOException {
        // Without a revision, the size of its value decides whether a key is listed.
        if (request.counts() && !request.reverse() && request.revision().isPresent()) {
            keys.scanNames(range(), this::count);
        }
        keys.scan(lastCounted == null ? range() : range().after(lastCounted), request.reverse(), this::take);
        List<Item> items = new ParallelReads().all(found, 1, one -> one.key().item(one.name(), keys.endMs(one.key())));
        return new ScanPage(items, more, omits, revision, counted);
    }

    /** All bounds as one range: the prefix, {@code from}, {@code to} and the last key of the previous page. */
    private NameRange range() {
        NameRange range = NameRange.ofPrefix(request.prefix()).from(Keys.bytes(request.from()));
        if (!request.to().isEmpty()) {
            range = range.before(Keys.bytes(request.to()));
        }
        if (request.afterKey().isPresent()) {
            byte[] last = Keys.bytes(request.afterKey().get());
            range = request.reverse() ? range.before(last) : range.after(last);
        }
        return range;
    }

    /** Counts all keys of the page but the last, whose item gives the cursor. */
    private boolean count(byte[] name) throws IOException {
        closing.check();
        if (counted == request.limit() - 1) {
            return false;
        }
        boolean hasName = !Keys.nameOf(name).isEmpty();
        counted += hasName ? 1 : 0;
        omits |= !hasName;
        lastCounted = name;
        return true;
    }

    private boolean take(StoredKey key) throws IOException {
        closing.check();
        String name = Keys.nameOf(key.name());
        if (name.isEmpty() || (request.revision().isEmpty() && !key.fitsList())) {
            omits = true;
            return true;
        }
        pageBytes += key.name().length + (request.keysOnly() ? 0L : key.storedBytes());
        more = counted + found.size() == request.limit() || (pageBytes > bytesMax && !found.isEmpty());
        return !more && found.add(new Found(name, request.keysOnly() ? key.withoutValue() : key));
    }
}
