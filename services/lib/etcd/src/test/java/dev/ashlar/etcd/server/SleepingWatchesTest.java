package dev.ashlar.etcd.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.WatchCancelRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest.FilterType;
import dev.ashlar.etcd.proto.WatchProgressRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.etcd.watch.WatchStream;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.KeyRange;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Watches that sleep in the index, against the plain rule: a watch gets each change of its keys from its start on, once and in
 * order. The test decides when each read of changes happens and when it returns, and no timer runs.
 */
class SleepingWatchesTest {
    private static final int KEYS = 30;

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final Budget budget = Budget.ofHeap();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    /** All changes, with their previous values. */
    private final List<Event> history = new ArrayList<>();

    private final List<Client> clients = new ArrayList<>();
    /** Reads that are to happen, and results that are to return. */
    private final List<Runnable> inFlight = new ArrayList<>();

    private MemoryBackend backend;
    private Random random = new Random(0);
    private long compacted;
    private long lastId;
    private int reads;
    private boolean failsNextRead;
    private boolean hasFailedRead;

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend(budget);
        backend.readBy(this::read);
        loop.exceptionHandler(failures::add);
    }

    @AfterEach
    void everythingIsGivenBack() {
        try {
            onLoop(() -> clients.forEach(client -> client.stream.close()));
            drain();
            assertThat(backend.listeners()).isZero();
            assertThat(budget.reserved(Resource.SESSION_BYTES)).isZero();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    @Test
    void aWriteIsReadOnceAndVisitsOnlyTheStreamOfItsKey() {
        onLoop(() -> IntStream.range(0, KEYS).forEach(i -> new Client().create(one(i))));
        settle();
        onLoop(() -> clients.forEach(client -> client.visits = 0));

        onLoop(() -> write(put(7, 1)));
        settle();

        assertThat(reads).isEqualTo(1);
        assertThat(clients).filteredOn(client -> client.visits > 0).containsExactly(clients.get(7));
    }

    @Test
    void aWatchThatSleepsAcrossCompactionsGetsItsNextEvent() {
        onLoop(() -> new Client().create(one(0)));
        onLoop(() -> new Client().create(one(0).setPrevKv(true)));
        for (int round = 0; round < 5; round++) {
            onLoop(() -> IntStream.range(0, 300).forEach(i -> write(put(1, 1))));
            settle();
            onLoop(() -> compact(backend.revision(), true));
        }

        onLoop(() -> write(put(0, 1)));
        settle();

        assertThat(clients).allSatisfy(client -> assertThat(client.watches.values())
                .singleElement()
                .satisfies(watch -> assertThat(watch.received).isEqualTo(1)));
    }

    /** Under steady writes, the index is always a read behind the keyspace. */
    @Test
    void anIdleWatchGetsItsProgressWhileOtherKeysKeepChanging() {
        onLoop(() -> new Client().create(one(0).setProgressNotify(true)));
        onLoop(() -> write(put(1, 1)));
        settle();
        Client client = clients.getFirst();
        onLoop(client.stream::notifyProgress);
        long judged = backend.revision();

        onLoop(() -> {
            write(put(1, 1));
            client.stream.notifyProgress();
        });

        assertThat(client.notified).containsExactly(judged);
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("watch.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyWatchGetsItsChangesWithoutATimer(int seed) {
        random = new Random(seed);
        onLoop(() -> IntStream.range(0, 5).forEach(i -> new Client()));

        for (int round = 0; round < 25; round++) {
            for (int steps = random.nextInt(40); steps > 0; steps--) {
                onLoop(this::step);
            }
            settle();
            if (random.nextInt(4) == 0) {
                onLoop(() -> compact(backend.revision(), true));
            }
        }

        assertThat(clients.stream().mapToInt(client -> client.events).sum()).isPositive();
    }

    // ---- Steps

    private void step() {
        Client client = clients.get(random.nextInt(clients.size()));
        int dice = random.nextInt(100);
        if (dice < 30) {
            write(anyWrite());
        } else if (dice < 68) {
            advanceRead();
        } else if (dice < 78) {
            client.create(anyWatch());
        } else if (dice < 82) {
            client.watches.keySet().stream().findFirst().ifPresent(client::cancel);
        } else if (dice < 85) {
            client.requestProgress();
        } else if (dice < 89) {
            client.stream.notifyProgress();
        } else if (dice < 94) {
            client.setFull(!client.isFull);
        } else if (dice < 96) {
            client.stream.close();
            clients.remove(client);
            new Client();
        } else if (dice < 98) {
            client.stream.check();
        } else if (dice < 99) {
            failsNextRead = true;
        } else {
            compact(backend.revision() - random.nextInt(3), random.nextBoolean());
            clients.forEach(each -> each.watches.values().forEach(watch -> watch.mayBeCompacted = true));
        }
    }

    private static ByteString key(int number) {
        return copyFromUtf8("k" + (100 + number));
    }

    private static WatchCreateRequest.Builder one(int number) {
        return WatchCreateRequest.newBuilder().setKey(key(number));
    }

    private static PutRequest put(int number, int bytes) {
        return PutRequest.newBuilder()
                .setKey(key(number))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private Message anyWrite() {
        int first = random.nextInt(KEYS);
        int dice = random.nextInt(40);
        if (dice < 28) {
            return put(first, dice == 0 ? 300_000 : 1);
        }
        if (dice < 34) {
            return DeleteRangeRequest.newBuilder()
                    .setKey(key(first))
                    .setRangeEnd(key(first + 4))
                    .build();
        }
        // The large transaction is a revision of several pages.
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 3; i++) {
            txn.addSuccess(
                    RequestOp.newBuilder().setRequestPut(put((first + 11 * i) % KEYS, dice == 39 ? 400_000 : 1)));
        }
        return txn.build();
    }

    private WatchCreateRequest.Builder anyWatch() {
        int first = random.nextInt(KEYS);
        WatchCreateRequest.Builder request =
                one(first).setPrevKv(random.nextInt(6) == 0).setProgressNotify(random.nextBoolean());
        if (random.nextBoolean()) {
            request.setRangeEnd(random.nextInt(5) == 0 ? copyFromUtf8("\0") : key(first + 1 + random.nextInt(6)));
        }
        if (random.nextInt(3) == 0) {
            request.setStartRevision(Math.max(1, backend.revision() + 5 - random.nextInt(20)));
        }
        return random.nextInt(8) == 0 ? request.addFilters(FilterType.NOPUT) : request;
    }

    private void write(Message request) {
        long next = backend.revision() + 1;
        backend.run(request);
        history.addAll(backend.changes(new ChangeQuery(next, 0, true, Integer.MAX_VALUE, false))
                .events());
    }

    private void compact(long revision, boolean cleans) {
        if (revision > compacted) {
            compacted = revision;
            backend.run(CompactionRequest.newBuilder().setRevision(revision).build());
            try {
                if (cleans) {
                    backend.clean();
                }
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    private Future<Changes> read(ChangeQuery query) {
        reads++;
        Promise<Changes> result = Promise.promise();
        inFlight.add(() -> {
            Changes changes = backend.changes(query);
            inFlight.add(() -> {
                if (failsNextRead) {
                    failsNextRead = false;
                    hasFailedRead = true;
                    result.fail(EtcdError.NO_LEADER.exception());
                } else {
                    result.complete(changes);
                }
            });
        });
        return result.future();
    }

    private void advanceRead() {
        if (!inFlight.isEmpty()) {
            inFlight.remove(random.nextInt(inFlight.size())).run();
        }
    }

    /** Lets everything in flight finish, and checks that no watch lacks anything. Only a failed read may need a check. */
    private void settle() {
        onLoop(() -> {
            failsNextRead = false;
            clients.forEach(client -> client.setFull(false));
        });
        drain();
        if (hasFailedRead) {
            hasFailedRead = false;
            onLoop(() -> clients.forEach(client -> client.stream.check()));
            drain();
        }
        onLoop(() -> clients.forEach(Client::assertComplete));
    }

    /** A page holds memory from before its read until after its delivery. */
    private void drain() {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!call(() -> inFlight.isEmpty() && budget.reserved(Resource.RESPONSE_BYTES) == 0)) {
            assertThat(deadline - System.nanoTime()).as("the reads end").isPositive();
            onLoop(this::advanceRead);
        }
    }

    private void onLoop(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }

    private boolean call(Callable<Boolean> task) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        loop.runOnContext(now -> {
            try {
                result.complete(task.call());
            } catch (Exception | AssertionError failed) {
                result.completeExceptionally(failed);
            }
        });
        boolean value = result.join();
        assertThat(failures).isEmpty();
        return value;
    }

    // ---- The plain rule

    private final class Watch {
        private final WatchCreateRequest request;
        /** First revision; that of a watch without a start revision is known when it is created. */
        private long start = Long.MAX_VALUE;

        private int received;
        private boolean mayBeCompacted;

        Watch(WatchCreateRequest request) {
            this.request = request;
        }

        List<Event> due(long upTo) {
            KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
            return history.stream()
                    .filter(event -> range.contains(event.getKv().getKey()))
                    .filter(event -> revisionOf(event) >= start && revisionOf(event) <= upTo)
                    .filter(event -> request.getFiltersCount() == 0 || event.getType() == Event.EventType.DELETE)
                    .toList();
        }

        void receive(Event event) {
            Event expected = due(Long.MAX_VALUE).get(received++);
            assertThat(revisionOf(event)).isEqualTo(revisionOf(expected));
            assertThat(event.getKv().getKey()).isEqualTo(expected.getKv().getKey());
            if (revisionOf(event) > compacted) {
                assertThat(event.hasPrevKv()).isEqualTo(request.getPrevKv() && expected.hasPrevKv());
            }
        }

        void assertProgress(long revision) {
            assertThat(received)
                    .as("events up to %d of %s", revision, request)
                    .isEqualTo(due(revision).size());
        }
    }

    private static long revisionOf(Event event) {
        return event.getKv().getModRevision();
    }

    private final class Client implements WatchStream.Out {
        private final WatchStream stream = new WatchStream(backend, backend.load(), loop, this);
        private final Map<Long, Watch> watches = new HashMap<>();
        private final Queue<Watch> uncreated = new ArrayDeque<>();
        private final List<Long> notified = new ArrayList<>();
        private boolean awaitsProgress;
        private boolean isFull;
        private int visits;
        private int events;

        Client() {
            clients.add(this);
        }

        void create(WatchCreateRequest.Builder request) {
            uncreated.add(new Watch(request.setWatchId(++lastId).build()));
            stream.receive(WatchRequest.newBuilder().setCreateRequest(request).build());
        }

        void cancel(long id) {
            stream.receive(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                    .build());
        }

        void requestProgress() {
            awaitsProgress = true;
            stream.receive(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }

        void setFull(boolean value) {
            boolean hasRead = isFull && !value;
            isFull = value;
            if (hasRead) {
                stream.proceed();
            }
        }

        void assertComplete() {
            assertThat(uncreated).isEmpty();
            for (Watch watch : watches.values()) {
                watch.assertProgress(backend.revision());
                watch.mayBeCompacted = false;
            }
            if (watches.values().stream().allMatch(watch -> watch.start <= backend.revision() + 1)) {
                assertThat(awaitsProgress).as("a request for progress is open").isFalse();
            }
        }

        @Override
        public void send(WatchResponse response) {
            judge(() -> receive(response));
        }

        private void receive(WatchResponse response) {
            long revision = response.getHeader().getRevision();
            if (response.getCreated()) {
                Watch watch = uncreated.remove();
                long wanted = watch.request.getStartRevision();
                watch.start = wanted == 0 ? revision + 1 : wanted;
                watch.mayBeCompacted = watch.start < compacted;
                watches.put(response.getWatchId(), watch);
            } else if (response.getCanceled()) {
                Watch watch = watches.remove(response.getWatchId());
                assertThat(response.getCompactRevision() == 0 || watch.mayBeCompacted)
                        .as("%s may be canceled as compacted", watch.request)
                        .isTrue();
            } else if (response.getWatchId() < 0) {
                awaitsProgress = false;
                watches.values().forEach(watch -> watch.assertProgress(revision));
            } else {
                watches.get(response.getWatchId()).assertProgress(revision);
                notified.add(revision);
            }
        }

        @Override
        public void send(EventPart part) {
            events += part.events().events().size();
            judge(() -> part.events().events().forEach(watches.get(part.head().getWatchId())::receive));
        }

        /** The stream's futures would hide a failure. */
        private void judge(Runnable check) {
            try {
                check.run();
            } catch (RuntimeException | AssertionError failed) {
                failures.add(failed);
            }
        }

        @Override
        public boolean isFull() {
            visits++;
            return isFull;
        }

        /** Only a compaction in the middle of a large revision may end a stream. */
        @Override
        public void fail(EtcdError error) {
            judge(() -> assertThat(error).isEqualTo(EtcdError.WATCH_INTERRUPTED));
            clients.remove(this);
            new Client();
        }

        @Override
        public void permit(WatchRequest request) {
            // The client may watch all keys.
        }
    }
}
