package dev.ashlar.access.answer;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/**
 * Headers that keep caches from answering for the cluster: {@code Date}, and {@code Cache-Control: no-store}. Without
 * the second a cache may keep a 200 or 404 for a time of its own choice, and a read behind it misses a write. Any
 * thread.
 */
public final class CacheHeaders {
    private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");
    // The form of RFC 9110; that of the JDK for RFC 1123 has days of one digit.
    private static final DateTimeFormatter FORM = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static volatile Second now = Second.of(0);

    private record Second(long epochS, CharSequence text, String lines) {
        static Second of(long epochS) {
            String date = FORM.format(Instant.ofEpochSecond(epochS));
            return new Second(
                    epochS, HttpHeaders.createOptimized(date), "\r\ndate: " + date + "\r\ncache-control: no-store");
        }
    }

    private CacheHeaders() {}

    /** Sets both. A route whose answers may be kept replaces {@code Cache-Control}. */
    public static void set(HttpServerResponse response) {
        response.headers().set(HttpHeaders.DATE, second().text).set(HttpHeaders.CACHE_CONTROL, NO_STORE);
    }

    /** Both as lines of a head, each behind a line break. */
    public static String lines() {
        return second().lines;
    }

    /** One text a second, which all answers share. */
    private static Second second() {
        long epochS = System.currentTimeMillis() / 1_000;
        Second second = now;
        if (second.epochS != epochS) {
            second = Second.of(epochS);
            now = second;
        }
        return second;
    }
}
