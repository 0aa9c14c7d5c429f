package dev.ashlar.access.answer;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/** Checks that a request body is complete (no partial {@code Content-Range}) and has no content coding. */
public final class BodyForm {
    /**
     * The content codings for which a request is refused with 415: those in IANA's registry, and other common ones. Any
     * other {@code Content-Encoding} is ignored: hand-written clients put a charset there.
     */
    private static final Set<String> CODINGS = Set.of(
            ("aes128gcm aws-chunked br bzip2 compress dcb dcz deflate exi gzip lz4 lzma pack200-gzip snappy x-bzip2"
                            + " x-compress x-gzip x-snappy-framed xz zstd")
                    .split(" ", -1));

    private static final Pattern FROM_THE_START = Pattern.compile("(?i)bytes 0-(\\d{1,18})/(\\d{1,18})");

    private BodyForm() {}

    /**
     * Returns the error for a request whose body must not be stored. A Content-Encoding such as gzip is refused because
     * later readers would not learn the encoding, and a partial body (Content-Range) because it would replace the whole
     * value.
     */
    public static Optional<ApiException> refusal(HttpServerRequest request) {
        Optional<String> coding = coding(request.headers());
        if (coding.isPresent()) {
            request.response().putHeader(HttpHeaders.ACCEPT_ENCODING, HttpHeaders.IDENTITY);
            return Optional.of(new ApiException(
                    ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Encoding " + coding.get()
                            + " is not supported. Nothing was changed; send the body without it, or"
                            + " give a compressed value its own Content-Type, such as application/gzip"));
        }
        if (isPart(request.headers())) {
            return Optional.of(
                    new ApiException(
                            ErrorCode.INVALID_ARGUMENT,
                            "Content-Range names a part, but a value is written as a whole. Nothing was changed; send all of it"));
        }
        return Optional.empty();
    }

    /** Returns the first {@code Content-Encoding} value that is in {@link #CODINGS}, such as gzip; empty if none is. */
    static Optional<String> coding(MultiMap headers) {
        if (!headers.contains(HttpHeaders.CONTENT_ENCODING)) {
            return Optional.empty();
        }
        for (String header : headers.getAll(HttpHeaders.CONTENT_ENCODING)) {
            for (String name : header.toLowerCase(Locale.ROOT).split("[,;\\s]", -1)) {
                if (CODINGS.contains(name)) {
                    return Optional.of(name);
                }
            }
        }
        return Optional.empty();
    }

    /** Whether a {@code Content-Range} header covers less than the whole value. */
    static boolean isPart(MultiMap headers) {
        if (!headers.contains(HttpHeaders.CONTENT_RANGE)) {
            return false;
        }
        String length = headers.get(HttpHeaders.CONTENT_LENGTH);
        return !headers.getAll(HttpHeaders.CONTENT_RANGE).stream().allMatch(range -> isWhole(range.strip(), length));
    }

    /**
     * Whether a request's {@code Content-Range} declares a complete upload, as {@code bytes 0-99/100} does. The total
     * must also equal {@code length}, the Content-Length, unless that is null because the body is chunked.
     */
    private static boolean isWhole(String range, String length) {
        Matcher bytes = FROM_THE_START.matcher(range);
        if (!bytes.matches()) {
            return range.equalsIgnoreCase("bytes */0") && "0".equals(length);
        }
        return Long.parseLong(bytes.group(1)) + 1 == Long.parseLong(bytes.group(2))
                && (length == null || length.equals(bytes.group(2)));
    }
}
