package dev.ashlar.cli.command;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.KeyPage;
import dev.ashlar.client.http.LockKeys;

/**
 * Compares the keys of an import with the cluster, for {@code diff}, {@code import --dry-run} and {@code import
 * --prune}. Holds in memory the input's keys with at most 128 bytes of each value, and one page of the cluster's keys.
 */
final class Comparison {
    /** The result of comparing one key between the import file and the cluster. */
    enum Change {
        CREATE,
        REPLACE,
        DELETE,
        ONLY_IN_CLUSTER,
        /** The key has the same value and content type in the input and in the cluster. */
        SAME
    }

    /**
     * A value of the input or of the cluster.
     *
     * @param content the value itself, or the SHA-256 hash of one above {@code KEPT_BYTES_MAX}
     * @param start the first characters of a hashed value; otherwise null
     * @param contentType empty if the input gives none
     */
    @SuppressWarnings("ArrayRecordComponent") // Compared by hasContentOf.
    record Value(byte[] content, int bytes, String start, String contentType, boolean expires) {
        boolean hasContentOf(Value other) {
            return bytes == other.bytes && Arrays.equals(content, other.content);
        }

        String preview() {
            return start == null ? ValuePreview.of(content) : start;
        }
    }

    /** Receives each compared key with its values in the cluster and in the import file. A missing value is null. */
    interface Listener {
        void accept(Change change, String key, Value cluster, Value input);
    }

    private static final int KEPT_BYTES_MAX = 128;

    private final MessageDigest digest = sha256();

    /** The values of the import file, by key. Null stands for a key that the import deletes. */
    private final Map<String, Value> wanted = new HashMap<>();

    /** The keys in the order of the input. A native executable's collector is slow to copy a linked map. */
    private final List<String> order = new ArrayList<>();

    private String lastContentType = "";

    /**
     * Adds one operation (put or delete) from the import file, to be compared with the cluster's keys. If a key occurs
     * twice, the last operation wins.
     */
    void add(BulkItem item) {
        if (!wanted.containsKey(item.key())) {
            order.add(item.key());
        }
        wanted.put(
                item.key(),
                item.deletes()
                        ? null
                        : summary(
                                item.value(),
                                shared(item.contentType()),
                                item.options().containsKey("ttl")));
    }

    /**
     * Reads the cluster's keys, compares them with the import file, and reports each result to the listener. May be
     * called only once.
     *
     * @param scope a prefix under which keys that exist only in the cluster are reported too, except those of locks;
     *     null to compare only the file's keys
     */
    void run(ApiClient stores, String scope, KeyPages.Allowed allowed, Listener listener) throws InterruptedException {
        if (scope == null && wanted.isEmpty()) {
            return;
        }
        String prefix = scope == null ? commonPrefix() : scope;
        KeyPages pages = new KeyPages(
                stores,
                prefix.isEmpty() ? Map.of() : Map.of("prefix", prefix),
                null,
                scope == null ? new KeyPages.Allowed(true, allowed.noSnapshot()) : allowed);
        for (List<KeyPage.Key> keys = pages.next(); !keys.isEmpty(); keys = pages.next()) {
            for (KeyPage.Key item : keys) {
                String key = item.name();
                boolean named = wanted.containsKey(key);
                if (named || (scope != null && !(item.isLeased() && LockKeys.isOfLock(key, item.value())))) {
                    Value input = wanted.remove(key);
                    Value cluster = summary(item.value(), item.contentType(), item.expires());
                    listener.accept(named ? change(cluster, input) : Change.ONLY_IN_CLUSTER, key, cluster, input);
                }
            }
        }
        // An omitted name cannot be that of an input key. An omitted value can belong to one that was not found.
        if (pages.hasOmitted() && !pages.hasSnapshots() && !wanted.isEmpty() && !allowed.omission()) {
            throw KeyPages.omission();
        }
        for (String key : order) {
            Value input = wanted.get(key);
            if (input != null) {
                listener.accept(Change.CREATE, key, null, input);
            }
        }
    }

    private static Change change(Value cluster, Value input) {
        if (input == null) {
            return Change.DELETE;
        }
        boolean sameType = input.contentType.isEmpty() || input.contentType.equals(cluster.contentType);
        return sameType && input.hasContentOf(cluster) ? Change.SAME : Change.REPLACE;
    }

    /** Returns the longest common prefix of the input's keys, which limits the range that is read from the cluster. */
    private String commonPrefix() {
        String common = wanted.keySet().iterator().next();
        for (String key : wanted.keySet()) {
            int same = 0;
            while (same < Math.min(common.length(), key.length()) && common.charAt(same) == key.charAt(same)) {
                same++;
            }
            common = common.substring(0, same);
        }
        boolean halved = !common.isEmpty() && Character.isHighSurrogate(common.charAt(common.length() - 1));
        return halved ? common.substring(0, common.length() - 1) : common;
    }

    private Value summary(byte[] value, String contentType, boolean expires) {
        return value.length <= KEPT_BYTES_MAX
                ? new Value(value, value.length, null, contentType, expires)
                : new Value(digest.digest(value), value.length, ValuePreview.of(value), contentType, expires);
    }

    /** Returns one instance for a run of equal content types, since every key of the input stays in memory. */
    private String shared(String contentType) {
        if (!contentType.equals(lastContentType)) {
            lastContentType = contentType;
        }
        return lastContentType;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException never) {
            throw new IllegalStateException(never);
        }
    }
}
