package dev.ashlar.etcd.state;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import dev.ashlar.etcd.proto.KeyChange;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;

/** Versions of a keyspace's keys, and where their values are. Belongs to the thread that may use the table. */
final class Versions {
    /** Memory for the older versions of one window, and what each takes beside its key. */
    private static final int WINDOW_BYTES = 256 << 10;

    private static final int FOUND_BYTES = 160;

    /** Version of a key. */
    record Found(ByteString key, KeyVersion version) {}

    /** Receiver of keys in their order. Must not read the table. */
    interface Visitor {
        /** Returns whether the search goes on. */
        boolean visit(Found found);
    }

    private final Table table;
    private final Rows rows;
    private final Effort effort;

    Versions(Table table, Rows rows, Effort effort) {
        this.table = table;
        this.rows = rows;
        this.effort = effort;
    }

    /** The newest version of a key; empty when the key does not exist. */
    Optional<KeyVersion> newest(ByteString key) throws IOException {
        Optional<byte[]> row = table.get(rows.newest(key));
        return row.isEmpty() ? Optional.empty() : Optional.of(version(row.get()));
    }

    static KeyVersion version(byte[] row) throws InvalidProtocolBufferException {
        return KeyVersion.parseFrom(row);
    }

    /** The key with the value that it had in a version. */
    KeyValue value(KeyVersion version) throws IOException {
        KeyValue value = change(version.getModRevision(), version.getChange())
                .orElseThrow(() -> new IOException("the value of revision " + version.getModRevision() + " is missing"))
                .getKv();
        effort.bytes(value.getSerializedSize());
        return value;
    }

    /** A change; empty when a compaction has deleted it. */
    Optional<KeyChange> change(long revision, int change) throws IOException {
        Optional<byte[]> row = table.get(rows.change(revision, change));
        return row.isEmpty() ? Optional.empty() : Optional.of(KeyChange.parseFrom(row.get()));
    }

    /** Visits the keys that exist in a range. */
    void newestIn(KeyRange range, Visitor visitor) throws IOException {
        if (range.isOneKey()) {
            effort.row();
            Optional<KeyVersion> newest = newest(range.key());
            newest.ifPresent(version -> visitor.visit(new Found(range.key(), version)));
        } else if (!range.isEmpty()) {
            table.scan(range.low(rows, Rows.NEWEST), range.high(rows, Rows.NEWEST), (row, value) -> {
                effort.row();
                return visitor.visit(new Found(Rows.keyOfNewest(row), version(value)));
            });
        }
    }

    /** Keys that exist in a range. */
    List<Found> newestIn(KeyRange range) throws IOException {
        List<Found> found = new ArrayList<>();
        newestIn(range, one -> {
            effort.retain(one.key().size() + FOUND_BYTES);
            return found.add(one);
        });
        return found;
    }

    /** Visits the keys that existed in a range at a revision. Memory and effort are those of the visited keys. */
    void at(long revision, KeyRange range, Visitor visitor) throws IOException {
        Optional<KeyRange> rest = Optional.of(range).filter(keys -> !keys.isEmpty());
        while (rest.isPresent()) {
            Window window = new Window(revision, rest.get());
            rest = window.visit(visitor) ? window.rest() : Optional.empty();
        }
    }

    /** The first part of a range, whose older versions fit into memory. */
    private final class Window {
        private final long revision;
        private final KeyRange range;
        /** The last older version of each key up to the revision, without deletions. */
        private final Deque<Found> older = new ArrayDeque<>();
        /** First key after the window; empty when the window ends with the range. */
        private Optional<ByteString> next = Optional.empty();

        private ByteString lastKey = ByteString.EMPTY;
        private long bytes;
        private boolean goesOn = true;

        Window(long revision, KeyRange range) throws IOException {
            this.revision = revision;
            this.range = range;
            table.scan(range.low(rows, Rows.OLDER), range.high(rows, Rows.OLDER), this::add);
            older.removeIf(found -> found.version().getDeleted());
        }

        private boolean add(byte[] row, byte[] value) throws IOException {
            ByteString key = Rows.keyOfOlder(row);
            if (!key.equals(lastKey)) {
                if (bytes >= WINDOW_BYTES) {
                    next = Optional.of(key);
                    return false;
                }
                lastKey = key;
                bytes += key.size() + FOUND_BYTES;
            }
            effort.row();
            KeyVersion version = version(value);
            if (version.getModRevision() <= revision) {
                if (!older.isEmpty() && older.peekLast().key().equals(key)) {
                    older.removeLast();
                }
                older.add(new Found(key, version));
            }
            return true;
        }

        /** Returns whether the visitor wants more keys. */
        boolean visit(Visitor visitor) throws IOException {
            newestIn(new KeyRange(range.key(), next.orElse(range.end())), newest -> {
                while (goesOn && order(older.peek(), newest) < 0) {
                    goesOn = visitor.visit(older.remove());
                }
                Found before = order(older.peek(), newest) == 0 ? older.remove() : null;
                Found then = newest.version().getModRevision() <= revision ? newest : before;
                if (goesOn && then != null) {
                    goesOn = visitor.visit(then);
                }
                return goesOn;
            });
            while (goesOn && !older.isEmpty()) {
                goesOn = visitor.visit(older.remove());
            }
            return goesOn;
        }

        Optional<KeyRange> rest() {
            return next.map(key -> new KeyRange(key, range.end()));
        }
    }

    private static int order(Found older, Found newest) {
        return older == null ? 1 : KeyRange.compare(older.key(), newest.key());
    }
}
