package dev.ashlar.client;

import dev.ashlar.client.http.Paths;

/**
 * The name of a lock and the fencing token of one hold. Another process can
 * {@linkplain WriteOptions#holding(Fence) write} with it.
 */
public record Fence(String lock, long token) {
    private static final String ENCODED = "UTF-8''";

    /** Returns the value of the header {@code Ashlar-Fencing}. A name that is not plain ASCII is percent-encoded. */
    public String header() {
        boolean plain =
                lock.matches("[!-~]([ -~]*[!-~])?") && !lock.regionMatches(true, 0, ENCODED, 0, ENCODED.length());
        return (plain ? lock : ENCODED + Paths.encoded(lock)) + "=" + token;
    }
}
