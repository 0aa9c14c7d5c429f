package dev.ashlar.store.api;

import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.store.forward.Forwarder;

/** Names of headers, and values that do not change, ready to be written. */
public final class Headers {
    public static final CharSequence SHARD = HttpHeaders.createOptimized("Ashlar-Shard");
    public static final CharSequence REVISION = HttpHeaders.createOptimized("Ashlar-Revision");
    public static final CharSequence SERVED_BY = HttpHeaders.createOptimized("Ashlar-Served-By");
    public static final CharSequence CONSISTENCY = HttpHeaders.createOptimized("Ashlar-Consistency");
    /** On the response of a key with a time to live: what is left of it, in milliseconds. */
    public static final CharSequence EXPIRES_IN_MS = HttpHeaders.createOptimized("Ashlar-Expires-In-Ms");
    /** On the response for a key with a lease: the ID of the lease. */
    public static final CharSequence LEASE = HttpHeaders.createOptimized("Ashlar-Lease");
    /** On a page of a shard for another store: the time of the shard, in milliseconds, by which its keys expire. */
    public static final CharSequence SHARD_TIME_MS = HttpHeaders.createOptimized("Ashlar-Shard-Time-Ms");
    /** On a request: the store that forwarded it. Such a request is not forwarded again. */
    public static final CharSequence FORWARDED = HttpHeaders.createOptimized("Ashlar-Forwarded");
    /** On a 503 to a forwarded request: nothing was done here; the value is the leader's address when it is known. */
    public static final CharSequence NOT_LEADER = Forwarder.NOT_LEADER;

    public static final CharSequence IDEMPOTENCY_KEY = HttpHeaders.createOptimized("Idempotency-Key");
    /** On a write: {@code name=token} of a lock that its writer must still hold. */
    public static final CharSequence FENCING = HttpHeaders.createOptimized("Ashlar-Fencing");

    public static final CharSequence LINEARIZABLE = HttpHeaders.createOptimized("linearizable");
    public static final CharSequence STALE = HttpHeaders.createOptimized("stale");
    public static final CharSequence JSON = HttpHeaders.createOptimized("application/json");
    public static final CharSequence NDJSON = HttpHeaders.createOptimized("application/x-ndjson");

    private static final Set<String> LINES =
            Set.of("application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-jsonlines");

    /** Types that no browser runs, whatever the bytes are. */
    private static final Set<String> INERT = Set.of("application/octet-stream", "application/json", "text/plain");

    private static final CharSequence POLICY = HttpHeaders.createOptimized("Content-Security-Policy");
    private static final CharSequence SANDBOX = HttpHeaders.createOptimized("default-src 'none'; sandbox");
    private static final CharSequence TYPE_OPTIONS = HttpHeaders.createOptimized("X-Content-Type-Options");
    private static final CharSequence NO_SNIFF = HttpHeaders.createOptimized("nosniff");

    private Headers() {}

    /**
     * Sets the Content-Type of a value. A browser that is led to the address of a page which somebody stored must not
     * run it: its scripts would have the origin of the API.
     */
    public static void valueType(MultiMap headers, String contentType) {
        headers.set(HttpHeaders.CONTENT_TYPE, contentType);
        if (!INERT.contains(contentType)) {
            headers.set(POLICY, SANDBOX).set(TYPE_OPTIONS, NO_SNIFF);
        }
    }

    /** The same headers as lines of a head, each behind a line break. */
    public static void valueType(StringBuilder head, String contentType) {
        head.append("\r\ncontent-type: ").append(contentType);
        if (!INERT.contains(contentType)) {
            head.append("\r\n" + POLICY + ": " + SANDBOX + "\r\n" + TYPE_OPTIONS + ": " + NO_SNIFF);
        }
    }

    /** Whether a media type, or null, means one JSON object on each line. */
    public static boolean isLines(String mediaType) {
        if (mediaType == null) {
            return false;
        }
        int parameters = mediaType.indexOf(';');
        String type = parameters < 0 ? mediaType : mediaType.substring(0, parameters);
        return LINES.contains(type.strip().toLowerCase(Locale.ROOT));
    }

    /** A header whose value is a list, which may come in several lines; null when there is none. */
    public static String list(HttpServerRequest request, CharSequence name) {
        String first = request.headers().get(name);
        if (first == null) {
            return null;
        }
        List<String> all = request.headers().getAll(name);
        return all.size() == 1 ? first : String.join(", ", all);
    }
}
