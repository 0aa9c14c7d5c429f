package dev.ashlar.mvcc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;

/** Reader of a keyspace's changes for watches. Belongs to the thread that may use the table. */
final class ChangeReader {
    /** Length of the end of a change's row key, which holds the revision and the change's number within it. */
    private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;

    /**
     * A change with its revision and number. {@code change} is null for the first change after a page, which is not
     * parsed.
     */
    private record Row(long revision, int number, KeyChange change) {}

    private final Table table;
    private final RowKeys rows;
    private final Versions versions;
    private final KeyspaceCounters counters;

    ChangeReader(Table table, RowKeys rows, Versions versions, KeyspaceCounters counters) {
        this.table = table;
        this.rows = rows;
        this.versions = versions;
        this.counters = counters;
    }

    Changes read(ChangeQuery query) throws IOException {
        List<Row> found = scan(query);
        List<Event> events = new ArrayList<>();
        List<String> types = new ArrayList<>();
        long bytes = 0;
        for (Row row : found) {
            if (row.change() == null) {
                break;
            }
            Event event = event(row.change(), query.prevKv());
            bytes += Changes.bytes(event);
            if (query.contentTypes()) {
                types.add(contentType(row));
                bytes += types.getLast().length();
            }
            if (bytes > query.bytesMax() && (query.isStrict() || !events.isEmpty())) {
                break;
            }
            events.add(event);
        }
        // A keyspace copied from etcd has the keys of its base revision, but not the changes up to that revision.
        long first = counters.hasCopy() ? counters.getCopy().getBase() + 1 : 0;
        long compacted = Math.max(first, counters.getCompacted());
        boolean isUncleaned = counters.getCleaning() && counters.getCleanedTo().isEmpty();
        long intact = isUncleaned ? Math.max(first, counters.getCompactedBefore()) : compacted;
        if (events.size() == found.size()) {
            return new Changes(events, counters.getRevision(), 0, compacted, intact).with(types);
        }
        Row next = found.get(events.size());
        return Changes.before(next.revision(), next.number(), events, query, compacted, intact)
                .with(types);
    }

    /**
     * The changes that may fit into the page, and the first one after them. A page that begins in the middle of a
     * revision contains no later revision.
     */
    private List<Row> scan(ChangeQuery query) throws IOException {
        List<Row> found = new ArrayList<>();
        long[] bytes = new long[1];
        table.scan(
                rows.change(query.revision(), query.change()),
                rows.change(counters.getRevision() + 1, 0),
                (key, value) -> {
                    ByteBuffer place = ByteBuffer.wrap(key, key.length - PLACE_BYTES, PLACE_BYTES);
                    long revision = place.getLong();
                    bytes[0] += value.length + Changes.EVENT_OVERHEAD_BYTES;
                    boolean fits = (found.isEmpty() || bytes[0] <= query.bytesMax())
                            && (query.change() == 0 || revision == query.revision());
                    found.add(new Row(revision, place.getInt(), fits ? Versions.parseChange(value) : null));
                    return fits;
                });
        return found;
    }

    private Event event(KeyChange change, boolean prevKv) throws IOException {
        Event.Builder event = Event.newBuilder()
                .setType(change.getDeleted() ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(change.getKv());
        if (prevKv) {
            before(change).ifPresent(event::setPrevKv);
        }
        return event.build();
    }

    private String contentType(Row row) throws IOException {
        return versions.madeBy(row.change().getKv().getKey(), row.revision(), row.number())
                .map(KeyVersion::getContentType)
                .orElse("");
    }

    private static long revisionOf(KeyChange change) {
        return change.getKv().getModRevision();
    }

    /** The key as it was before a change; empty when it did not exist, or when that revision is compacted. */
    private Optional<KeyValue> before(KeyChange change) throws IOException {
        boolean readable = revisionOf(change) - 1 >= counters.getCompacted();
        return change.getPreviousRevision() == 0 || !readable
                ? Optional.empty()
                : versions.change(change.getPreviousRevision(), change.getPreviousChange())
                        .map(KeyChange::getKv);
    }
}
