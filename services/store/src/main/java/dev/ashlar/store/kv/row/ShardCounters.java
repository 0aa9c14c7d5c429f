package dev.ashlar.store.kv.row;

import java.io.IOException;

/**
 * Counters of a shard, in one row that is rewritten with each write batch that changes them. Applying thread only.
 *
 * <p>{@code timeMs} is the shard's time: the highest stamp of any command. So the time never goes back when leadership
 * moves to a store whose clock is behind. {@code firstAnswer} and {@code nextAnswer} are the bounds of the idempotency
 * window. {@code historyFirst} is the revision of the oldest event in the history, 0 when there never was one, and
 * {@code historyBytes} is the size of the history.
 */
public final class ShardCounters {
    public long revision;
    public long timeMs;
    public long firstAnswer;
    public long nextAnswer;
    public long historyFirst;
    public long historyBytes;

    public static ShardCounters read(byte[] row) throws IOException {
        ByteReader in = new ByteReader(row, 0, row.length);
        ShardCounters counters = new ShardCounters();
        counters.revision = in.varint();
        counters.timeMs = in.varint();
        counters.firstAnswer = in.varint();
        counters.nextAnswer = in.varint();
        if (!in.finished()) {
            counters.historyFirst = in.varint();
            counters.historyBytes = in.varint();
        }
        return Rows.good(in, counters);
    }

    public byte[] toRow() {
        ByteWriter out = new ByteWriter(6 * Long.BYTES);
        out.varint(revision);
        out.varint(timeMs);
        out.varint(firstAnswer);
        out.varint(nextAnswer);
        out.varint(historyFirst);
        out.varint(historyBytes);
        return out.toBytes();
    }
}
