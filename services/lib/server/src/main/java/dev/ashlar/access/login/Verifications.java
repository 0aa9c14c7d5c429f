package dev.ashlar.access.login;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

import dev.ashlar.access.login.Verdict.Reason;
import dev.ashlar.access.login.Verdict.Refusal;
import dev.ashlar.common.Limits;

/**
 * Admission control for the verification of tokens.
 *
 * <ol>
 *   <li>Concurrent requests with the same token share one verification.
 *   <li>A verification takes one of a fixed number of slots, of which each client address may have a share. The same
 *       holds for the requests that wait.
 *   <li>After a {@linkplain Refusal#wasCostly costly} refusal, a token keeps its slot for {@link #REFUSAL_MS}, and gets
 *       the same refusal meanwhile. So an address can cause only 16 futile checks of a signature each second. The
 *       refusals that a misconfigured client causes are cheap, and take nothing from others at its address.
 *   <li>Addresses from which a client with a role has logged in may use as many slots again, so that a flood from other
 *       addresses does not stop the renewal of their tokens.
 * </ol>
 *
 * <p>Thread-safe. Never blocks.
 */
final class Verifications {
    static final long REFUSAL_MS = 2_000;

    private static final Refusal OVERLOADED = Reason.OVERLOADED.because(
            "too many new or invalid tokens are being verified. Nothing was changed; try again in a moment");

    private static final class Slot {
        private final String address;
        private final CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        /** The address of each waiting request. */
        private final List<String> waiting = new ArrayList<>();
        /** When the slot of a refused token becomes free. */
        private long freeAtMs = Long.MAX_VALUE;

        Slot(String address) {
            this.address = address;
        }
    }

    /** A limit with a share for each address. */
    private static final class Quota {
        private final int max;
        private final int perAddressMax;
        private final Map<String, Integer> byAddress = new HashMap<>();
        private int used;

        Quota(int max, int perAddressMax) {
            this.max = max;
            this.perAddressMax = perAddressMax;
        }

        boolean hasRoom(String address, boolean hasLoggedIn) {
            return used < (hasLoggedIn ? 2 : 1) * max && byAddress.getOrDefault(address, 0) < perAddressMax;
        }

        void take(String address) {
            used++;
            byAddress.merge(address, 1, Integer::sum);
        }

        void release(String address) {
            used--;
            byAddress.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
        }
    }

    private final Map<TokenText, Slot> slots = new HashMap<>();
    private final Quota slotQuota = new Quota(Limits.VERIFICATIONS_MAX, Limits.VERIFICATIONS_PER_ADDRESS_MAX);
    private final Quota waitQuota = new Quota(Limits.VERIFICATIONS_MAX, Limits.WAITING_LOGINS_PER_ADDRESS_MAX);
    /** Addresses from which a client with a role has logged in, the most recent last. */
    private final SequencedSet<String> loggedIn = new LinkedHashSet<>();

    /**
     * Returns the verdict on a token, or refuses it at once if there is no free slot.
     *
     * @param verification starts the verification, unless the token has a slot already. It must end with {@link #end}
     */
    synchronized CompletableFuture<Verdict> begin(TokenText text, String address, Runnable verification) {
        Slot slot = slots.get(text);
        if (slot != null && slot.freeAtMs != Long.MAX_VALUE) {
            return slot.verdict;
        }
        boolean hasLoggedIn = loggedIn.contains(address);
        if (!waitQuota.hasRoom(address, hasLoggedIn) || (slot == null && !slotQuota.hasRoom(address, hasLoggedIn))) {
            return CompletableFuture.completedFuture(OVERLOADED);
        }
        if (slot == null) {
            slot = new Slot(address);
            slots.put(text, slot);
            slotQuota.take(address);
            verification.run();
        }
        slot.waiting.add(address);
        waitQuota.take(address);
        return slot.verdict;
    }

    /**
     * Gives the waiting requests their verdict.
     *
     * @param hasRole whether the token is valid and has a line
     */
    void end(TokenText text, Verdict verdict, boolean hasRole, long nowMs) {
        Slot slot;
        synchronized (this) {
            slot = slots.get(text);
            slot.waiting.forEach(waitQuota::release);
            if (verdict instanceof Refusal refusal && refusal.wasCostly()) {
                slot.freeAtMs = nowMs + REFUSAL_MS;
            } else {
                slots.remove(text);
                slotQuota.release(slot.address);
            }
            if (hasRole) {
                loggedIn.addLast(slot.address);
            }
            if (loggedIn.size() > Limits.ATTEMPT_ADDRESSES_MAX) {
                loggedIn.removeFirst();
            }
        }
        slot.verdict.complete(verdict);
    }

    /** Frees the slots of tokens that were refused long enough ago, or before the clock was set back. */
    synchronized void sweep(long nowMs) {
        slots.values().removeIf(slot -> {
            boolean isFree =
                    slot.freeAtMs != Long.MAX_VALUE && (nowMs >= slot.freeAtMs || slot.freeAtMs - nowMs > REFUSAL_MS);
            if (isFree) {
                slotQuota.release(slot.address);
            }
            return isFree;
        });
    }
}
