package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.Keys;

/**
 * The search with which releases of data format 3 joined the APIs, for tests that write their logs. It finds keys in
 * which {@code /v1/kv} and the keyspace {@code default} differ, on a view of both. Keys that
 * {@code /v1/kv} cannot have make no difference. Only one platform thread at a time may use it.
 */
final class KeyDifferences {
    private static final int KEYS_MAX = 256;
    /** Limit for the values of the named keys, which are read when the log is applied. */
    private static final long BYTES_MAX = 1 << 20;

    private final KvView view;
    private final Deque<Item> items = new ArrayDeque<>();
    private final Deque<KeyValue> others = new ArrayDeque<>();
    private Optional<String> lastItem = Optional.empty();
    private ByteString lastOther = ByteString.EMPTY;
    private boolean allItems;
    private boolean allOthers;

    KeyDifferences(KvView view) {
        this.view = view;
    }

    /** The next keys that differ; empty at the end. */
    List<ByteString> next() throws IOException {
        List<ByteString> found = new ArrayList<>();
        long bytes = 0;
        while (found.size() < KEYS_MAX && bytes < BYTES_MAX && read()) {
            int order = order();
            Optional<Item> item = order <= 0 ? Optional.of(items.remove()) : Optional.empty();
            Optional<KeyValue> other = order >= 0 ? Optional.of(others.remove()) : Optional.empty();
            if (differ(item, other)) {
                found.add(other.map(KeyValue::getKey)
                        .orElseGet(
                                () -> ByteString.copyFromUtf8(item.orElseThrow().key())));
                bytes += item.map(kept -> kept.value().length)
                        .orElseGet(() -> other.orElseThrow().getValue().size());
            }
        }
        return found;
    }

    /** Reads more where nothing is left. Returns whether there is anything to compare. */
    private boolean read() throws IOException {
        if (items.isEmpty() && !allItems) {
            items.addAll(view.items(lastItem));
            allItems = items.isEmpty();
            lastItem = allItems ? lastItem : Optional.of(items.getLast().key());
        }
        if (others.isEmpty() && !allOthers) {
            others.addAll(view.defaultKeyspace(lastOther));
            allOthers = others.isEmpty();
            lastOther = allOthers ? lastOther : others.getLast().getKey();
        }
        return !items.isEmpty() || !others.isEmpty();
    }

    /** Which key is next: below 0 that of {@code /v1/kv}, above 0 that of the keyspace, and 0 when both have it. */
    private int order() {
        if (items.isEmpty() || others.isEmpty()) {
            return items.isEmpty() ? 1 : -1;
        }
        return ByteString.unsignedLexicographicalComparator()
                .compare(
                        ByteString.copyFromUtf8(items.element().key()),
                        others.element().getKey());
    }

    private static boolean differ(Optional<Item> item, Optional<KeyValue> other) {
        if (item.isEmpty()) {
            KeyValue alone = other.orElseThrow();
            return !Keys.nameOf(alone.getKey().toByteArray()).isEmpty()
                    && alone.getValue().size() <= Limits.VALUE_BYTES_MAX;
        }
        return other.isEmpty()
                || !Arrays.equals(
                        other.get().getValue().toByteArray(), item.get().value());
    }
}
