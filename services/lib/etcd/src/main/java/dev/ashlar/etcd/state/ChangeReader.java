package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCounters;

/** Reader of a keyspace's changes for watches. Belongs to the thread that may use the table. */
final class ChangeReader {
    /** Size of the changes of one revision from which on the previous values are left out. */
    private static final long CHANGES_BYTES_MAX = 64 << 20;

    private final Table table;
    private final Rows rows;
    private final Versions versions;
    private final KeyspaceCounters counters;

    ChangeReader(Table table, Rows rows, Versions versions, KeyspaceCounters counters) {
        this.table = table;
        this.rows = rows;
        this.versions = versions;
        this.counters = counters;
    }

    /** See {@link Keyspace#changes}. */
    Changes read(long from, boolean before, long bytesMax) throws IOException {
        List<KeyChange> found = new ArrayList<>();
        long[] bytes = new long[1];
        boolean[] full = new boolean[1];
        table.scan(rows.change(from, 0), rows.end(Rows.CHANGE), (row, value) -> {
            KeyChange change = KeyChange.parseFrom(value);
            full[0] = bytes[0] >= bytesMax && revisionOf(found.getLast()) != revisionOf(change);
            if (!full[0]) {
                found.add(change);
                bytes[0] += value.length;
            }
            return !full[0];
        });
        List<Event> events = new ArrayList<>(found.size());
        long size = 0;
        for (KeyChange change : found) {
            if (size >= bytesMax && revisionOf(change) != last(events)) {
                return new Changes(events, last(events), counters.getCompacted());
            }
            Event.Builder event = Event.newBuilder()
                    .setType(change.getDeleted() ? Event.EventType.DELETE : Event.EventType.PUT)
                    .setKv(change.getKv());
            if (before && size < CHANGES_BYTES_MAX) {
                before(change).ifPresent(event::setPrevKv);
            }
            events.add(event.build());
            size += events.getLast().getSerializedSize();
        }
        return new Changes(
                events, full[0] ? revisionOf(found.getLast()) : counters.getRevision(), counters.getCompacted());
    }

    private static long last(List<Event> events) {
        return events.getLast().getKv().getModRevision();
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
