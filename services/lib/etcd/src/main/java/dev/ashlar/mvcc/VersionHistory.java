package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.mvcc.Versions.Found;

/**
 * Reader of the changes of a key, or of a range of keys, since the keyspace's last compaction. It reads only the
 * versions of those keys, and a value only on request. Belongs to the thread that may use the view.
 */
public final class VersionHistory {
    /** Newest revision first. The changes of one revision are in the order of their keys. */
    private static final Comparator<Found> ORDER = Comparator.comparingLong(
                    (Found found) -> -found.version().getModRevision())
            .thenComparing(Found::key, KeyRange::compare)
            .thenComparingInt(found -> -found.version().getChange());

    private final Table table;
    private final RowKeys rows;
    private final Versions versions;
    private final long firstRevision;

    public VersionHistory(Keyspace view) {
        this.table = view.command;
        this.rows = view.rows;
        this.versions = view.versions;
        // A keyspace copied from etcd has the keys of its base revision, but not the changes up to that revision.
        long base = Math.max(Keyspace.FIRST_REVISION, view.counters.getCopy().getBase());
        this.firstRevision = Math.max(base, view.compacted()) + 1;
    }

    /** Returns the latest {@code max} puts and deletions up to revision {@code to} that {@code wanted} accepts. */
    public List<Found> latest(KeyRange range, long to, int max, Predicate<Found> wanted) throws IOException {
        TreeSet<Found> latest = new TreeSet<>(ORDER);
        Versions.Visitor keep = found -> {
            long revision = found.version().getModRevision();
            if (revision >= firstRevision && revision <= to && wanted.test(found)) {
                latest.add(found);
                if (latest.size() > max) {
                    latest.pollLast();
                }
            }
            return true;
        };
        versions.newestIn(range, keep);
        if (!range.isOneKey()) {
            table.scan(
                    range.low(rows, RowKeys.OLDER),
                    range.high(rows, RowKeys.OLDER),
                    (row, value) -> keep.visit(new Found(RowKeys.keyOfOlder(row), Versions.version(value))));
        } else if (to >= firstRevision) {
            ByteString key = range.key();
            table.scanBackward(
                    rows.older(key, firstRevision, 0),
                    rows.older(key, to, Integer.MAX_VALUE),
                    (_, value) -> keep.visit(new Found(key, Versions.version(value))) && latest.size() < max);
        }
        return List.copyOf(latest);
    }

    /** The value that a put has written. */
    public ByteString value(Found put) throws IOException {
        return versions.read(put.key(), put.version())
                .orElseThrow(() -> Versions.missing(put.version()))
                .getValue();
    }

    /** The version that a change has replaced or deleted; empty if the change created the key. */
    public Optional<Found> replacedBy(Found found) throws IOException {
        KeyVersion version = found.version();
        KeyChange change = versions.change(version.getModRevision(), version.getChange())
                .orElseThrow(() -> Versions.missing(version));
        return change.getPreviousRevision() == 0
                ? Optional.empty()
                : versions.madeBy(found.key(), change.getPreviousRevision(), change.getPreviousChange())
                        .map(replaced -> new Found(found.key(), replaced));
    }

    /** Time of the oldest change of any key; 0 if there is none, or if it was made before data format 5. */
    public long sinceMs() throws IOException {
        List<KeyChange> first = new ArrayList<>();
        table.scan(
                rows.change(firstRevision, 0), rows.afterChanges(), (_, row) -> !first.add(Versions.parseChange(row)));
        return first.isEmpty()
                ? 0
                : versions.madeBy(
                                first.getFirst().getKv().getKey(),
                                first.getFirst().getKv().getModRevision(),
                                0)
                        .map(KeyVersion::getAtMs)
                        .orElse(0L);
    }
}
