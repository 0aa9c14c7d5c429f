package dev.ashlar.access.login;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import dev.ashlar.access.login.Verdict.Reason;
import dev.ashlar.access.login.Verdict.Refusal;
import dev.ashlar.common.Limits;

/**
 * Admission control for the verification of tokens.
 *
 * <ol>
 *   <li>Concurrent requests with the same token share one verification.
 *   <li>A verification takes one of a fixed number of slots, of which each client address may have a share.
 *   <li>A refused token keeps its slot for {@link #REFUSAL_MS}, and gets the same refusal meanwhile. So an address can
 *       cause only 16 futile verifications a second, and a client that repeats one bad token uses only one slot.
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
        private int waiting;
        /** When the slot of a refused token becomes free. */
        private long freeAtMs = Long.MAX_VALUE;

        Slot(String address) {
            this.address = address;
        }
    }

    private final Map<TokenText, Slot> slots = new HashMap<>();
    private final Map<String, Integer> slotsByAddress = new HashMap<>();
    private int waiting;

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
        boolean hasRoom = slot != null
                || (slots.size() < Limits.VERIFICATIONS_MAX
                        && slotsByAddress.getOrDefault(address, 0) < Limits.VERIFICATIONS_PER_ADDRESS_MAX);
        if (!hasRoom || waiting >= Limits.WAITING_LOGINS_MAX) {
            return CompletableFuture.completedFuture(OVERLOADED);
        }
        if (slot == null) {
            slot = new Slot(address);
            slots.put(text, slot);
            slotsByAddress.merge(address, 1, Integer::sum);
            verification.run();
        }
        slot.waiting++;
        waiting++;
        return slot.verdict;
    }

    /** Gives the waiting requests their verdict. */
    void end(TokenText text, Verdict verdict, long nowMs) {
        Slot slot;
        synchronized (this) {
            slot = slots.get(text);
            waiting -= slot.waiting;
            if (verdict instanceof Refusal) {
                slot.freeAtMs = nowMs + REFUSAL_MS;
            } else {
                release(slots.remove(text));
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
                release(slot);
            }
            return isFree;
        });
    }

    private void release(Slot slot) {
        slotsByAddress.computeIfPresent(slot.address, (_, count) -> count == 1 ? null : count - 1);
    }
}
