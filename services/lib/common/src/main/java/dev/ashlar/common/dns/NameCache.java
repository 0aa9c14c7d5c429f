package dev.ashlar.common.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;

/**
 * Shortens the address cache of the JDK, which keeps addresses for 30 s. A restarted pod keeps its name and gets
 * another address. Its peers would dial the old address for half a minute: the pod would hear no leader, and requests
 * forwarded to it would fail (against promise S6 in docs/architecture.md).
 *
 * <p>The JDK reads the setting once, at the first lookup. In a native image that needs
 * {@code --initialize-at-run-time=sun.net.InetAddressCachePolicy}.
 */
public final class NameCache {
    /** Cache time of an address, in seconds. */
    public static final int FOUND_SECONDS = 1;

    /** Cache time of a failed lookup, in seconds. */
    public static final int NOT_FOUND_SECONDS = 1;

    /** How long the JDK uses the last address of a name whose lookups fail, in seconds. */
    private static final int STALE_SECONDS = 24 * 3_600;

    /** Bit mask of the letters whose case {@link #resolves} swaps next. */
    private static int spelling = 1;

    private NameCache() {}

    /** Must be called once, before the first lookup of the process. */
    public static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", Integer.toString(FOUND_SECONDS));
        Security.setProperty("networkaddress.cache.negative.ttl", Integer.toString(NOT_FOUND_SECONDS));
    }

    /**
     * Makes the JDK fall back to the last address after a failed lookup. For the Jobs and the archiver, whose HTTP
     * client cannot use {@link Names}. Must be called before the first lookup of the process.
     */
    public static void keepLastAddresses() {
        Security.setProperty("networkaddress.cache.stale.ttl", Integer.toString(STALE_SECONDS));
    }

    /**
     * Whether a name resolves without {@linkplain #keepLastAddresses a kept address}. Blocks.
     *
     * <p>The JDK has no call that bypasses or clears its cache. But the cache is case-sensitive and DNS is not, so this
     * method looks up a new spelling. Each successful lookup uses up one spelling, and a name of five letters has only
     * 31, so call this method rarely.
     */
    public static synchronized boolean resolves(String name) {
        StringBuilder spelled = new StringBuilder();
        int swaps = spelling;
        for (char c : name.toCharArray()) {
            char swapped = Character.isUpperCase(c) ? Character.toLowerCase(c) : Character.toUpperCase(c);
            spelled.append((swaps & 1) == 1 ? swapped : c);
            if (swapped != c) {
                swaps >>>= 1;
            }
        }
        try {
            var unused = InetAddress.getAllByName(spelled.toString());
            spelling++;
            return true;
        } catch (UnknownHostException failed) {
            return false;
        }
    }
}
