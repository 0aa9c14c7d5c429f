package dev.ashlar.common.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Verifies the frames of one section: their order, the order of the keys, and the summary at the end. */
final class SectionCheck {
    /** How much is verified beyond the checksums and the types of the frames. */
    enum Depth {
        /** Nothing more: items are not decoded. */
        FRAMES,
        /** The order, the number and the size of the items. */
        ITEMS,
        /** The items, and their SHA-256. */
        HASH
    }

    private final int shard;
    private final Depth depth;
    private final BackgroundHash digest = new BackgroundHash();
    private boolean begun;
    private long revision;
    private long items;
    private long payloadBytes;
    private byte[] lastKey = new byte[0];
    private Optional<ShardSummary> summary = Optional.empty();

    SectionCheck(int shard, Depth depth) {
        this.depth = depth;
        this.shard = shard;
    }

    boolean finished() {
        return summary.isPresent();
    }

    ShardSummary summary() {
        return summary.orElseThrow();
    }

    /** Verifies the next frame and returns its items. */
    List<BackupItem> take(Frame frame) throws BackupException {
        if (!begun) {
            begin(frame);
            return List.of();
        }
        switch (frame.type()) {
            case Frame.ITEMS -> {
                List<BackupItem> read = depth == Depth.FRAMES ? List.of() : ItemCodec.read(frame);
                if (depth == Depth.HASH) {
                    digest.update(frame);
                }
                for (BackupItem item : read) {
                    count(item);
                }
                return read;
            }
            case Frame.SHARD_END -> {
                end(frame);
                return List.of();
            }
            default ->
                throw new BackupException("the section of shard " + shard + " has no end: the backup is damaged");
        }
    }

    private void count(BackupItem item) throws BackupException {
        if (item.isOfKeyspace()) {
            return;
        }
        byte[] key = item.key().getBytes(StandardCharsets.UTF_8);
        if (Arrays.compareUnsigned(lastKey, key) >= 0) {
            throw new BackupException("the keys of shard " + shard + " are out of order: the backup is damaged");
        }
        lastKey = key;
        items++;
        payloadBytes += item.payloadBytes();
    }

    private void begin(Frame frame) throws BackupException {
        if (frame.type() != Frame.SHARD) {
            throw new BackupException("the section of shard " + shard + " is missing: the backup is damaged");
        }
        revision = frame.parse(fields -> {
            if (fields.getInt() != shard) {
                throw frame.malformed();
            }
            return fields.getLong();
        });
        begun = true;
    }

    private void end(Frame frame) throws BackupException {
        ShardSummary declared = frame.parse(SectionCheck::readSummary);
        ShardSummary counted = new ShardSummary(
                shard,
                revision,
                depth == Depth.FRAMES ? declared.items() : items,
                depth == Depth.FRAMES ? declared.payloadBytes() : payloadBytes,
                depth == Depth.HASH ? HexFormat.of().formatHex(digest.digest()) : declared.sha256());
        if (!declared.equals(counted)) {
            throw new BackupException("the section of shard " + shard + " is damaged: it contains " + counted
                    + " but declares " + declared);
        }
        summary = Optional.of(counted);
    }

    private static ShardSummary readSummary(ByteBuffer fields) {
        return new ShardSummary(
                fields.getInt(), fields.getLong(), fields.getLong(), fields.getLong(), ItemCodec.text(fields));
    }
}
