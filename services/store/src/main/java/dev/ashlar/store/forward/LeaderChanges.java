package dev.ashlar.store.forward;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Vertx;

import dev.ashlar.store.replica.Replicas;

/** Timers that also fire when a local replica learns of a new leader of their shard. */
@Singleton
public class LeaderChanges {
    private record Waiter(int shard, Context loop, Runnable task) {}

    private final Vertx vertx;
    private final Map<Long, Waiter> byTimer = new ConcurrentHashMap<>();

    @Inject
    LeaderChanges(Vertx vertx, Replicas replicas) {
        this(vertx);
        replicas.onNewLeader(this::wake);
    }

    LeaderChanges(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Runs a task once on the calling event loop, when the shard has a new leader or the time is over. */
    void await(int shard, long timeoutMs, Runnable task) {
        byTimer.put(vertx.setTimer(timeoutMs, this::run), new Waiter(shard, vertx.getOrCreateContext(), task));
    }

    /** Any thread. */
    void wake(int shard) {
        byTimer.forEach((timer, waiter) -> {
            if (waiter.shard == shard) {
                waiter.loop.runOnContext(_ -> run(timer));
            }
        });
    }

    private void run(long timer) {
        Waiter waiter = byTimer.remove(timer);
        if (waiter != null) {
            waiter.task.run();
        }
    }
}
