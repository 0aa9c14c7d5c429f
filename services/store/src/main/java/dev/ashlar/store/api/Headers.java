package dev.ashlar.store.api;

import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.store.forward.Forwarder;

/** Header names and constant header values, encoded in advance for Vert.x. */
public final class Headers {
    public static final CharSequence SHARD = HttpHeaders.createOptimized("Ashlar-Shard");
    public static final CharSequence REVISION = HttpHeaders.createOptimized("Ashlar-Revision");
    public static final CharSequence SERVED_BY = HttpHeaders.createOptimized("Ashlar-Served-By");
    public static final CharSequence CONSISTENCY = HttpHeaders.createOptimized("Ashlar-Consistency");
    /** Response header with the remaining time to live of a key, in milliseconds. */
    public static final CharSequence EXPIRES_IN_MS = HttpHeaders.createOptimized("Ashlar-Expires-In-Ms");
    /** In a response, the ID of the key's lease. In a request, the lease of the lock in {@link #FENCING}. */
    public static final CharSequence LEASE = HttpHeaders.createOptimized("Ashlar-Lease");
    /**
     * Response header with the current time in milliseconds on the clock by which the shard's leader expires keys. Sent
     * with a page of scan results, so that the requesting store can convert the keys' expiry times to its own wall
     * clock.
     */
    public static final CharSequence SHARD_TIME_MS = HttpHeaders.createOptimized("Ashlar-Shard-Time-Ms");
    /** Request header that names the store that forwarded the request. Such a request is not forwarded again. */
    public static final CharSequence FORWARDED = HttpHeaders.createOptimized("Ashlar-Forwarded");
    /**
     * Response header by which a store tells a forwarding store that it is not the leader and did not execute the
     * request. Sent with status 503. Its value is the leader's address, if known.
     */
    public static final CharSequence NOT_LEADER = Forwarder.NOT_LEADER;

    public static final CharSequence IDEMPOTENCY_KEY = HttpHeaders.createOptimized("Idempotency-Key");
    /** Response header of a batch, once a batch may have an idempotency key: the items that it may then have. */
    public static final CharSequence KEYED_ITEMS_MAX = HttpHeaders.createOptimized("Ashlar-Keyed-Items-Max");
    /**
     * Request header with a lock's name and fencing token, as {@code name=token}. The write is applied only if the lock
     * is still held under that fencing token.
     */
    public static final CharSequence FENCING = HttpHeaders.createOptimized("Ashlar-Fencing");

    /** Request header by which a waiter keeps its place in a lock's queue for its next request. */
    public static final CharSequence KEEP_PLACE = HttpHeaders.createOptimized("Ashlar-Keep-Place");

    public static final CharSequence LINEARIZABLE = HttpHeaders.createOptimized("linearizable");
    public static final CharSequence STALE = HttpHeaders.createOptimized("stale");
    public static final CharSequence JSON = HttpHeaders.createOptimized("application/json");
    public static final CharSequence NDJSON = HttpHeaders.createOptimized("application/x-ndjson");

    private static final Set<String> LINES =
            Set.of("application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-jsonlines");

    /** Media types that no browser executes, whatever the content is. */
    private static final Set<String> INERT = Set.of("application/octet-stream", "application/json", "text/plain");

    private static final CharSequence POLICY = HttpHeaders.createOptimized("Content-Security-Policy");
    private static final CharSequence SANDBOX = HttpHeaders.createOptimized("default-src 'none'; sandbox");
    private static final CharSequence TYPE_OPTIONS = HttpHeaders.createOptimized("X-Content-Type-Options");
    private static final CharSequence NO_SNIFF = HttpHeaders.createOptimized("nosniff");

    private Headers() {}

    /**
     * Sets the Content-Type of a stored value, and sandboxes a type that a browser might execute. Otherwise the scripts
     * of a stored HTML page would run with the origin of the API.
     */
    public static void valueType(MultiMap headers, String contentType) {
        headers.set(HttpHeaders.CONTENT_TYPE, contentType);
        if (!INERT.contains(contentType)) {
            headers.set(POLICY, SANDBOX).set(TYPE_OPTIONS, NO_SNIFF);
        }
    }

    /**
     * Appends a stored value's Content-Type header to HTTP response headers that are built as text. If a browser might
     * execute that type, also appends headers that disable scripts. Writes CRLF before each header.
     */
    public static void valueType(StringBuilder head, String contentType) {
        head.append("\r\ncontent-type: ").append(contentType);
        if (!INERT.contains(contentType)) {
            head.append("\r\n" + POLICY + ": " + SANDBOX + "\r\n" + TYPE_OPTIONS + ": " + NO_SNIFF);
        }
    }

    /** Whether a media type means JSON lines. False for null. */
    public static boolean isLines(String mediaType) {
        if (mediaType == null) {
            return false;
        }
        int parameters = mediaType.indexOf(';');
        String type = parameters < 0 ? mediaType : mediaType.substring(0, parameters);
        return LINES.contains(type.strip().toLowerCase(Locale.ROOT));
    }

    /** Joins all values of a repeated header into one comma-separated string. Null if the request lacks the header. */
    public static String list(HttpServerRequest request, CharSequence name) {
        String first = request.headers().get(name);
        if (first == null) {
            return null;
        }
        List<String> all = request.headers().getAll(name);
        return all.size() == 1 ? first : String.join(", ", all);
    }
}
