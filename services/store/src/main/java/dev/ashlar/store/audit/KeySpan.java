package dev.ashlar.store.audit;

import com.google.protobuf.ByteString;

import dev.ashlar.access.audit.LogLine;

/** The keys of a request, as fields of a log line. */
@FunctionalInterface
public interface KeySpan {
    KeySpan NONE = line -> line;

    LogLine addTo(LogLine line);

    /** The keys with a prefix, as the HTTP API names them. The empty prefix means all keys. */
    static KeySpan prefix(String prefix) {
        return line -> prefix.isEmpty() ? line.add("all", "true") : line.add("prefix", prefix);
    }

    /** A key or a range, as etcd's API names them. */
    static KeySpan range(ByteString key, ByteString rangeEnd) {
        return line -> line.add("key", text(key)).add("range_end", text(rangeEnd));
    }

    /** A key of etcd's API may have a megabyte, of which a line shows the beginning. */
    private static String text(ByteString key) {
        return key.substring(0, Math.min(key.size(), 2_048)).toStringUtf8();
    }
}
