package dev.ashlar.client;

import dev.ashlar.client.http.Paths;

/**
 * The proof that a lock is held: its name and the token under which it was acquired. May be handed to another process.
 */
public record Fence(String lock, long token) {
    private static final String ENCODED = "UTF-8''";

    /** As the header {@code Ashlar-Fencing} has it. A name that headers cannot carry as it is, is percent-encoded. */
    public String header() {
        boolean plain =
                lock.matches("[!-~]([ -~]*[!-~])?") && !lock.regionMatches(true, 0, ENCODED, 0, ENCODED.length());
        return (plain ? lock : ENCODED + Paths.encoded(lock)) + "=" + token;
    }
}
