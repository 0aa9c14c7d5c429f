package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.LongConsumer;

import com.google.protobuf.ByteString;

import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.UnreadRow;
import dev.ashlar.raft.state.Hash64;
import dev.ashlar.raft.state.StateChecksum;
import dev.ashlar.raft.state.StateView;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.KeyCounts;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.KvChecksum;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;

/**
 * Read snapshot of a whole shard, which is read in parts while the shard keeps applying entries. Only one platform
 * thread at a time may use it. Reads fail when the replica is closed or replaced by a Raft snapshot in the meantime.
 * Keys and values do not enter the block cache.
 */
public final class KvView implements AutoCloseable {
    private static final int PART_BYTES = 1 << 20;
    private static final int PART_ITEMS = 4_096;

    private final ShardReader shard;
    private final StateView view;
    private final ReadAhead rows;
    private final long index;
    private final long revision;
    private final long timeMs;
    private Optional<KeySource> source = Optional.empty();

    KvView(ShardReader shard, StateView view, long index, long revision, long timeMs) {
        this.shard = shard;
        this.view = view;
        this.rows = new ReadAhead(shard.coldRowsOf(view));
        this.index = index;
        this.revision = revision;
        this.timeMs = timeMs;
    }

    /** Log index of the {@code VerifyCommand} that this view was made for, otherwise 0. */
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
     * Returns the next items for a backup, in the order of their keys: about a mebibyte of them. An item's expiry is
     * that of its own TTL, never that of a lease. Keys that {@code /v1/kv} could not write again, and those of a lease
     * that is being revoked, are left out.
     *
     * @param after last key of the previous part; empty for the first part
     * @return an empty list at the end
     */
    public List<Item> items(Optional<String> after) throws IOException {
        KeySource keys = keys();
        List<Item> items = new ArrayList<>();
        Optional<byte[]> last = after.map(Keys::bytes);
        while (items.isEmpty()) {
            List<StoredKey> part = part(keys, last.map(NameRange.ALL::after).orElse(NameRange.ALL));
            if (part.isEmpty()) {
                break;
            }
            rows.load(part.stream().flatMap(key -> key.value().row().stream()).toList());
            for (StoredKey key : part) {
                item(key).ifPresent(items::add);
            }
            last = Optional.of(part.getLast().name());
        }
        return items;
    }

    /** See {@link TableSource#replacedBy}. Older data formats keep no replaced versions. */
    Map<Long, StoredKey> replacedBy(String key, SortedSet<Long> changes) throws IOException {
        Optional<KeyTableRow> table = ShardKeys.keyTable(rows);
        return table.isEmpty() ? Map.of() : new TableSource(rows, table.get()).replacedBy(Keys.bytes(key), changes);
    }

    /** Reads one key of {@code /v1/kv}. */
    public Optional<Item> get(String name) throws IOException {
        Optional<StoredKey> key = keys().get(Keys.bytes(name));
        return key.isEmpty() ? Optional.empty() : item(key.get());
    }

    /** Counts the keys of a keyspace with a full scan, which can be slow. */
    public long countKeys(int number) throws IOException {
        return TableSource.ofKeyspace(rows, number).count();
    }

    private static Optional<Item> item(StoredKey key) throws IOException {
        String name = Keys.nameOf(key.name());
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(key.item(name, key.meta().expiresAtMs()))
                        .filter(item -> item.value().length <= Limits.VALUE_BYTES_MAX);
    }

    private static List<StoredKey> part(KeySource keys, NameRange range) throws IOException {
        List<StoredKey> part = new ArrayList<>();
        long[] bytes = new long[1];
        keys.scan(range, false, key -> {
            part.add(key);
            bytes[0] += key.name().length + (long) key.storedBytes();
            return bytes[0] < PART_BYTES && part.size() < PART_ITEMS;
        });
        return part;
    }

    /** Counts the keys of {@code /v1/kv} with a full scan, which can be slow. */
    public long countKeys() throws IOException {
        if (keys() instanceof TableSource table) {
            return table.count();
        }
        long count = 0;
        for (List<StoredKey> part = part(keys(), NameRange.ALL);
                !part.isEmpty();
                part = part(keys(), NameRange.ALL.after(part.getLast().name()))) {
            count += part.size();
        }
        return count;
    }

    private KeySource keys() throws IOException {
        if (source.isEmpty()) {
            source = Optional.of(shard.keysOf(rows));
        }
        return source.get();
    }

    /** Whether a restore has closed the keys to clients. */
    public boolean isClosed() throws IOException {
        return shard.isClosed(view);
    }

    /**
     * Whether the key {@value ShardManifest#RESTORE_MARK} says that a restore has begun, although the keys are open. In
     * data format 4 that restore has ended, or has written nothing. Older formats cannot close their keys, so there the
     * key is the only sign of an unfinished restore.
     */
    public boolean hasStaleRestoreMark() throws IOException {
        return ShardKeys.keyTable(rows)
                        .filter(table -> !table.getMigrating() && !table.getClosed())
                        .isPresent()
                && get(ShardManifest.RESTORE_MARK)
                        .filter(mark -> new String(mark.value(), StandardCharsets.UTF_8)
                                .startsWith(ShardManifest.RESTORE_BEGUN))
                        .isPresent();
    }

