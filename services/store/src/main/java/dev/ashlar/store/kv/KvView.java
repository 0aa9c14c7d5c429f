package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.Keyspace;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.raft.state.Hash64;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.raft.state.StateView;

/**
 * View of a whole shard at one moment, which is read in parts while the shard goes on. Only one platform thread at a
 * time may use it. Reads fail when the replica is closed or replaced by a snapshot in the meantime.
 */
public final class KvView implements AutoCloseable {
    private static final int PART_BYTES = 1 << 20;
    private static final int PART_ITEMS = 4_096;

    private final KvStateMachine shard;
    private final StateView view;
    private final long index;
    private final long revision;
    private final long timeMs;

    KvView(KvStateMachine shard, StateView view, long index, long revision, long timeMs) {
        this.shard = shard;
        this.view = view;
        this.index = index;
        this.revision = revision;
        this.timeMs = timeMs;
    }

    /** Log index of the {@link VerifyCommand} that this view was made for, otherwise 0. */
    public long index() {
        return index;
    }

    /** Revision of the shard. */
    public long revision() {
        return revision;
    }

    /** Time of the shard in milliseconds since 1970, which decides whether an item has expired. */
    public long timeMs() {
        return timeMs;
    }

    /**
     * Returns the next items in the order of their keys, about a mebibyte of them.
     *
     * @param after last key of the previous part; empty for the first part
     * @return an empty list at the end
     */
    public List<Item> items(Optional<String> after) throws IOException {
        return shard.walkView(view, iterator -> {
            List<Item> items = new ArrayList<>();
            long bytes = 0;
            if (after.isEmpty()) {
                iterator.seek(new byte[] {Rows.DATA});
            } else {
                byte[] last = Rows.key(Rows.DATA, after.get());
                iterator.seek(Arrays.copyOf(last, last.length + 1));
            }
            while (bytes < PART_BYTES
                    && items.size() < PART_ITEMS
                    && iterator.isValid()
                    && iterator.key()[0] == Rows.DATA) {
                byte[] row = iterator.value();
                items.add(Rows.item(Rows.text(iterator.key()), row, row.length, true));
                bytes += row.length;
                iterator.next();
            }
            return items;
        });
    }

    /** The keyspaces of the shard. */
    public KeyspaceList keyspaces() throws IOException {
        return shard.readKeyspaces(view);
    }

    /**
     * Throws an {@link dev.ashlar.etcd.state.EtcdException} while a backup is being restored into a keyspace.
     */
    public void checkThatNotRestored(int number) throws IOException {
        boolean complete = shard.readKeyspace(view, number, keyspace -> !keyspace.isBeingRestored());
        if (!complete) {
            throw EtcdError.RESTORING.exception();
        }
    }

    /**
     * Returns the next rows that a backup has of a keyspace, about a mebibyte of them.
     *
     * @param last last row of the previous part; empty for the first part
     * @return an empty list at the end
     */
    public List<SavedRow> keyspace(int number, Optional<SavedRow> last) throws IOException {
        return shard.readKeyspace(view, number, keyspace -> keyspace.saved(last));
    }

    /**
     * Whether a row of a keyspace is the copy of a key with a ttl in {@code /v1/kv}. A backup leaves such copies out, since
     * they would outlive the key if it expired during the restore.
     */
    public boolean isCopyOfExpiringKey(int number, SavedRow row) throws IOException {
        String name = JoinedKeys.nameOf(row.getKey().getKv().getKey());
        return number == Keyspaces.DEFAULT
                && !name.isEmpty()
                && shard.meta(view, name).expiresAtMs() != 0
                && isJoined(number);
    }

    /** Whether a keyspace has the keys of {@code /v1/kv}. */
    public boolean isJoined(int number) throws IOException {
        return shard.readKeyspace(view, number, Keyspace::isJoined);
    }

    /** The next keys of the keyspace {@code default}, in their order, about a mebibyte of them; empty at the end. */
    List<KeyValue> defaultKeyspace(ByteString after) throws IOException {
        return shard.readKeyspace(view, Keyspaces.DEFAULT, keyspace -> keyspace.keysAfter(after));
    }

    /**
     * Computes a checksum over every row, including the idempotency window (S3).
     *
     * @param pace receives the number of bytes of each part after it was read; may wait
     */
    public StateChecksum checksum(LongConsumer pace) throws IOException {
        return checksum(pace, new KeyCounts());
    }

    /** As {@link #checksum(LongConsumer)}, and counts the keys on the way. */
    public StateChecksum checksum(LongConsumer pace, KeyCounts keys) throws IOException {
        return shard.checksumOf(view, pace, keys);
    }

    /** Computes a checksum over the items alone. */
    KvChecksum itemsChecksum() throws IOException {
        long hash = 0;
        long count = 0;
        Optional<String> after = Optional.empty();
        for (List<Item> part = items(after); !part.isEmpty(); part = items(after)) {
            for (Item item : part) {
                byte[] key = Rows.key(Rows.DATA, item.key());
                ItemMeta meta = new ItemMeta(item.revision(), item.createRevision(), item.expiresAtMs());
                byte[] row = Rows.item(meta, item.contentType(), item.value());
                hash = Hash64.of(Hash64.of(hash, key, 0, key.length), row, 0, row.length);
                count++;
            }
            after = Optional.of(part.getLast().key());
        }
        return new KvChecksum(revision, hash, count);
    }

    @Override
    public void close() {
        view.close();
    }
}
