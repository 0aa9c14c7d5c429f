package dev.ashlar.store.watch;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.feed.ChangePages;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.store.kv.history.HistoryEvent;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Watches that sleep in the index, against the plain rule: a watch gets each change of its keys after its cursor, once and in
 * order. The test decides when reads and writes return, and no timer runs.
 */
class KeyspaceWatchTest {
    private static final String HISTORY = "cluster/1";
    private static final int PAGE_EVENTS = 4;

    /** Encoding of an event or a heartbeat as one line that ends with its cursor. */
    private static final Filter.Encoding LINES = new Filter.Encoding() {
        @Override
        public void event(StringBuilder out, int shard, HistoryEvent event, boolean isComplete, String cursor) {
            out.append(event.key() + "@" + event.revision() + " " + cursor + "\n");
        }

        @Override
        public void progress(StringBuilder out, String cursor) {
            out.append(" " + cursor + "\n");
        }
    };

    private final Vertx vertx = Vertx.vertx();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final Context loop = vertx.getOrCreateContext().exceptionHandler(failures::add);
    private final Budget budget = Budget.ofHeap();
    private final Load load = EtcdLoad.ofStore(budget).ofKeyspace(1);

    /** The changes of each revision, by its number. */
    private final List<List<Event>> revisions = new ArrayList<>(List.of(List.of(), List.of()));

    private final List<Runnable> listeners = new ArrayList<>();
    private final List<Runnable> inFlight = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();
    private final ChangePages pages = new ChangePages(load, this::read, this::revision, task -> {
        listeners.add(task);
        return () -> listeners.remove(task);
    });
    private final Backend backend = (Backend) Proxy.newProxyInstance(
            Backend.class.getClassLoader(),
            new Class<?>[] {Backend.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "load" -> load;
                case "changes" -> pages;
                case "revision" -> revision();
                case "readyToWatch" -> Future.succeededFuture(revision());
                default -> throw new UnsupportedOperationException(method.getName());
            });
    private Random random = new Random(0);
    private long compacted;

