package dev.ashlar.store.membership;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.node.stop.SafeStop;

/**
 * Request to stop in three steps: get the permission, transfer the leaderships, and have the permission confirmed. Followers
 * exchange no messages, so only a new leader can tell whether the remaining voters reach each other. The store serves
 * throughout. Without a confirmation, its next request returns the permission, so that it holds up no other store.
 */
final class ConfirmedStop implements SafeStop.Question {
    /** Enough for an election and several heartbeats of each store. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long POLL_MS = 100;

    /** See {@link Membership#mayStop}. */
    interface Coordinators {
        GateAnswer mayStop(boolean confirms) throws InterruptedException;
    }

    private final Coordinators coordinators;
    private final Runnable handOver;
    private final LongSupplier nanos;

    ConfirmedStop(Coordinators coordinators, Runnable handOver, LongSupplier nanos) {
        this.coordinators = coordinators;
        this.handOver = handOver;
        this.nanos = nanos;
    }

    @Override
    public GateAnswer ask() throws InterruptedException {
        GateAnswer permission = coordinators.mayStop(false);
        if (!permission.reasons().isEmpty()) {
            return permission;
        }
        handOver.run();
        long beganNanos = nanos.getAsLong();
        while (true) {
            GateAnswer confirmation = coordinators.mayStop(true);
            if (confirmation.reasons().isEmpty() || nanos.getAsLong() - beganNanos >= CONFIRM_NANOS) {
                return confirmation;
            }
            Thread.sleep(POLL_MS);
        }
    }
}
