package dev.ashlar.store.kv.history;

import dev.ashlar.raft.state.TurnBatch;
import dev.ashlar.store.kv.row.ExpiryFront;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * Bookkeeping for each change of a key, beside the key's own rows. A change takes the next revision of the shard, adds
 * an event to the history, and updates the expiry index. Applying thread only.
 */
public final class ChangeLog {
    private final ShardCounters counters;
    private final TurnBatch batch;
    private final History history;
    private final ExpiryFront expiries;

    public ChangeLog(ShardCounters counters, TurnBatch batch, History history, ExpiryFront expiries) {
        this.counters = counters;
        this.batch = batch;
        this.history = history;
        this.expiries = expiries;
    }

    /** Revision of the last change. */
    public long revision() {
        return counters.revision;
    }

    /** The shard's time in milliseconds since 1970. */
    public long timeMs() {
        return counters.timeMs;
    }

    /** Revision of the oldest event in the history; 0 while the history is empty. */
    public long firstInHistory() {
        return counters.historyFirst;
    }

    /** Records a put whose event has the whole item. */
    public void put(byte[] name, ItemMeta before, ItemMeta after, byte[] item) {
        advance(name, before, after);
        history.put(after.revision(), name, item);
    }

    /** Records a put whose event refers to its value in the key table. */
    public void put(byte[] name, ItemMeta before, ItemMeta after, ValueReference value) {
        advance(name, before, after);
        history.put(after.revision(), name, value);
    }

    public void delete(byte[] name, ItemMeta before) {
        forgetExpiry(name, before);
        history.add(HistoryEvent.Kind.DELETE, ++counters.revision, name);
    }

    /** Deletes a key's row in the expiry index, if the key has a TTL. */
    public void forgetExpiry(byte[] name, ItemMeta meta) {
        if (meta.expiresAtMs() != 0) {
            batch.delete(Rows.expiry(meta.expiresAtMs(), name));
        }
    }

    private void advance(byte[] name, ItemMeta before, ItemMeta after) {
        counters.revision = after.revision();
        moveExpiry(name, before, after);
    }

    /** Replaces a key's row in the expiry index. */
    public void moveExpiry(byte[] name, ItemMeta before, ItemMeta after) {
        forgetExpiry(name, before);
        if (after.expiresAtMs() != 0) {
            batch.put(Rows.expiry(after.expiresAtMs(), name), Rows.number(after.revision()));
            expiries.add(after.expiresAtMs());
        }
    }
}