    /** The keyspaces of the shard. */
    public KeyspaceList keyspaces() throws IOException {
        return shard.readKeyspaces(view);
    }

    /**
     * Throws an {@link dev.ashlar.mvcc.EtcdException} while a backup is being restored into a keyspace.
     */
    public void checkThatNotRestored(int number) throws IOException {
        boolean complete = shard.readKeyspace(view, number, keyspace -> !keyspace.isBeingRestored());
        if (!complete) {
            throw EtcdError.RESTORING.exception();
        }
    }

    /**
     * Row of a keyspace for a backup.
     *
     * @param item the same key as {@link #items} returns it, if the keyspace is the key table
     * @param isCopyOfExpiringKey whether {@code /v1/kv} has the key with a TTL. A backup leaves such a row out, since
     *     the row would outlive a key that expires during the restore. A key that is too large to be an item keeps its
     *     row, and loses its TTL
     * @param expiresAtMs the end of the TTL of a key outside the key table; otherwise 0
     */
    public record Saved(SavedRow row, Optional<Item> item, boolean isCopyOfExpiringKey, long expiresAtMs) {}

    /**
     * Returns the next rows of a keyspace for a backup, about a mebibyte of them.
     *
     * @param last last row of the previous part; empty for the first part
     * @return an empty list at the end
     */
    public List<Saved> keyspace(int number, Optional<SavedRow> last) throws IOException {
        Keyspace keyspace = Keyspace.view(rows, number);
        Optional<TableSource> table = keyTable(number);
        boolean hasCopies = table.isEmpty() && number == Keyspaces.DEFAULT && keyspace.isJoined();
        List<UnreadRow> part = keyspace.saved(last);
        RowKeys layout = new RowKeys(number);
        rows.load(part.stream()
                .flatMap(unread -> unread.version().flatMap(layout::valueOf).stream())
                .toList());
        List<Saved> saved = new ArrayList<>(part.size());
        for (UnreadRow unread : part) {
            saved.add(read(unread, table, hasCopies));
        }
        return saved;
    }

    private Saved read(UnreadRow unread, Optional<TableSource> table, boolean hasCopies) throws IOException {
        SavedRow row = unread.content().read();
        KeyValue kv = row.getKey().getKv();
        long expiresAtMs = table.isPresent() || hasCopies
                ? 0
                : unread.version().map(KeyVersion::getExpiresAtMs).orElse(0L);
        if (!row.hasKey() || kv.getValue().size() > Limits.VALUE_BYTES_MAX) {
            return new Saved(row, Optional.empty(), false, expiresAtMs);
        }
        byte[] name = kv.getKey().toByteArray();
        if (table.isEmpty()) {
            return new Saved(
                    row,
                    Optional.empty(),
                    hasCopies && keys().get(name).filter(KvView::hasTtl).isPresent(),
                    expiresAtMs);
        }
        StoredKey key = table.get().stored(name, unread.version().orElseThrow(), kv.getValue()::toByteArray);
        return new Saved(row, item(key), hasTtl(key), 0);
    }

    private static boolean hasTtl(StoredKey key) {
        return key.meta().expiresAtMs() != 0;
    }

    /**
     * Whether a keyspace is the fully migrated key table. Before data format 4, a keyspace has at most copies of the
     * keys of {@code /v1/kv}.
     */
    public boolean isKeyTable(int number) throws IOException {
        return keyTable(number).isPresent();
    }

    private Optional<TableSource> keyTable(int number) throws IOException {
        return ShardKeys.keyTable(rows)
                .filter(row -> row.getKeyspace() == number && !row.getMigrating())
                .map(row -> new TableSource(rows, row));
    }

    /** Whether a keyspace holds an unfinished copy of an etcd, made by {@code ashlar migrate}. */
    public boolean isBeingCopied(int number) throws IOException {
        return shard.readKeyspace(view, number, Keyspace::isBeingCopied);
    }

    /** See {@link Keyspace#isHttpOnly}. */
    public boolean isHttpOnly(int number) throws IOException {
        return shard.readKeyspace(view, number, Keyspace::isHttpOnly);
    }

    /** Whether a keyspace shares its keys with {@code /v1/kv}. See {@link Keyspace#isJoined}. */
    public boolean isJoined(int number) throws IOException {
        return shard.readKeyspace(view, number, Keyspace::isJoined);
    }

    /** The next keys of the keyspace {@code default}, in their order, about a mebibyte of them; empty at the end. */
    public List<KeyValue> defaultKeyspace(ByteString after) throws IOException {
        return Keyspace.view(rows, Keyspaces.DEFAULT).keysAfter(after);
    }

    /**
     * Computes a checksum over every row, including the idempotency window (S3).
     *
     * @param pace receives the number of bytes of each part after it was read; may block to throttle the scan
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
