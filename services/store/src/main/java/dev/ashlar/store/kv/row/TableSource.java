package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.LeaseRow;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.PastKeys;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.mvcc.Versions;

/** Reader of the newest version of each key, for the HTTP API. It reads the key table or another keyspace. */
public final class TableSource implements KeySource {
    /** The expiry time reported for a key whose lease is being revoked. */
    public static final long ENDED_MS = 1;

    /**
     * Thrown when a version was deleted between its lookup and the read of its value. That happens only to readers
     * without a view.
     */
    public static final class MissingValueException extends IOException {
        private static final long serialVersionUID = 1;

        MissingValueException(long revision) {
            super("the value of revision " + revision + " is missing");
        }
    }

    private final Table table;

    /**
     * The ETag of a key whose version has no revision of the shard; 0 outside the key table, where ETags are revisions
     * of the keyspace.
     */
    private final long firstSequence;

    private final RowKeys rows;

    public TableSource(Table table, KeyTableRow keyTable) {
        this(table, keyTable.getKeyspace(), keyTable.getFirstSequence());
    }

    private TableSource(Table table, int number, long firstSequence) {
        this.table = table;
        this.firstSequence = firstSequence;
        this.rows = new RowKeys(number);
    }

    /** The keys of a keyspace that is not the key table. The caller has checked that it is not being restored. */
    public static TableSource ofKeyspace(Table table, int number) {
        return new TableSource(table, number, 0);
    }

    @Override
    public Optional<StoredKey> get(byte[] name) throws IOException {
        Optional<byte[]> row = table.get(rows.newest(UnsafeByteOperations.unsafeWrap(name)));
        if (row.isEmpty()) {
            return Optional.empty();
        }
        KeyVersion version = Versions.version(row.get());
        return isHidden(version) ? Optional.empty() : Optional.of(stored(name, version));
    }

    /** Whether a key with this newest version is visible to {@link #get}, and has {@code revision} as its ETag. */
    public boolean isAt(KeyVersion newest, long revision) throws IOException {
        return meta(newest).revision() == revision && !isHidden(newest);
    }

    private boolean isHidden(KeyVersion newest) throws IOException {
        return newest.getCreateSequence() == 0 && isRestoring();
    }

    @Override
    public void scan(NameRange range, boolean reverse, Visitor visitor) throws IOException {
        if (range.isEmpty()) {
            return;
        }
        boolean isRestoring = isRestoring();
        Table.Visitor keys = (row, value) -> {
            KeyVersion version = Versions.version(value);
            return (isRestoring && version.getCreateSequence() == 0)
                    || visitor.visit(stored(RowKeys.nameOfNewest(row), version));
        };
        if (reverse) {
            table.scanBackward(low(range), high(range), keys);
        } else {
            table.scan(low(range), high(range), keys);
        }
    }

    /** Outside a restore this scan reads no version. */
    @Override
    public void scanNames(NameRange range, NameVisitor visitor) throws IOException {
        if (range.isEmpty() || isRestoring()) {
            KeySource.super.scanNames(range, visitor);
        } else {
            table.scanLazily(low(range), high(range), (row, _) -> visitor.visit(RowKeys.nameOfNewest(row)));
        }
    }

    private byte[] low(NameRange range) {
        return rows.newest(UnsafeByteOperations.unsafeWrap(range.low()));
    }

    private byte[] high(NameRange range) {
        return range.isOpen() ? rows.end(RowKeys.NEWEST) : rows.newest(UnsafeByteOperations.unsafeWrap(range.high()));
    }

    /**
     * Returns the MVCC revision that readers see; 0 during a restore, whose writes take no revisions. While a large
     * lease is being revoked, this is the revision that the revocation will have: readers see it as complete
     * ({@link WithoutLease}), and no other change is applied until it ends.
     */
    public long revision() throws IOException {
        KeyspaceCounters counters = Keyspace.counters(table, rows.keyspace());
        return counters.getRestoring() ? 0 : counters.getRevision() + (counters.hasRevocation() ? 1 : 0);
    }

    /** The keys at a revision below {@link #revision}; empty if that revision is compacted. */
    public Optional<KeySource> at(long revision) throws IOException {
        return revision < Keyspace.counters(table, rows.keyspace()).getCompacted()
                ? Optional.empty()
                : Optional.of(new PastSource(this, new PastKeys(table, rows, revision)));
    }

    /** Counts the keys in one scan. */
    public long count() throws IOException {
        long[] keys = {0};
        scanNames(NameRange.ALL, _ -> ++keys[0] > 0);
        return keys[0];
    }

