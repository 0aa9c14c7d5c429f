package dev.ashlar.backup.file;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.backup.ShardSummary;

/** What a logical backup contains, as found by reading it to its verified end. */
public final class Contents implements Backup {
    public static final String RESTORE_MARK = ShardManifest.RESTORE_MARK;

    public static final String DEFAULT = "default";

    /** Small, so that the payload of a frame bypasses the buffer. */
    private static final int BUFFER_BYTES = 8 << 10;

    /** A keyspace of etcd's API. */
    public static final class Keyspace {
        private final String name;
        private final Optional<BackupItem> limits;
        private long keyRows;
        private long expiringRows;
        private long rowBytes;
        private long revision;
        private boolean isHttpOnly = true;

        private Keyspace(String name, Optional<BackupItem> limits) {
            this.name = name;
            this.limits = limits;
        }

        public String name() {
            return name;
        }

        /** The item with its quota and request rate, which {@code default} has only if they were set. */
        public Optional<BackupItem> limits() {
            return limits;
        }

        /** Number of keys; 0 if the rows only add etcd's revisions to keys that {@code /v1/kv} has written. */
        public long keys() {
            return isHttpOnly ? 0 : keyRows;
        }

        /** False for a keyspace that nobody had changed. */
        public boolean hasRows() {
            return rowBytes > 0;
        }

        private void count(EtcdRow row, long ttlMs) throws IOException {
            expiringRows += ttlMs == 0 ? 0 : 1;
            rowBytes += row.bytes().length;
            keyRows += row.isKey() ? 1 : 0;
            revision = row.isRevision() ? row.revision() : revision;
            // Release 0.2.0 writes no mark: it saves the revision of such a keyspace and no other row.
            isHttpOnly = row.isHttpOnlyEnd() || (isHttpOnly && row.isRevision());
        }
    }

    /** Receives the items of a backup in their order. */
    @FunctionalInterface
    public interface Visitor<E extends Exception> {
        /** @param keyspace the keyspace to which the item belongs, if it {@link BackupItem#isOfKeyspace} */
        void visit(BackupItem item, String keyspace) throws IOException, E;
    }

    /** The items of a backup, one at a time. */
    static final class Cursor {
        private final BackupReader reader;
        private Iterator<BackupItem> frame = Collections.emptyIterator();

        private Cursor(BackupReader reader) {
            this.reader = reader;
        }

        boolean hasNext() throws IOException {
            if (!frame.hasNext()) {
                frame = reader.next().iterator();
            }
            return frame.hasNext();
        }

        BackupItem next() {
            return frame.next();
        }
    }

    private final Map<String, Keyspace> keyspaces = new LinkedHashMap<>();
    private final BackupReader reader;
    private Optional<String> mark = Optional.empty();
    private long keysWithoutTtl;
    private long keyBytes;
    private long expiringBytes;
    private boolean isInterleaved;

    private Contents(InputStream in, Progress progress) throws IOException {
        reader = new BackupReader(new BufferedInputStream(progress.counting(in), BUFFER_BYTES));
        read(new Cursor(reader), (item, keyspace) -> {
            progress.add(item.isOfKeyspace() ? 0 : 1, 0);
            count(item, keyspace);
        });
        progress.add(allKeys() - keys(), 0);
        progress.done();
    }

    /** Reads a backup to its end. Fails unless it is complete and intact. */
    public static Contents verify(InputStream in, Progress progress) throws IOException {
        return new Contents(in, progress);
    }

