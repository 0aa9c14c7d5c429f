package dev.ashlar.client.http;

import java.net.URI;
import java.net.http.HttpHeaders;

/**
 * The response of an endpoint. Responses are never compared, and the body must not be modified.
 *
 * @param perhapsDone whether an earlier attempt of the call may have been applied without a response. For example, a
 *     release that finds the lock free may have freed the lock in that attempt
 */
@SuppressWarnings("ArrayRecordComponent")
public record Answer(URI from, int status, HttpHeaders headers, byte[] body, boolean perhapsDone) {
    Answer(URI from, int status, HttpHeaders headers, byte[] body) {
        this(from, status, headers, body, false);
    }

    public boolean ok() {
        return status >= 200 && status < 300;
    }

    /** A header, or the empty text. */
    public String header(String name) {
        return headers.firstValue(name).orElse("");
    }

    /** The revision in the ETag, or -1. */
    public long revision() {
        String digits = header("ETag").replace("W/", "").replace("\"", "");
        return digits.matches("\\d{1,18}") ? Long.parseLong(digits) : -1;
    }
}
