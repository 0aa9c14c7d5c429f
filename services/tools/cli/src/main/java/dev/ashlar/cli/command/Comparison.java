package dev.ashlar.cli.command;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.JsonValue;

/**
 * Compares the keys of an import with the cluster, for {@code diff}, {@code import --dry-run} and {@code import
 * --prune}. Holds in memory the input's keys with a hash and preview of each value, and one page of the cluster's keys.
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
     * Summary of a value, used to compare an import file with the cluster: its SHA-256 hash, size and first characters.
     * {@code contentType} is the type stored in the cluster or given in the file; empty if the file gives none.
     */
    record Value(ByteBuffer hash, int bytes, Supplier<String> preview, String contentType, boolean expires) {}

    /** Receives each compared key with its values in the cluster and in the import file. A missing value is null. */
    interface Listener {
        void accept(Change change, String key, Value cluster, Value input);
    }

    private static final int KEPT_BYTES_MAX = 128;

    private final MessageDigest digest = sha256();

    /** The values of the import file, by key. Null stands for a key that the import deletes. */
    private final Map<String, Value> wanted = new LinkedHashMap<>();

    /**
     * Adds one operation (put or delete) from the import file, to be compared with the cluster's keys. If a key occurs
     * twice, the last operation wins.
     */
    void add(BulkItem item) {
        wanted.put(
                item.key(),
                item.deletes()
                        ? null
                        : kept(item.value(), item.contentType(), item.fields().containsKey("ttl")));
    }

    /**
     * Reads the cluster's keys, compares them with the import file, and reports each result to the listener. May be
     * called only once.
     *
     * @param scope a prefix under which keys that exist only in the cluster are reported too; null to compare only the
     *     file's keys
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
        for (JsonValue items = pages.next(); items.size() > 0; items = pages.next()) {
            for (JsonValue item : items) {
                String key = item.path("key").asText();
                boolean named = wanted.containsKey(key);
                if (named || scope != null) {
                    Value input = wanted.remove(key);
                    Value cluster = summary(
                            Base64.getDecoder().decode(item.path("value").asText()),
                            item.path("content_type").asText(),
                            KeyPages.expiresInMs(item).isPresent());
                    listener.accept(named ? change(cluster, input) : Change.ONLY_IN_CLUSTER, key, cluster, input);
                }
            }
        }
        // An omitted name cannot be that of an input key. An omitted value can belong to one that was not found.
        if (pages.hasOmitted() && !pages.hasSnapshots() && !wanted.isEmpty() && !allowed.omission()) {
            throw KeyPages.omission();
        }
        wanted.forEach((key, input) -> {
            if (input != null) {
                listener.accept(Change.CREATE, key, null, input);
            }
        });
    }

    private static Change change(Value cluster, Value input) {
        if (input == null) {
            return Change.DELETE;
        }
        boolean sameType = input.contentType.isEmpty() || input.contentType.equals(cluster.contentType);
        return sameType && input.hash.equals(cluster.hash) ? Change.SAME : Change.REPLACE;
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

    /** Only a value that differs is shown, so its preview is made on demand. */
    private Value summary(byte[] value, String contentType, boolean expires) {
        return new Value(
                ByteBuffer.wrap(digest.digest(value)),
                value.length,
                () -> ValuePreview.of(value),
                contentType,
                expires);
    }

    /** As {@link #summary}, for a value that waits in memory. A long one is kept only as its preview. */
    private Value kept(byte[] value, String contentType, boolean expires) {
        Value whole = summary(value, contentType, expires);
        if (value.length <= KEPT_BYTES_MAX) {
            return whole;
        }
        String preview = whole.preview().get();
        return new Value(whole.hash(), value.length, () -> preview, contentType, expires);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException never) {
            throw new IllegalStateException(never);
        }
    }
}
