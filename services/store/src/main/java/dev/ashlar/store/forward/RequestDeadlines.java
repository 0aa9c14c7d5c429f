package dev.ashlar.store.forward;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;

import dev.ashlar.common.Limits;

/** The time within which a request for a key or a command must be answered: {@link Deadlines} of each event loop. */
@Singleton
public class RequestDeadlines {
    private static final long LOOK_MS = 250;

    private final Vertx vertx;
    private final ThreadLocal<Deadlines> ofLoop = ThreadLocal.withInitial(this::make);

    @Inject
    RequestDeadlines(Vertx vertx) {
        this.vertx = vertx;
    }

    /** The entry expires after the write timeout, on this event loop, unless it is done. On an event loop only. */
    public void add(Deadlines.Entry entry, long nowNanos) {
        ofLoop.get().add(entry, nowNanos);
    }

    private Deadlines make() {
        Deadlines made = new Deadlines(Limits.WRITE_TIMEOUT_MS * 1_000_000);
        vertx.setPeriodic(LOOK_MS, timer -> made.look(System.nanoTime()));
        return made;
    }
}
