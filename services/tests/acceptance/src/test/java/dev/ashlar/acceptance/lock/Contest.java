package dev.ashlar.acceptance.lock;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.Guide;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients of different kinds that compete for one lock.
 *
 * @param root base path of the keyspace, such as {@code /v1/keyspaces/team}
 */
public record Contest(LocalCluster cluster, String root, String name) {
    /** A client that waits for the lock, and returns what releases it. */
    public interface Contender {
        AutoCloseable acquire() throws Exception;
    }

    /** A client of the HTTP API that waits in slices, each at any store. */
    public Contender http(String owner) {
        String body = "{\"owner\":\"" + owner + "\",\"ttl\":\"10m\",\"wait\":\"2s\"}";
        return () -> {
            Http.Response held = until(List.of(200), "POST", "/locks/" + name, body, "Ashlar-Keep-Place", "true");
            String fence = name + "=" + held.json().path("fencing_token");
            until(List.of(200, 201), "PUT", "/kv/fenced-" + name, owner, "Ashlar-Fencing", fence);
            return () -> until(
                    List.of(204, 412), "DELETE", "/locks/" + name + "?owner=" + owner, "", "Ashlar-Fencing", fence);
        };
    }

    /** {@code etcdctl lock}, which is Go's {@code Mutex}, in the keyspace {@code default}. */
    public Contender etcdctl(Path directory) {
        String etcdctl =
                Path.of(Guide.program("ETCD")).resolveSibling("etcdctl").toString();
        List<String> endpoints = cluster.stores().stream()
                .map(store -> "127.0.0.1:" + store.etcdPort())
                .toList();
        return program(directory, List.of(etcdctl, "--endpoints", String.join(",", endpoints), "lock", name, "--"));
    }

    /** A program that runs a further command under the lock. It is started again if it fails before that command. */
    public Contender program(Path directory, List<String> words) {
        return () -> {
            for (int attempt = 0; attempt < 20; attempt++) {
                Path done = directory.resolve(UUID.randomUUID().toString());
                List<String> command = new ArrayList<>(words);
                String hold = "echo held; until [ -e \"$0\" ] || [ ! -d \"${0%/*}\" ]; do sleep 0.02; done";
                command.addAll(List.of("sh", "-c", hold, done.toString()));
                Process process = new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
                if ("held".equals(process.inputReader().readLine())) {
                    return () -> {
                        Files.createFile(done);
                        process.waitFor();
                    };
                }
                process.waitFor();
            }
            throw new IOException(words + " keeps failing");
        };
    }

    /**
     * Lets each contender increment a counter under the lock, at least {@code rounds} times and until {@code isOver}.
     * A request lies between the read and the write of the counter, so overlapping holders lose an increment.
     */
    public void checkCounter(List<Contender> contenders, int rounds, BooleanSupplier isOver) throws Exception {
        AtomicLong counter = new AtomicLong();
        AtomicLong increments = new AtomicLong();
        List<FutureTask<Void>> running = new ArrayList<>();
        for (Contender contender : contenders) {
            running.add(start(() -> {
                for (int round = 0; round < rounds || !isOver.getAsBoolean(); round++) {
                    try (AutoCloseable _ = contender.acquire()) {
                        long seen = counter.get();
                        until(List.of(200, 201), "PUT", "/kv/count-" + name, Long.toString(seen + 1));
                        counter.set(seen + 1);
                        increments.incrementAndGet();
                    }
                }
                return null;
            }));
        }
        await(running);
        assertThat(counter.get()).isEqualTo(increments.get()).isGreaterThanOrEqualTo((long) rounds * contenders.size());
    }

    /** Queues the contenders behind a holder, and checks that they get the lock in order. */
    public void checkOrder(List<Contender> contenders) throws Exception {
        List<Integer> served = new CopyOnWriteArrayList<>();
        List<FutureTask<Void>> running = new ArrayList<>();
        try (AutoCloseable _ = http("first").acquire()) {
            for (Contender contender : contenders) {
                int arrival = running.size();
                running.add(start(() -> {
                    try (AutoCloseable _ = contender.acquire()) {
                        served.add(arrival);
                    }
                    return null;
                }));
                cluster.await("waiter " + arrival + " to have an entry", () -> entries() == arrival + 2);
            }
            assertThat(served).isEmpty();
        }
        await(running);
        assertThat(served)
                .isEqualTo(IntStream.range(0, contenders.size()).boxed().toList());
    }

    private int entries() {
        return until(List.of(200), "GET", "/kv?prefix=" + name + "/", "")
                .json()
                .path("items")
                .size();
    }

    /** Repeats a request at any store while the lock is held, or the store or its leader is gone. */
    private Http.Response until(List<Integer> statuses, String method, String path, String body, String... headers) {
        Http.Response[] last = {null};
        cluster.await(method + " " + path, () -> {
            List<ServerProcess> stores = cluster.stores();
            ServerProcess store = stores.get(ThreadLocalRandom.current().nextInt(stores.size()));
            try {
                last[0] = new Http(store.ports().url(), "").send(method, root + path, body, headers);
            } catch (UncheckedIOException killed) {
                return false;
            }
            return !List.of(429, 503, 504).contains(last[0].status())
                    && !last[0].body().contains("\"code\":\"locked\"");
        });
        assertThat(last[0].status()).as("%s", last[0]).isIn(statuses);
        return last[0];
    }

    private static FutureTask<Void> start(Callable<Void> task) {
        FutureTask<Void> running = new FutureTask<>(task);
        Thread.ofPlatform().daemon().start(running);
        return running;
    }

    private static void await(List<FutureTask<Void>> running) throws Exception {
        for (FutureTask<Void> task : running) {
            task.get(3 * LocalCluster.WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