    @AfterEach
    void everythingIsGivenBack() {
        try {
            onLoop(() -> watches.forEach(watch -> watch.server.close()));
            assertThat(listeners).isEmpty();
            assertThat(budget.reserved(Resource.SESSION_BYTES)).isZero();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    @Test
    void aWatchSleepsAcrossOtherWritesAndTheirCompactionAndItsCursorMoves() {
        onLoop(() -> new Watch("a", true, 0));
        settle();
        Watch watch = watches.getFirst();
        int checks = watch.checks;

        onLoop(() -> IntStream.range(0, 100).forEach(i -> write(List.of("b"))));
        settle();
        onLoop(() -> compacted = revision());
        onLoop(() -> IntStream.range(0, 10).forEach(i -> watch.server.tick()));

        assertThat(watch.checks).as("pages that the watch has seen").isEqualTo(checks);
        assertThat(watch.cursor).containsExactly(102, 0);
        onLoop(() -> write(List.of("a")));
        settle();
        assertThat(watch.received).containsExactly("a@102");
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("watch.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyWatchGetsItsChangesWithoutATimer(int seed) {
        random = new Random(seed);
        onLoop(() -> new Watch("", false, 0));

        for (int round = 0; round < 20; round++) {
            for (int steps = random.nextInt(40); steps > 0; steps--) {
                onLoop(this::step);
            }
            settle();
            onLoop(() -> compacted = random.nextInt(4) == 0 ? revision() : compacted);
        }

        assertThat(watches).anyMatch(watch -> !watch.received.isEmpty());
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 25) {
            int keys = random.nextInt(10) == 0 ? 3 * PAGE_EVENTS : 1 + random.nextInt(2);
            write(IntStream.range(0, keys).mapToObj(i -> key()).distinct().toList());
        } else if (dice < 80) {
            advance();
        } else if (dice < 86) {
            boolean exact = random.nextBoolean();
            long from = random.nextBoolean() ? 0 : random.nextLong(Math.max(1, compacted), revision() + 2);
            new Watch(exact ? key() : key().substring(0, 1), exact, from);
        } else if (dice < 90 && watches.size() > 1) {
            watches.remove(random.nextInt(watches.size())).server.close();
        } else {
            Watch watch = watches.get(random.nextInt(watches.size()));
            IntStream.range(0, 10).forEach(i -> watch.server.tick());
        }
    }

    private String key() {
        return "" + (char) ('a' + random.nextInt(5)) + random.nextInt(5);
    }

    private long revision() {
        return revisions.size() - 1L;
    }

    private void write(List<String> keys) {
        long next = revision() + 1;
        revisions.add(keys.stream()
                .map(key -> Event.newBuilder()
                        .setKv(KeyValue.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setModRevision(next))
                        .build())
                .toList());
        List.copyOf(listeners).forEach(Runnable::run);
    }

    private Future<Changes> read(ChangeQuery query) {
        Promise<Changes> result = Promise.promise();
        inFlight.add(() -> {
            Changes page = page(query);
            inFlight.add(() -> result.complete(page));
        });
        return result.future();
    }

    private Changes page(ChangeQuery query) {
        int to = (int) query.revision();
        List<Event> first = revisions.get(to);
        int end = Math.min(first.size(), query.change() + PAGE_EVENTS);
        List<Event> events = new ArrayList<>(first.subList(query.change(), end));
        if (end < first.size()) {
            return query.isStrict()
                    ? new Changes(List.of(), to - 1, 0, compacted, compacted)
                    : new Changes(events, to - 1, end, compacted, compacted);
        }
        while (query.change() == 0
                && to < revision()
                && events.size() + revisions.get(to + 1).size() <= PAGE_EVENTS) {
            events.addAll(revisions.get(++to));
        }
        return new Changes(events, to, 0, compacted, compacted);
    }

    private void advance() {
        if (!inFlight.isEmpty()) {
            inFlight.remove(random.nextInt(inFlight.size())).run();
        }
    }

    /** A watch continues in a later task of the loop, so the end is reached when several tasks in a row find nothing. */
    private void settle() {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        int idle = 0;
        while (idle < 3) {
            assertThat(deadline - System.nanoTime()).as("the reads end").isPositive();
            onLoop(this::advance);
            idle = call(() -> inFlight.isEmpty() && budget.reserved(Resource.RESPONSE_BYTES) == 0) ? idle + 1 : 0;
        }
        onLoop(() ->
                watches.forEach(watch -> assertThat(watch.received).isEqualTo(watch.dueBefore(revision() + 1, 0))));
    }

    private void onLoop(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }

    private boolean call(Supplier<Boolean> task) {
        boolean result = CompletableFuture.supplyAsync(task, run -> loop.runOnContext(now -> run.run()))
                .join();
        assertThat(failures).isEmpty();
        return result;
    }

    private final class Watch implements Sink {
        private final Filter filter;
        private final KeyspaceWatch server;
        private final List<String> received = new ArrayList<>();
        private long start;
        private long[] cursor;
        private int checks;

        /** @param from first revision; 0 for the next one */
        Watch(String text, boolean exact, long from) {
            filter = new Filter(text, exact, 0, LINES);
            start = from;
            server = new KeyspaceWatch(
                    backend, () -> checks++, HISTORY, filter, this, failures::add, loop, begun -> () -> {});
            server.start(from == 0 ? Optional.empty() : Optional.of(WatchCursor.encode(HISTORY, new long[] {from, 0})));
            watches.add(this);
        }

        List<String> dueBefore(long revision, long change) {
            List<String> due = new ArrayList<>();
            for (int at = (int) start; at <= Math.min(revision, revision()); at++) {
                revisions.get(at).stream()
                        .limit(at == revision ? change : Long.MAX_VALUE)
                        .map(Event::getKv)
                        .filter(kv -> filter.matches(kv.getKey().toStringUtf8()))
                        .forEach(kv -> due.add(kv.getKey().toStringUtf8() + "@" + kv.getModRevision()));
            }
            return due;
        }

        @Override
        public void open(String first) {
            start = start == 0 ? WatchCursor.decode(first, HISTORY, 2)[0] : start;
        }

        /** A client that resumes at any cursor must miss nothing, and get nothing twice. */
        @Override
        public void write(Buffer bytes, Runnable written) {
            for (String line : bytes.toString().lines().toList()) {
                int space = line.indexOf(' ');
                if (space > 0) {
                    received.add(line.substring(0, space));
                }
                cursor = WatchCursor.decode(line.substring(space + 1), HISTORY, 2);
                if (!received.equals(dueBefore(cursor[0], cursor[1]))) {
                    end("a wrong cursor after " + received);
                }
            }
            inFlight.add(written);
        }

        @Override
        public void compacted(String detail) {
            end(detail);
        }

        @Override
        public void tooSlow(String detail) {
            end(detail);
        }

        @Override
        public void end(String why) {
            failures.add(new AssertionError(filter + ": " + why));
        }
    }
}
