package dev.ashlar.etcd.feed;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

import io.netty.channel.EventLoop;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.impl.ContextInternal;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.Changes;

/**
 * Reader of one keyspace's changes for all of its watches. Streams of one event loop that ask for the same page share one read.
 *
 * <p>The size of a page is not known before it is read. So a read begins with a small reservation, which never queues behind
 * large responses, and waits for a large one only when the next revision does not fit. Thread-safe.
 */
public final class ChangePages {
    /** Limit for a page, unless it is one event. An event with its previous value has up to 3 MiB. */
    public static final int PAGE_BYTES = 1 << 20;
    /** Memory for reading the largest page, and for encoding it once. */
    public static final long PAGE_RESERVED_BYTES = 8 << 20;

    /** Limit for a page that can be read and encoded within a small reservation. */
    public static final int SMALL_PAGE_BYTES = (int) (Budget.SMALL_BYTES / (1 + Page.COPIES));

    /** What a page has beside the events. */
    public enum Detail {
        NONE,
        PREV_KV,
        /** {@link Changes#contentTypes}. */
        CONTENT_TYPES
    }

    /** The methods that a record generates are slow in a native image, so they are written out. */
    private record Wanted(Context loop, long revision, int change, Detail detail) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Wanted that
                    && loop.equals(that.loop)
                    && revision == that.revision
                    && change == that.change
                    && detail == that.detail;
        }

        @Override
        public int hashCode() {
            return 31 * (31 * loop.hashCode() + Long.hashCode(revision)) + change;
        }

        ChangeQuery query(boolean isSmall) {
            int bytesMax = isSmall ? SMALL_PAGE_BYTES : PAGE_BYTES;
            return new ChangeQuery(
                    revision, change, detail == Detail.PREV_KV, bytesMax, isSmall, detail == Detail.CONTENT_TYPES);
        }
    }

    private final Load load;
    private final Function<ChangeQuery, Future<Changes>> source;
    private final LongSupplier revision;
    private final UnaryOperator<Runnable> listen;
    /** The indexes that have members. Each inner map belongs to the event loop in its key. */
    private final Map<Context, Map<Detail, WatchIndex>> indexes = new ConcurrentHashMap<>();
    /** The reads in flight. Each list belongs to the event loop in its key. */
    private final Map<Wanted, List<Handler<AsyncResult<Page>>>> reading = new ConcurrentHashMap<>();

    private final Map<EventLoop, DeliveryQueue> queues = new ConcurrentHashMap<>();
    /** Whether the last page was so large that the next one will hardly be small. */
    private volatile boolean wasLarge;

    /**
     * @param source reads a page; its result comes later, on the event loop of the caller
     * @param revision the revision up to which the source has changes, at least
     * @param listen has a task run after each change, on any thread, and returns what ends that
     */
    public ChangePages(
            Load load,
            Function<ChangeQuery, Future<Changes>> source,
            LongSupplier revision,
            UnaryOperator<Runnable> listen) {
        this.load = load;
        this.source = source;
        this.revision = revision;
        this.listen = listen;
    }

    /** Makes a reader a member of the index of its event loop. Must be called on the event loop of {@code loop}. */
    public WatchIndex.Member join(Context loop, Detail detail, WatchIndex.Reader reader) {
        Context root = ((ContextInternal) loop).unwrap();
        Map<Detail, WatchIndex> ofLoop = indexes.computeIfAbsent(root, first -> new EnumMap<>(Detail.class));
        return ofLoop.computeIfAbsent(
                        detail,
                        first -> new WatchIndex(this, root, detail, () -> {
                            ofLoop.remove(detail);
                            indexes.remove(root, Map.of());
                        }))
                .join(reader);
    }

    long revision() {
        return revision.getAsLong();
    }

    Runnable listen(Runnable task) {
        return listen.apply(task);
    }

    /**
     * Reads a page. Must be called on the event loop of {@code loop}.
     *
     * @param change 0, or {@link Changes#nextChange} of the page before
     * @param reader may keep the page only by {@link Page#continueLater}: its memory is given back after the last reader
     */
    public void read(Context loop, long revision, int change, Detail detail, Handler<AsyncResult<Page>> reader) {
        Wanted wanted = new Wanted(loop, revision, change, detail);
        List<Handler<AsyncResult<Page>>> readers = reading.computeIfAbsent(wanted, first -> new ArrayList<>());
        readers.add(reader);
        if (readers.size() == 1) {
            DeliveryQueue queue = queueOf(wanted.loop());
            // Readers can join until the delivery begins. So those of the page before stay together across time slices.
            read(wanted)
                    .onComplete(page ->
                            queue.add(() -> deliver(page, reading.remove(wanted).iterator(), queue)));
        }
    }

    private static void deliver(
            AsyncResult<Page> page, Iterator<Handler<AsyncResult<Page>>> readers, DeliveryQueue queue) {
        if (readers.hasNext()) {
            queue.addFirst(() -> deliver(page, readers, queue));
            readers.next().handle(page);
        } else if (page.succeeded()) {
            page.result().release();
        }
    }

    private DeliveryQueue queueOf(Context loop) {
        ContextInternal context = ((ContextInternal) loop).unwrap();
        return queues.computeIfAbsent(
                context.nettyEventLoop(), first -> new DeliveryQueue(task -> afterIo(context, task), System::nanoTime));
    }

    /** Netty runs up to 64 ordinary tasks in a row, but polls its sockets before a newly scheduled one. */
    private static void afterIo(ContextInternal context, Runnable task) {
        var unused = context.nettyEventLoop()
                .schedule(() -> context.runOnContext(now -> task.run()), 0, TimeUnit.NANOSECONDS);
    }

    private Future<Page> read(Wanted wanted) {
        if (wanted.change() > 0) {
            return readLarge(wanted);
        }
        Optional<Reservation> room =
                wasLarge ? load.account().tryReserve(Resource.RESPONSE_BYTES, PAGE_RESERVED_BYTES) : Optional.empty();
        if (room.isPresent()) {
            return read(wanted, false, room.get());
        }
        return reserve(Budget.SMALL_BYTES)
                .compose(small -> read(wanted, true, small))
                .compose(page -> {
                    if (page.changes().to() >= wanted.revision()) {
                        return Future.succeededFuture(page);
                    }
                    page.release();
                    return readLarge(wanted);
                });
    }

    private Future<Page> readLarge(Wanted wanted) {
        return reserve(PAGE_RESERVED_BYTES).compose(large -> read(wanted, false, large));
    }

    private Future<Reservation> reserve(long bytes) {
        // The wait is for all readers of the page, so no single client ends it.
        return EtcdLoad.reserve(
                load, Resource.RESPONSE_BYTES, bytes, Promise.<Void>promise().future());
    }

    private Future<Page> read(Wanted wanted, boolean isSmall, Reservation memory) {
        ChangeQuery query = wanted.query(isSmall);
        return Future.succeededFuture(query).compose(source).transform(read -> {
            if (read.failed()) {
                memory.close();
                return Future.failedFuture(read.cause());
            }
            long bytes = read.result().bytes();
            wasLarge = bytes > SMALL_PAGE_BYTES / 2;
            return Future.succeededFuture(
                    new Page(read.result(), query.change(), bytes, memory, queueOf(wanted.loop())));
        });
    }
}
