package dev.ashlar.common.backup;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Writes the section of one shard: a first frame, frames with the items in key order, and a last frame with a summary.
 */
public final class ShardSection {
    private static final int FRAME_BYTES = 256 << 10;

    private final OutputStream out;
    private final int shard;
    private final long revision;
    private final MessageDigest digest = Sha256.digest();
    /** The payload of the next frame. No stream, which would take two locks for each field. */
    private ByteBuffer pending = ByteBuffer.allocate(0);

    private long items;
    private long payloadBytes;

    private ShardSection(OutputStream out, int shard, long revision) {
        this.out = out;
        this.shard = shard;
        this.revision = revision;
    }

    /** Begins a section. {@code out} stays open. */
    public static ShardSection begin(OutputStream out, int shard, long revision) throws IOException {
        Frame.of(Frame.SHARD, fields -> {
                    fields.writeInt(shard);
                    fields.writeLong(revision);
                })
                .writeTo(out);
        return new ShardSection(out, shard, revision);
    }

    /** Adds an item. The summary counts only keys; rows of keyspaces contribute only to its hash. */
    public void add(BackupItem item) throws IOException {
        ItemCodec.write(withRoom(ItemCodec.bytesMax(item)), item);
        added(item);
    }

    /** Adds a key that both APIs share, and its row of the keyspace {@code default}, with one copy of the value. */
    public void addShared(BackupItem item, byte[] row) throws IOException {
        ItemCodec.writeShared(withRoom(ItemCodec.bytesMax(item) + row.length), item, row);
        added(item);
    }

    private ByteBuffer withRoom(int bytes) {
        if (pending.remaining() < bytes) {
            int capacity = Math.max(2 * pending.capacity(), pending.position() + bytes);
            pending = ByteBuffer.allocate(capacity).put(pending.flip());
        }
        return pending;
    }

    private void added(BackupItem item) throws IOException {
        if (!item.isOfKeyspace()) {
            items++;
            payloadBytes += item.payloadBytes();
        }
        if (pending.position() >= FRAME_BYTES) {
            flush();
        }
    }

    /** Ends the section and returns its summary. */
    public ShardSummary end() throws IOException {
        flush();
        ShardSummary summary = new ShardSummary(
                shard, revision, items, payloadBytes, HexFormat.of().formatHex(digest.digest()));
        summaryFrame(summary).writeTo(out);
        return summary;
    }

    private void flush() throws IOException {
        if (pending.position() > 0) {
            Frame frame = new Frame(Frame.ITEMS, pending.array(), pending.position());
            digest.update(frame.bytes(), 0, frame.length());
            frame.writeTo(out);
            pending.clear();
        }
    }

    private static Frame summaryFrame(ShardSummary summary) {
        return Frame.of(Frame.SHARD_END, fields -> writeSummary(fields, summary));
    }

    static void writeSummary(DataOutputStream fields, ShardSummary summary) throws IOException {
        fields.writeInt(summary.shard());
        fields.writeLong(summary.revision());
        fields.writeLong(summary.items());
        fields.writeLong(summary.payloadBytes());
        ItemCodec.text(fields, summary.sha256());
    }
}