    public static Contents verify(Path file, Progress progress) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            progress.expect("reading", Files.size(file));
            return verify(in, progress);
        }
    }

    /**
     * Reads this backup again, item by item, without SHA-256. Another backup fails before its first item, a damaged frame
     * before its items, and any other change at the end.
     */
    public <E extends Exception> void read(Path file, Visitor<E> visitor) throws IOException, E {
        try (InputStream in = Files.newInputStream(file)) {
            Cursor again = reread(in);
            read(again, visitor);
            requireSame(again.reader.fingerprint() == reader.fingerprint());
        }
    }

    Cursor reread(InputStream in) throws IOException {
        BackupReader again = BackupReader.ofVerified(new BufferedInputStream(in, BUFFER_BYTES));
        requireSame(again.header().equals(header()));
        return new Cursor(again);
    }

    private static void requireSame(boolean isSame) throws BackupException {
        if (!isSame) {
            throw new BackupException("the file is no longer the backup that was verified");
        }
    }

    private static <E extends Exception> void read(Cursor items, Visitor<E> visitor) throws IOException, E {
        String keyspace = DEFAULT;
        while (items.hasNext()) {
            BackupItem item = items.next();
            keyspace = item.beginsKeyspace() ? item.keyspaceName() : keyspace;
            visitor.visit(item, keyspace);
        }
    }

    private void count(BackupItem item, String keyspace) throws IOException {
        if (item.beginsKeyspace()) {
            keyspaces.put(keyspace, new Keyspace(keyspace, Optional.of(item)));
        } else if (item.isOfKeyspace()) {
            keyspaces
                    .computeIfAbsent(keyspace, name -> new Keyspace(name, Optional.empty()))
                    .count(new EtcdRow(item.value()), item.ttlMs());
        } else {
            isInterleaved |= keyspaces.containsKey(DEFAULT) && keyspaces.get(DEFAULT).keyRows > 0;
            keysWithoutTtl += item.ttlMs() == 0 ? 1 : 0;
            keyBytes += item.payloadBytes();
            expiringBytes += item.ttlMs() == 0 ? 0 : item.payloadBytes();
            if (item.key().equals(RESTORE_MARK)) {
                mark = Optional.of(new String(item.value(), StandardCharsets.UTF_8));
            }
        }
    }

    @Override
    public BackupHeader header() {
        return reader.header();
    }

    @Override
    public long keys() {
        return reader.shards().stream().mapToLong(ShardSummary::items).sum();
    }

    @Override
    public long keysInBothCounts() {
        return sharesKeys() ? Math.min(keysWithoutTtl, keysOfDefault()) : 0;
    }

    @Override
    public long etcdKeys() {
        return keyspaces.values().stream().mapToLong(Keyspace::keys).sum();
    }

    public Collection<Keyspace> keyspaces() {
        return Collections.unmodifiableCollection(keyspaces.values());
    }

    public Optional<Keyspace> keyspace(String name) {
        return Optional.ofNullable(keyspaces.get(name));
    }

    /** Size of the keys and values of {@code /v1/kv}. */
    public long keyBytes() {
        return keyBytes;
    }

    /** The part of {@link #keyBytes} that has a ttl. */
    public long expiringBytes() {
        return expiringBytes;
    }

    /** Approximate size of the rows that a restore sends to a keyspace. */
    public long rowBytes(String name) {
        return name.equals(DEFAULT) && lacksRowsOfSharedKeys()
                ? keyBytes - expiringBytes
                : keyspace(name).map(saved -> saved.rowBytes).orElse(0L);
    }

    /** Number of the keys without a ttl that a keyspace has after a restore into as many shards. */
    public long lastingKeys(String name) {
        long saved = keyspace(name).map(each -> each.keys() - each.expiringRows).orElse(0L);
        return name.equals(DEFAULT) && header().shards() == 1 ? Math.max(saved, keysWithoutTtl) : saved;
    }

    /** Number of keys that are saved as those of the keyspace {@code default}. */
    public long keysOfDefault() {
        return keyspaces.containsKey(DEFAULT) ? keyspaces.get(DEFAULT).keys() : 0;
    }

    /** Whether the keys of {@code /v1/kv} were also those of the keyspace {@code default}, as with one shard. */
    public boolean sharesKeys() {
        return header().shards() == 1 && keys() > 0 && keyspaces.containsKey(DEFAULT);
    }

    /** Whether keys of {@code /v1/kv} follow rows of {@code default}, as in a compact backup. */
    boolean isInterleaved() {
        return isInterleaved;
    }

    /** Whether both APIs shared their keys, and clients of etcd's API have at most read them. */
    public boolean isHttpOnly() {
        return sharesKeys() && keyspaces.get(DEFAULT).isHttpOnly;
    }

    /** Whether the shared keys have no rows in {@code default}, as in backups of release 0.2.0. */
    public boolean lacksRowsOfSharedKeys() {
        return sharesKeys() && keysWithoutTtl > 0 && keyspaces.get(DEFAULT).keyRows == 0;
    }

    /** Revision at which the keyspace {@code default} was saved. Only for a backup that {@link #sharesKeys}. */
    public long revisionOfDefault() {
        return keyspaces.get(DEFAULT).revision;
    }

    /** Whether this is what {@code etcdctl snapshot save} has written of a keyspace other than {@code default}. */
    public boolean isSnapshotOfNamedKeyspace() {
        return reader.isSnapshot() && keys() == 0 && keyspaces.size() == 1 && !keyspaces.containsKey(DEFAULT);
    }

    /** Revision above which the shards of a cluster begin that is restored now. */
    public long restoredAbove() {
        return reader.restoredAbove(System.currentTimeMillis());
    }

    /** The lowest {@link #restoredAbove} of any earlier restore. */
    public long restoredAboveAtLeast() {
        long saved =
                reader.shards().stream().mapToLong(ShardSummary::revision).max().orElse(0);
        return Math.max(saved + 1, BackupReader.revisionAfter(0));
    }

    @Override
    public Optional<String> restoreMark() {
        return mark;
    }
}
