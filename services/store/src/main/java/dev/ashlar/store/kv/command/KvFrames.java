package dev.ashlar.store.kv.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.ByteWriter;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;

/**
 * Encoding of commands, results and lists of them for other stores. Strict: invalid bytes give an empty result and
 * never an exception. Pure functions.
 */
public final class KvFrames {
    private static final int FRAMES_MAX = Limits.BATCH_COMMANDS_MAX * 4;

    /** Size of an item in a page besides its texts and its value: lengths and numbers, in bytes. */
    private static final int ITEM_BYTES = 40;

    /**
     * Flags of a page. Only shards of data format 4 or later set a flag other than {@code MORE}, so no store of release
     * 0.1.0 receives those flags.
     */
    private static final int MORE = 1;

    private static final int OMITS = 2;

    /** Flag: each item ends with a byte that tells whether the item has a lease. */
    private static final int LEASES = 4;

    /** Flag: the flags are followed by the page's revision. Only a request with a revision gets such a page. */
    private static final int REVISION = 8;

    /** Command that another store has sent. */
    public record Sent(
            KvCommand command,
            Optional<String> idempotencyKey,
            Optional<FencingToken> fence,
            KeyspaceRef keyspace,
            boolean isReplay) {}

    private KvFrames() {}

    /** Encodes a command. The leader that receives it adds the stamp and the format. */
    public static byte[] command(Sent sent) {
        KvEnvelope envelope = KvEnvelope.of(
                        sent.command(), KvEnvelope.FORMAT_FIRST, 0, sent.idempotencyKey(), sent.fence())
                .in(sent.keyspace());
        return KvCommandCodec.encode(sent.isReplay() ? envelope.asReplay() : envelope);
    }

    public static Optional<Sent> readCommand(byte[] bytes) {
        return KvCommandCodec.decode(bytes)
                .map(read -> new Sent(
                        read.command(),
                        Optional.of(read.idempotencyKey()).filter(key -> !key.isEmpty()),
                        read.fence(),
                        read.keyspace(),
                        read.isReplay()));
    }

    public static byte[] result(KvResult result) {
        ByteWriter out = new ByteWriter(64);
        KvResultCodec.write(out, result);
        return out.toBytes();
    }

    public static Optional<KvResult> readResult(byte[] bytes, int from) {
        ByteReader in = new ByteReader(bytes, from, bytes.length);
        Optional<KvResult> result = KvResultCodec.read(in);
        return in.finished() ? result : Optional.empty();
    }

    /** Encodes a page of a scan. */
    public static byte[] page(ScanPage page) {
        int bytes = 16;
        for (Item item : page.items()) {
            bytes += ITEM_BYTES + 3 * item.key().length() + item.contentType().length() + item.value().length;
        }
        ByteWriter out = new ByteWriter(bytes);
        boolean hasLeases = page.items().stream().anyMatch(Item::isLeased);
        out.one((page.more() ? MORE : 0)
                | (page.omits() ? OMITS : 0)
                | (hasLeases ? LEASES : 0)
                | (page.revision() != 0 ? REVISION : 0));
        if (page.revision() != 0) {
            out.varint(page.revision());
        }
        out.varint(page.items().size());
        for (Item item : page.items()) {
            out.text(item.key());
            out.text(item.contentType());
            out.varint(item.revision());
            out.varint(item.createRevision());
            out.varint(item.expiresAtMs());
            out.block(item.value());
            if (hasLeases) {
                out.one(item.isLeased() ? 1 : 0);
            }
        }
        return out.toBytes();
    }

    /** Decodes a page; empty when the bytes are not valid. */
    public static Optional<ScanPage> readPage(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        int flags = in.one();
        boolean more = (flags & MORE) != 0;
        long tableRevision = (flags & REVISION) != 0 ? in.varint() : 0;
        long count = in.varint();
        List<Item> items = new ArrayList<>();
        while (items.size() < count && !in.bad()) {
            String key = in.text(Limits.KEY_BYTES_MAX);
            String contentType = in.textOrEmpty(Limits.CONTENT_TYPE_BYTES_MAX);
            long revision = in.varint();
            long createRevision = in.varint();
            long expiresAtMs = in.varint();
            byte[] value = in.block(bytes.length);
            boolean isLeased = (flags & LEASES) != 0 && in.one() == 1;
            items.add(new Item(key, value, contentType, revision, createRevision, expiresAtMs, isLeased));
        }
        return in.finished() && !(more && items.isEmpty())
                ? Optional.of(new ScanPage(items, more, (flags & OMITS) != 0, tableRevision))
                : Optional.empty();
    }

    /** Prepends a tag byte that identifies the kind of the content. */
    public static byte[] tagged(int tag, byte[] bytes) {
        byte[] tagged = new byte[bytes.length + 1];
        tagged[0] = (byte) tag;
        System.arraycopy(bytes, 0, tagged, 1, bytes.length);
        return tagged;
    }

    /** Joins frames, each with its length in front. */
    public static byte[] join(List<byte[]> frames) {
        int bytes = frames.stream()
                .mapToInt(frame -> ByteWriter.blockBytes(frame.length))
                .sum();
        ByteWriter out = new ByteWriter(bytes);
        frames.forEach(out::block);
        return out.toBytes();
    }

    public static Optional<List<byte[]>> split(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        List<byte[]> frames = new ArrayList<>();
        while (!in.finished()) {
            frames.add(in.block(bytes.length));
            if (in.bad() || frames.size() > FRAMES_MAX) {
                return Optional.empty();
            }
        }
        return Optional.of(frames);
    }
}
