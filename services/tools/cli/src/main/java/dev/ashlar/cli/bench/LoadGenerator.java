package dev.ashlar.cli.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A closed-loop load generator: each client is a virtual thread that starts an operation when its last one has ended.
 * An operation counts if it ends after the warm-up. A run waits for the operations in flight, so that a stall at its
 * end is counted too. An instance does one run at a time.
 */
final class LoadGenerator implements AutoCloseable {
    /** A client pauses after a failure, so that a dead server is not flooded. */
    private static final Duration PAUSE = Duration.ofMillis(5);

    private static final int MIXED_READ_PERCENT = 95;

    private final Payload payload;
    private final KeyChoice choice;
    private final Duration retryLimit;
    private final List<Long> serverPids;
    private final List<Target> targets;
    private final AtomicInteger turn = new AtomicInteger();
    /** Replaced when the warm-up of a run ends. */
    private volatile Counts counts = new Counts();

    /**
     * @param connect creates the targets, which get the operations in turn. They report failed attempts to its argument
     * @param retryLimit how long {@link Workload#LOAD} retries one key
     */
    LoadGenerator(
            Function<Runnable, List<Target>> connect,
            Payload payload,
            KeyChoice choice,
            Duration retryLimit,
            List<Long> serverPids) {
        this.payload = payload;
        this.choice = choice;
        this.retryLimit = retryLimit;
        this.serverPids = serverPids;
        this.targets = connect.apply(() -> counts.attemptFailed());
    }

    /** Runs a workload. {@link Workload#LOAD} ignores both durations: it is counted from its first write to its last. */
    LoadResult run(Workload workload, int clients, Duration warmUp, Duration counted) throws InterruptedException {
        boolean isLoad = workload == Workload.LOAD;
        long endNanos = System.nanoTime() + warmUp.plus(counted).toNanos();
        AtomicInteger nextKey = new AtomicInteger();
        List<Long> self = List.of(ProcessHandle.current().pid());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        List<Future<?>> running = new ArrayList<>();
        Runnable start = () -> {
            for (int i = 0; i < clients; i++) {
                Client client = new Client(i, clients);
                running.add(threads.submit(() -> {
                    if (isLoad) {
                        client.fill(nextKey);
                    } else {
                        client.repeat(workload, endNanos);
                    }
                    return null;
                }));
            }
        };
        try {
            if (!isLoad && warmUp.isPositive()) {
                start.run();
                Thread.sleep(warmUp);
            }
            ProcessStat servers = ProcessStat.of(serverPids);
            ProcessStat generator = ProcessStat.of(self);
            long beganNanos = System.nanoTime();
            counts = new Counts();
            if (running.isEmpty()) {
                start.run();
            }
            for (Future<?> client : running) {
                client.get();
            }
            return new LoadResult(
                    workload,
                    clients,
                    (System.nanoTime() - beganNanos) / 1e9,
                    counts,
                    ProcessStat.of(self).since(generator),
                    ProcessStat.of(serverPids).since(servers));
        } catch (ExecutionException failed) {
            throw switch (failed.getCause()) {
                case Failure write -> write.endsCommand("a key could not be written");
                case RuntimeException unchecked -> unchecked;
                default -> new IllegalStateException(failed.getCause());
            };
        } finally {
            threads.shutdownNow();
            counts = new Counts();
        }
    }

    @Override
    public void close() {
        targets.forEach(Target::close);
    }

    /** A client with at most one operation in flight. */
    private final class Client {
        private final int id;
        private final int clients;
        private final SplittableRandom random;

        Client(int id, int clients) {
            this.id = id;
            this.clients = clients;
            this.random = new SplittableRandom(id);
        }

        void repeat(Workload workload, long endNanos) throws InterruptedException {
            do {
                long beganNanos = System.nanoTime();
                try {
                    operate(workload);
                    counts.succeeded(System.nanoTime() - beganNanos);
                } catch (Failure failure) {
                    counts.failed(failure);
                    Thread.sleep(PAUSE);
                }
            } while (System.nanoTime() - endNanos < 0);
        }

        /** Writes keys until none is left. A key that cannot be written stops all clients. */
        void fill(AtomicInteger nextKey) throws Failure, InterruptedException {
            for (int key = nextKey.getAndIncrement(); key < payload.keyCount(); key = nextKey.getAndIncrement()) {
                try {
                    writeWithRetries(payload.key(key));
                } catch (Failure failure) {
                    nextKey.set(payload.keyCount());
                    throw failure;
                }
            }
        }

        private void writeWithRetries(String key) throws Failure, InterruptedException {
            long beganNanos = System.nanoTime();
            while (true) {
                try {
                    target().put(key, value());
                    counts.succeeded(System.nanoTime() - beganNanos);
                    return;
                } catch (Failure failure) {
                    if (!failure.allowsRetry() || System.nanoTime() - beganNanos > retryLimit.toNanos()) {
                        throw failure;
                    }
                    counts.failed(failure);
                    Thread.sleep(PAUSE);
                }
            }
        }

        private void operate(Workload workload) throws Failure, InterruptedException {
            int key = choice.next(random);
            switch (workload) {
                case PUT, LOAD -> target().put(payload.key(key), value());
                case GET ->
                    require(
                            target().get(payload.key(key)) == payload.valueBytes(),
                            "a key is missing, or its value has another size");
                case MIXED -> operate(random.nextInt(100) < MIXED_READ_PERCENT ? Workload.GET : Workload.PUT);
                case TXN -> {
                    List<String> keys = payload.groupOf(key);
                    List<byte[]> values = keys.stream().map(_ -> value()).toList();
                    require(target().update(keys, values), "a key of a transaction is missing");
                }
                case LOCK -> {
                    // Each client has names of its own, so that no two compete for a lock.
                    int own = random.nextInt(payload.keyCount() / clients) * clients + id;
                    require(target().lockAndRelease(payload.key(own)), "another owner holds a lock");
                }
            }
        }

        private Target target() {
            return targets.get(Math.floorMod(turn.getAndIncrement(), targets.size()));
        }

        private byte[] value() {
            return payload.value(random.nextInt(payload.valueCount()));
        }

        private static void require(boolean expected, String otherwise) throws Failure {
            if (!expected) {
                throw Failure.wrongResponse(otherwise);
            }
        }
    }
}
