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
    private final ThreadLocal<Loop> ofLoop = ThreadLocal.withInitial(this::make);

    private record Loop(Deadlines deadlines, Freezes freezes) {}

    @Inject
    RequestDeadlines(Vertx vertx) {
        this.vertx = vertx;
    }

    /** The entry expires after the write timeout, on this event loop, unless it is done. On an event loop only. */
    public void add(Deadlines.Entry entry, long nowNanos) {
        ofLoop.get().deadlines().add(entry, nowNanos);
    }

    /** See {@link Freezes#arrivalNanos}. On an event loop only. */
    public long arrivalNanos() {
        return ofLoop.get().freezes().arrivalNanos(System.nanoTime());
    }

    private Loop make() {
        Loop made = new Loop(new Deadlines(Limits.WRITE_TIMEOUT_MS * 1_000_000), new Freezes(System.nanoTime()));
        vertx.setPeriodic(LOOK_MS, timer -> {
            long nowNanos = System.nanoTime();
            made.freezes().runs(nowNanos);
            made.deadlines().look(nowNanos);
        });
        return made;
    }
}
