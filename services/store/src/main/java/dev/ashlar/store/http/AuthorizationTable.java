package dev.ashlar.store.http;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;

import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.login.Logins;

/**
 * Hash table of the JWTs that the fast path has recently served, shared by all connections. A connection keeps only the
 * slot of its last token, so the memory is at most 2 MiB, however many connections there are. A token replaces any
 * other in its slot, which costs the other client only a scan of its header. Thread-safe.
 */
final class AuthorizationTable {
    static final int NO_SLOT = -1;
    static final int SLOTS = 512;
    static final int CHARS_MAX = 2_000;

    /** A shorter header is scanned about as quickly as it is compared. */
    private static final int CHARS_MIN = 256;

    /** The end of a JWT belongs to its signature, so it is evenly distributed. */
    private static final int HASHED_CHARS = 12;

    private final AtomicReferenceArray<KnownAuthorization> slots = new AtomicReferenceArray<>(SLOTS);

    /** Returns the current content of a slot that {@link #add} has returned. */
    KnownAuthorization get(int slot) {
        return slot == NO_SLOT ? KnownAuthorization.NONE : Objects.requireNonNull(slots.get(slot));
    }

    /** Stores the header of a request that was served, and returns its slot. Stores no static token. */
    int add(String header) {
        if (header.length() < CHARS_MIN
                || header.length() > CHARS_MAX
                || !Logins.isJwt(AccessFilter.bearerToken(header))) {
            return NO_SLOT;
        }
        int slot =
                Math.floorMod(header.substring(header.length() - HASHED_CHARS).hashCode(), SLOTS);
        slots.set(slot, new KnownAuthorization(header));
        return slot;
    }
}
