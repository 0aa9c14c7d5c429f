package dev.ashlar.store.forward;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.Limits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.raft.Command;
import dev.ashlar.store.forward.Protocol.Effect;

/**
 * A {@link LeaderClient} in virtual time, whose messages the test answers. A request is a name, and its beginning tells
 * its kind: {@code get}, {@code list} (a read that may take long), {@code once} (a write with an idempotency key),
 * {@code big}, {@code keep-alive}, or any other write. An ending such as {@code @2} tells its keyspace.
 */
final class SimulatedStore implements Protocol<String, String> {
    static final String OK = "ok";

    /** A message to another store. */
    record Sent(String address, List<String> requests, BooleanSupplier isAbandoned, Consumer<Forwarded> result) {
        /** Responds with {@link #OK} or the name of a {@link Command.Failure} for each request. */
        void respond(List<String> results) {
            result.accept(new Forwarded.Answered(200, headers(), Buffer.buffer(String.join(",", results))));
        }

        void succeed() {
            respond(requests.stream().map(_ -> OK).toList());
        }

        void refuse(int status) {
            result.accept(new Forwarded.Answered(status, headers(), Buffer.buffer()));
        }

        void redirect(String leader) {
            result.accept(new Forwarded.Answered(503, headers().set(Forwarder.NOT_LEADER, leader), Buffer.buffer()));
        }

        void lose() {
            result.accept(new Forwarded.Lost("reset"));
        }
    }

    private record Task(long dueMs, long order, Runnable run) {}

    final List<Sent> sent = new ArrayList<>();
    final LeaderClient client;
    final LeaderChanges changes;
    String frozen = "nobody";
    String leader = "a:1";
    String tooOld = "nothing";
    Function<List<String>, Optional<Future<List<Result<String>>>>> here = _ -> Optional.empty();

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::order));
    private final Deadlines deadlines = new Deadlines(TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS));
    private long nowMs;
    private long scheduled;

    SimulatedStore() {
        Object loop = Proxy.newProxyInstance(
                Context.class.getClassLoader(),
                new Class<?>[] {Context.class},
                (_, _, arguments) -> schedule(0, (Handler<?>) arguments[0]));
        Vertx vertx = (Vertx) Proxy.newProxyInstance(
                Vertx.class.getClassLoader(),
                new Class<?>[] {Vertx.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "runOnContext" -> schedule(0, (Handler<?>) arguments[0]);
                    case "getOrCreateContext" -> loop;
                    case "setTimer" -> setTimer((Long) arguments[0], arguments[1]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        Forwarder network = new Forwarder(vertx, null, null, (Budget) null) {
            @Override
            public String leaderOf(int shard) {
                return leader;
            }

            @Override
            boolean isFrozen(int shard, String address) {
                return address.equals(frozen);
            }

            @Override
            String nameOf(String address) {
                return address.substring(0, 1);
            }

            @Override
            void send(int shard, String to, Message message, BooleanSupplier isAbandoned, Consumer<Forwarded> result) {
                sent.add(new Sent(to, split(message.body()), isAbandoned, result));
            }
        };
        RequestDeadlines ofLoop = new RequestDeadlines(vertx) {
            @Override
            public void add(Deadlines.Entry entry, long nowNanos) {
                deadlines.add(entry, nowNanos);
            }
        };
        changes = new LeaderChanges(vertx);
        client = new LeaderClient(vertx, network, changes, ofLoop, new SimpleMeterRegistry(), this::nowNanos);
    }

    private long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @SuppressWarnings("unchecked")
    private long setTimer(long afterMs, Object handler) {
        long timer = scheduled + 1;
        return schedule(afterMs, _ -> ((Handler<Long>) handler).handle(timer));
    }

    private long schedule(long afterMs, Handler<?> handler) {
        tasks.add(new Task(nowMs + afterMs, ++scheduled, () -> handler.handle(null)));
        return scheduled;
    }

    /** Runs the event loop for some time; 0 ends its round. */
    void pass(long ms) {
        long endMs = nowMs + ms;
        while (!tasks.isEmpty() && tasks.element().dueMs() <= endMs) {
            Task next = tasks.remove();
            nowMs = next.dueMs();
            deadlines.look(nowNanos());
            next.run().run();
        }
        nowMs = endMs;
        deadlines.look(nowNanos());
    }

    /** Sends a request, and ends the round. */
    Future<Result<String>> send(String request) {
        Future<Result<String>> result = client.send(this, 0, request, LeaderClient.NEVER_CANCELLED);
        pass(0);
        return result;
    }

    int openDeadlines() {
        return deadlines.size();
    }

    private static MultiMap headers() {
        return MultiMap.caseInsensitiveMultiMap();
    }

    private static List<String> split(Buffer body) {
        return Arrays.asList(body.toString().split(",", -1));
    }

    @Override
    public Effect effect(String request) {
        if (request.startsWith("get") || request.startsWith("list")) {
            return Effect.READ;
        }
        return request.startsWith("once") ? Effect.IDEMPOTENT_WRITE : Effect.WRITE;
    }

    @Override
    public Optional<Future<List<Result<String>>>> executeHere(int shard, List<String> requests) {
        return here.apply(requests);
    }

    @Override
    public OptionalInt batchBytes(String request) {
        if (request.startsWith("list")) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(request.startsWith("big") ? Batcher.SMALL_BYTES_MAX + 1 : request.length());
    }

    @Override
    public int keyspace(String request) {
        return request.contains("@") ? Integer.parseInt(request.substring(request.indexOf('@') + 1)) : 0;
    }

    @Override
    public boolean isTooOld(String request) {
        return request.equals(tooOld);
    }

    @Override
    public boolean isUrgent(String request) {
        return request.equals("keep-alive");
    }

    @Override
    public Message encode(int shard, List<String> requests) {
        return new Message(HttpMethod.POST, "/", headers(), Buffer.buffer(String.join(",", requests)));
    }

    @Override
    public Optional<List<Result<String>>> decode(
            int shard, List<String> requests, Forwarded.Answered response, String store) {
        if (response.status() != 200) {
            return Optional.empty();
        }
        List<Result<String>> results = new ArrayList<>();
        for (String result : split(response.body())) {
            results.add(
                    result.equals(OK)
                            ? new Result.Served<>(requests.get(results.size()), store)
                            : new Result.Failed<>(Failure.of(shard, Command.Failure.valueOf(result))));
        }
        return Optional.of(results);
    }
}
