package dev.ashlar.store.replica;

import java.io.IOException;
import java.util.List;

import dev.ashlar.store.kv.KvReader;
import dev.ashlar.store.kv.command.KvCommand;

/**
 * Choice of the expiry commands that a shard's leader proposes in one round.
 *
 * <ol>
 *   <li>If anything is due, its expiry is proposed.
 *   <li>Otherwise, if anything has a ttl and the log has not recorded the leader's time for {@link #STAMP_MS}, one
 *       expiry is proposed <em>before</em> its time. It is refused when it is applied and takes no revision, but its
 *       stamp advances the shard's time, from which the next leader continues. Without such stamps a new leader would
 *       continue from the last write, and a ttl on an idle shard might never end while leaders come and go.
 *   <li>Otherwise nothing is proposed. A shard without a ttl costs nothing, and in a shard with writes these record the
 *       time anyway.
 * </ol>
 *
 * <p>A leader's time runs no faster than real time, so a stamp never makes anything expire early. The choice depends
 * only on the arguments and on what it reads.
 */
final class ExpiryProposals {
    /** How much of its time a shard may lose when its leader changes, in milliseconds. */
    static final long STAMP_MS = 3_000;

    private ExpiryProposals() {}

    static List<KvCommand> of(KvReader kv, long nowMs, int max) throws IOException {
        long nextMs = kv.nextExpiryMs();
        if (nextMs <= nowMs) {
            return kv.dueExpiries(nowMs, max);
        }
        boolean silent = nowMs - kv.timeMs() >= STAMP_MS;
        return nextMs != Long.MAX_VALUE && silent ? kv.dueExpiries(nextMs, 1) : List.of();
    }
}
