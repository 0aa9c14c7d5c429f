package dev.ashlar.store.etcd;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

/**
 * Threads for long tasks, with a queue for each keyspace. The queues take turns, so a keyspace with many tasks delays another
 * one by a few of them at most. On event loops.
 */
final class FairExecutor {
    private final Vertx vertx;
    private final int threads;
    private final ExecutorService workers;
    /** Tasks that wait, the keyspace whose turn is next first. Guarded by this. */
    private final Map<Integer, Queue<Runnable>> waiting = new LinkedHashMap<>();

    private int running;

    FairExecutor(Vertx vertx, String name, int threads) {
        this.vertx = vertx;
        this.threads = threads;
        this.workers = Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().daemon().name(name, 0).factory());
    }

    /** Runs a task when its turn comes. The result comes on the event loop of the caller. */
    <T> Future<T> run(int keyspace, Callable<T> task) {
        Promise<T> result = Promise.promise();
        Context context = vertx.getOrCreateContext();
        add(keyspace, () -> {
            try {
                T value = task.call();
                context.runOnContext(now -> result.complete(value));
            } catch (Exception failed) {
                context.runOnContext(now -> result.fail(failed));
            }
        });
        return result.future();
    }

    private synchronized void add(int keyspace, Runnable task) {
        waiting.computeIfAbsent(keyspace, first -> new ArrayDeque<>()).add(task);
        next();
    }

    private synchronized void ended() {
        running--;
        next();
    }

    private void next() {
        if (running == threads || waiting.isEmpty()) {
            return;
        }
        running++;
        Map.Entry<Integer, Queue<Runnable>> turn = waiting.entrySet().iterator().next();
        int keyspace = turn.getKey();
        Queue<Runnable> tasks = turn.getValue();
        waiting.remove(keyspace);
        Runnable task = tasks.remove();
        if (!tasks.isEmpty()) {
            waiting.put(keyspace, tasks);
        }
        workers.execute(() -> {
            try {
                task.run();
            } finally {
                ended();
            }
        });
    }
}
