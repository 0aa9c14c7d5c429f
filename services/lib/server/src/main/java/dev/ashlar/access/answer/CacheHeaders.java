package dev.ashlar.access.answer;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/**
 * The response headers {@code Date} and {@code Cache-Control: no-store}. Without {@code no-store}, an HTTP cache may
 * keep a 200 or 404 for as long as it chooses, and reads through that cache would miss later writes. Thread-safe.
 */
public final class CacheHeaders {
    private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");
    // The date format of RFC 9110. The JDK's RFC 1123 formatter does not pad the day to two digits.
    private static final DateTimeFormatter DATE_FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static volatile CachedDate now = CachedDate.of(0);

    private record CachedDate(long epochS, CharSequence text, String lines) {
        static CachedDate of(long epochS) {
            String date = DATE_FORMAT.format(Instant.ofEpochSecond(epochS));
            return new CachedDate(
                    epochS, HttpHeaders.createOptimized(date), "\r\ndate: " + date + "\r\ncache-control: no-store");
        }
    }

    private CacheHeaders() {}

    /** Sets {@code Date} and {@code Cache-Control}. A route with cacheable responses overrides the latter. */
    public static void set(HttpServerResponse response) {
        response.headers().set(HttpHeaders.DATE, currentDate().text).set(HttpHeaders.CACHE_CONTROL, NO_STORE);
    }

    /** Returns {@code Date} and {@code Cache-Control} as raw HTTP header lines, each preceded by CRLF. */
    public static String lines() {
        return currentDate().lines;
    }

    /** Returns the current {@code Date} header, which is formatted once per second and cached. */
    private static CachedDate currentDate() {
        long epochS = System.currentTimeMillis() / 1_000;
        CachedDate cached = now;
        if (cached.epochS != epochS) {
            cached = CachedDate.of(epochS);
            now = cached;
        }
        return cached;
    }
}