    /**
     * Returns the previous version of a key for each of the given changes, which are identified by their ETags. The map
     * omits a change that created the key, or whose previous version a compaction has deleted. Reads the key's versions
     * back to the oldest of the changes.
     */
    public Map<Long, StoredKey> replacedBy(byte[] name, SortedSet<Long> changes) throws IOException {
        ByteString key = UnsafeByteOperations.unsafeWrap(name);
        Optional<byte[]> newest = table.get(rows.newest(key));
        KeyVersion[] successor = {newest.isPresent() ? Versions.version(newest.get()) : KeyVersion.getDefaultInstance()
        };
        Map<Long, StoredKey> replaced = new HashMap<>();
        table.scanBackward(rows.older(key, 0, 0), rows.older(key, Long.MAX_VALUE, 0), (row, value) -> {
            KeyVersion version = Versions.version(value);
            // A compaction may have deleted a version between the two.
            boolean isAdjacent = version.getReplacedAt() == successor[0].getModRevision();
            if (isAdjacent && !version.getDeleted() && changes.contains(successor[0].getSequence())) {
                replaced.put(successor[0].getSequence(), stored(name, version));
            }
            successor[0] = version;
            return version.getSequence() >= changes.first();
        });
        return replaced;
    }

    /** The ETags of a key's latest {@code max} puts and deletions from {@code from} to {@code to}, both inclusive. */
    public NavigableSet<Long> changesOf(byte[] name, long from, long to, int max) throws IOException {
        ByteString key = UnsafeByteOperations.unsafeWrap(name);
        NavigableSet<Long> changes = new TreeSet<>();
        Table.Visitor versions = (_, row) -> {
            long revision = Versions.version(row).getSequence();
            if (revision >= from && revision <= to) {
                changes.add(revision);
            }
            return revision > from && changes.size() < max;
        };
        Optional<byte[]> newest = table.get(rows.newest(key));
        if (newest.isEmpty() || versions.visit(name, newest.get())) {
            table.scanBackward(rows.older(key, 0, 0), rows.older(key, Long.MAX_VALUE, 0), versions);
        }
        return changes;
    }

    /** While a backup is being restored, {@code /v1/kv} sees only the keys that were written through {@code /v1/kv}. */
    private boolean isRestoring() throws IOException {
        return firstSequence != 0 && Keyspace.counters(table, rows.keyspace()).getRestoring();
    }

    @Override
    public long endMs(StoredKey key) throws IOException {
        if (key.lease() == 0) {
            return key.meta().expiresAtMs();
        }
        Optional<byte[]> lease = table.get(rows.lease(key.lease()));
        if (lease.isEmpty()) {
            return isRestoring() ? 0 : ENDED_MS; // A restore writes the leases after the keys.
        }
        return LeaseRow.parseFrom(lease.get()).getExpiresAtMs();
    }

    StoredKey stored(byte[] name, KeyVersion version) {
        return stored(name, version, new StoredKey.Value() {
            @Override
            public byte[] read() throws IOException {
                return value(version).toByteArray();
            }

            @Override
            public Optional<byte[]> row() {
                return rows.valueOf(version);
            }
        });
    }

    /** Converts a version to a {@link StoredKey}, for a caller that already has the value. */
    public StoredKey stored(byte[] name, KeyVersion version, StoredKey.Value value) {

        return new StoredKey(
                name,
                meta(version),
                contentType(version),
                version.getLease(),
                version.getCreateSequence() == 0 && version.getValueBytes() == 0
                        ? StoredKey.UNKNOWN
                        : version.getValueBytes(),
                version.getBytes(),
                value);
    }

    public ItemMeta meta(KeyVersion version) {
        if (firstSequence == 0) {
            return new ItemMeta(version.getModRevision(), version.getCreateRevision(), version.getExpiresAtMs());
        }
        long revision = version.getSequence() == 0 ? firstSequence : version.getSequence();
        long created = version.getCreateSequence() == 0 ? revision : version.getCreateSequence();
        return new ItemMeta(revision, created, version.getExpiresAtMs());
    }

    public static String contentType(KeyVersion version) {
        return ContentTypes.ofStored(version.getContentType());
    }

    private ByteString value(KeyVersion version) throws IOException {
        if (version.hasValue()) {
            return version.getValue();
        }
        byte[] change = table.get(rows.change(version.getModRevision(), version.getChange()))
                .orElseThrow(() -> new MissingValueException(version.getModRevision()));
        return Versions.parseChange(change).getKv().getValue();
    }
}
