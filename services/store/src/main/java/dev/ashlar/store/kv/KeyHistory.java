package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.rocksdb.RocksIterator;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.mvcc.KeyRange;
import dev.ashlar.mvcc.VersionHistory;
import dev.ashlar.mvcc.Versions.Found;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.history.HistorySearch;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;

/**
 * The latest changes of a key, or of several, as far as they are retained: in the shard's history for the key table,
 * and in the versions since the last compaction for any other keyspace.
 *
 * @param sinceMs time of the oldest change of any key in the history; 0 when there is none
 * @param changes newest first
 * @param more whether the history has older changes, too
 */
public record KeyHistory(long sinceMs, List<Change> changes, boolean more) {
    /** A byte that is higher than any in UTF-8. */
    private static final ByteString ABOVE_UTF8 = ByteString.copyFrom(new byte[] {(byte) 0xff});

    /**
     * One change.
     *
     * @param atMs by the clock of the shard, in milliseconds since 1970
     * @param previous the item that the change replaced, if the query asks for it
     */
    public record Change(long atMs, HistoryEvent event, Optional<Item> previous) {
        private int bytes() {
            return Stream.concat(event.item().stream(), previous.stream())
                    .mapToInt(item -> item.value().length)
                    .sum();
        }
    }

    /**
     * Selection of the changes that a client requests.
     *
     * @param name a key, or a prefix
     * @param deleted whether only deletions are wanted
     * @param to newest revision that is wanted
     * @param after at revision {@code to}, only keys above this one are wanted
     * @param previous whether each change has the item that it replaced
     * @param bytesMax how many bytes the values may have together, unless a single change has more
     */
    public record Query(
            String name,
            boolean isPrefix,
            boolean deleted,
            long to,
            String after,
            boolean previous,
            int changesMax,
            long bytesMax) {
        private boolean wants(long revision, ByteString key, boolean isDeletion) {
            return (isDeletion || !deleted)
                    && (revision < to || (revision == to && KeyRange.compare(key, ByteString.copyFromUtf8(after)) > 0));
        }

        private boolean wantsEvent(long revision, String key, boolean isDeletion) {
            return (isPrefix ? key.startsWith(name) : key.equals(name))
                    && wants(revision, ByteString.copyFromUtf8(key), isDeletion);
        }

        /** Leaves out the keys that the HTTP API cannot name. */
        private boolean wants(Found found) {
            return wants(
                            found.version().getModRevision(),
                            found.key(),
                            found.version().getDeleted())
                    && found.key().size() <= Limits.KEY_BYTES_MAX
                    && found.key().isValidUtf8();
        }
    }

    /** Reads the versions of the keys of a keyspace that is not the key table. */
    static KeyHistory ofKeyspace(VersionHistory versions, Query query) throws IOException {
        ByteString name = ByteString.copyFromUtf8(query.name());
        KeyRange range = new KeyRange(name, query.isPrefix() ? name.concat(ABOVE_UTF8) : ByteString.EMPTY);
        List<Found> found = versions.latest(range, query.to(), query.changesMax() + 1, query::wants);
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        for (Found one : found.subList(0, Math.min(found.size(), query.changesMax()))) {
            Change change = change(versions, one, query.previous());
            bytes += change.bytes();
            if (bytes > query.bytesMax() && !changes.isEmpty()) {
                break;
            }
            changes.add(change);
        }
        // The next page begins after a revision and a key. So a transaction's changes of one key stay together.
        int end = changes.size();
        while (end > 0 && end < found.size() && isSameKeyAndRevision(found.get(end - 1), found.get(end))) {
            end--;
        }
        List<Change> page = end == 0 ? changes : changes.subList(0, end);
        return new KeyHistory(versions.sinceMs(), List.copyOf(page), page.size() < found.size());
    }

    private static boolean isSameKeyAndRevision(Found one, Found other) {
        return one.key().equals(other.key())
                && one.version().getModRevision() == other.version().getModRevision();
    }

    private static Change change(VersionHistory versions, Found found, boolean withPrevious) throws IOException {
        KeyVersion version = found.version();
        HistoryEvent event = new HistoryEvent(
                version.getModRevision(),
                version.getDeleted() ? HistoryEvent.Kind.DELETE : HistoryEvent.Kind.PUT,
                found.key().toStringUtf8(),
                version.getDeleted() ? Optional.empty() : Optional.of(item(versions, found)));
        Optional<Found> replaced = withPrevious ? versions.replacedBy(found) : Optional.empty();
        return new Change(
                version.getAtMs(),
                event,
                replaced.isEmpty() ? Optional.empty() : Optional.of(item(versions, replaced.get())));
    }

    private static Item item(VersionHistory versions, Found put) throws IOException {
        KeyVersion version = put.version();
        return new Item(
                put.key().toStringUtf8(),
                versions.value(put).toByteArray(),
                TableSource.contentType(version),
                version.getModRevision(),
                version.getCreateRevision(),
                0);
    }

    /**
     * Reads the shard's history. The versions in the key table are no substitute: they lack the times of changes before
     * data format 5, and the changes of a restore.
     *
     * @param candidates see {@link HistorySearch}
     */
    static KeyHistory ofShard(RocksIterator iterator, LongUnaryOperator candidates, Query query) throws IOException {
        HistorySearch search = new HistorySearch(
                iterator,
                revision -> candidates.applyAsLong(Math.min(revision, query.to())),
                query::wantsEvent,
                query.changesMax() + 1);
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        for (Optional<HistorySearch.Match> match = search.next(); match.isPresent(); match = search.next()) {
            Change change = new Change(match.get().atMs(), match.get().event(), Optional.empty());
            bytes += change.bytes();
            if (changes.size() == query.changesMax() || (bytes > query.bytesMax() && !changes.isEmpty())) {
                return new KeyHistory(search.sinceMs(), List.copyOf(changes), true);
            }
            changes.add(change);
        }
        return new KeyHistory(search.sinceMs(), List.copyOf(changes), false);
    }

    /**
     * Adds the items that the changes replaced, as far as the key table still has them. The puts that wrote those items
     * may have left the history long ago. Drops the oldest changes to stay within {@code bytesMax}.
     */
    KeyHistory withPrevious(KvReader replica, long bytesMax) throws IOException {
        Map<String, SortedSet<Long>> revisions = new HashMap<>();
        for (Change change : changes) {
            revisions
                    .computeIfAbsent(change.event().key(), first -> new TreeSet<>())
                    .add(change.event().revision());
        }
        try (KvView view = replica.view()) {
            Map<Long, StoredKey> replaced = new HashMap<>();
            for (Map.Entry<String, SortedSet<Long>> key : revisions.entrySet()) {
                replaced.putAll(view.replacedBy(key.getKey(), key.getValue()));
            }
            List<Change> kept = new ArrayList<>();
            long bytes = 0;
            for (Change change : changes) {
                HistoryEvent event = change.event();
                StoredKey before = replaced.get(event.revision());
                Change whole = before == null
                        ? change
                        : new Change(change.atMs(), event, Optional.of(before.item(event.key(), 0)));
                bytes += whole.bytes();
                if (bytes > bytesMax && !kept.isEmpty()) {
                    break;
                }
                kept.add(whole);
            }
            return new KeyHistory(sinceMs, kept, more || kept.size() < changes.size());
        }
    }
}
