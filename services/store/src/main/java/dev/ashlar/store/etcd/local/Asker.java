package dev.ashlar.store.etcd.local;

import java.util.function.BooleanSupplier;

/**
 * Who sends a request to the leader.
 *
 * @param login token of one of etcd's users; empty when the client has shown none
 * @param member number of the store that the client has asked, which the answer names as in etcd
 * @param isGone whether nobody waits for the answer any more. Any thread may ask
 * @param isBatched whether the responses of other calls wait for this one, so that it must not wait for memory
 */
public record Asker(String login, long member, BooleanSupplier isGone, boolean isBatched) {
    public Asker(String login, long member, BooleanSupplier isGone) {
        this(login, member, isGone, false);
    }
}
