package dev.ashlar.store.watch;

import dev.ashlar.store.kv.history.HistoryEvent;

/**
 * Choice of the events that a watch wants, and their encoding. Watches with equal filters share the encoded bytes.
 *
 * @param text the prefix, or the key when {@code exact}
 * @param shard the only shard that the watch concerns; -1 for all
 */
public record Filter(String text, boolean exact, int shard, Encoding encoding) {
    /**
     * Encoding of events. Its methods are pure. Each encoding has a single instance, since that is part of a filter's
     * identity.
     */
    public interface Encoding {
        /** @param isComplete whether the watch gets no further event of the same revision of a keyspace, or log entry of a shard */
        void event(StringBuilder out, int shard, HistoryEvent event, boolean isComplete, String cursor);

        /** Writes a heartbeat: there are no further events up to the cursor. */
        void progress(StringBuilder out, String cursor);
    }

    boolean wants(int ofShard, HistoryEvent event) {
        return (shard < 0 || shard == ofShard) && event.changesKey() && matches(event.key());
    }

    /** Encodes a wanted event of a shard's history. */
    void encode(StringBuilder out, int ofShard, HistoryEvent event, String cursor) {
        encoding.event(out, ofShard, event, exact ? event.isLastOfKey() : event.isLastBelow(text), cursor);
    }

    boolean matches(String key) {
        return exact ? key.equals(text) : key.startsWith(text);
    }

    /** The methods that a record generates are slow in a native image, so they are written out. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Filter that
                && text.equals(that.text)
                && exact == that.exact
                && shard == that.shard
                && encoding.equals(that.encoding);
    }

    @Override
    public int hashCode() {
        return 31 * text.hashCode() + shard;
    }

    boolean concerns(int ofShard) {
        return shard < 0 || shard == ofShard;
    }
}
