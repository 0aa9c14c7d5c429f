package dev.ashlar.store.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import org.jboss.logging.Logger;

import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.CutOffShards;

/**
 * Feed of the events of all shards, in one sequence that is particular to this store.
 *
 * <ol>
 *   <li>One thread reads the history of every shard, event by event without a gap, and passes each event to the groups
 *       of watches that want it. The position after an event is its cursor.
 *   <li>A watch that begins at a cursor, or whose client receives events too slowly, is behind. It reads the history by
 *       itself up to the current position of the feed, and joins its group between two events. So no event is lost or
 *       duplicated, and each watch holds a bounded number of bytes.
 *   <li>All watches together hold no more than {@link Limits#WATCH_UNSENT_BYTES_MAX} and one event. At that limit, the
 *       watches whose clients have received nothing for the longest time end ({@link Eviction}). The others continue
 *       when there is buffer space.
 *   <li>When the history does not reach back far enough, the watch ends with {@code compacted}: the client must read
 *       the current state.
 *   <li>A store that hears nothing of a shard for a while ends the watches of that shard, so that their clients go to
 *       another store.
 *   <li>A shard that is being restored has no watches. Listeners stay, since their reads and locks are refused.
 *   <li>Without watches and listeners the thread sleeps.
 * </ol>
 */
@Singleton
public class Feed {
    private static final Logger LOG = Logger.getLogger(Feed.class);
    private static final long PAUSE_NANOS = 20_000_000;
    /**
     * With many watches, the events of some milliseconds share one write to each watch. They are batched for this time
     * per watch, up to the maximum.
     */
    private static final long GATHER_NANOS_PER_WATCH = 66_000;

    private static final long GATHER_NANOS_MAX = 25_000_000;
    /** Pause after a failure, which may come again at once. */
    private static final long FAILED_NANOS = 250_000_000;

    private static final long LOST_NANOS = 15_000_000_000L;
    private static final long CHECK_NANOS = 1_000_000_000;
    /** How long a stop waits until the clients have been notified, in milliseconds. */
    private static final long STOP_MS = 5_000;

    /** What a watch or a listener keeps beside its key and its cursor. */
    private static final int WATCHER_BYTES = 1 << 10;
    /** Encoded events of one turn, of all groups together. Further groups read the events by themselves later. */
    private static final long TURN_BYTES_MAX = 8 << 20;

    private final ClusterMap map;
    private final RowSource source;
    private final IntPredicate isCutOff;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean signalled = new AtomicBoolean();
    private final AtomicInteger watchers = new AtomicInteger();
    private final WatchGroups groups = new WatchGroups();
    /** The groups that have something to deliver, so that a turn visits no other group. */
    private final Set<WatchGroup> due = new LinkedHashSet<>();

    private final Map<String, List<Listener>> keyListeners = new HashMap<>();
    private final Map<String, List<Listener>> lockListeners = new HashMap<>();
    private final List<Listener> unready = new ArrayList<>();
    private final Account account;
    private final UnsentBytes unsent;
    private final Eviction eviction = new Eviction();
    private long turnBytes;
    private long checkedNanos = System.nanoTime();
    private ShardTailer tailer;
    private CatchUp catchUp;
    private Heartbeats heartbeats;
    private volatile boolean stopping;
    private volatile Thread thread;

    @Inject
    Feed(ClusterMap map, RowSource source, CutOffShards cutOff, StoreMemory memory) {
        this(
                map,
                source,
                cutOff::contains,
                memory.watchUnsentBytesMax(),
                memory.budget().defaultAccount());
    }

    Feed(ClusterMap map, RowSource source, IntPredicate isCutOff, long unsentBytesMax, Account account) {
        this.isCutOff = isCutOff;
        this.account = account;
        this.map = map;
        this.source = source;
        this.unsent = new UnsentBytes(unsentBytesMax, account);
    }

    /**
     * Starts a watch. Must be called on the event loop of its connection.
     *
     * @param cursor position to continue from; empty to start with the next event
     * @throws ApiException when the cursor is not valid, or there are too many watches
     */
    public Subscription subscribe(Filter filter, Optional<String> cursor, Sink sink, Context context) {
        long[] position = cursor.map(
                        text -> WatchCursor.decode(text, map.state().clusterId(), map.shards()))
                .orElse(new long[0]);
        for (int shard = 0; shard < map.shards(); shard++) {
            if (filter.concerns(shard) && source.local(shard).isPresent()) {
                source.refusal(shard).ifPresent(closed -> {
                    throw closed;
                });
            }
        }
        Runnable leave = admit(filter.text().length() + Long.BYTES * map.shards());
        Subscription subscription = new Subscription(filter, context, sink, position, System.nanoTime(), unsent, leave);
        submit(() -> catchUp.add(subscription));
        return subscription;
    }

    /**
     * Waits for changes of a key, or for a lock to become free. {@code ready} runs once, as soon as no later change can
     * be missed, then {@code wake} after each change. Both run on {@code context}.
     */
    public Listener listen(String name, boolean lock, Context context, Runnable ready, Runnable wake) {
        Runnable leave = admit(name.length());
        int shard = ShardHash.shardOf(name, map.shards());
        Listener listener = new Listener(name, lock, shard, context, ready, wake, closed -> {
            leave.run();
            removeListener(closed);
        });
        submit(() -> {
            (lock ? lockListeners : keyListeners)
                    .computeIfAbsent(name, any -> new ArrayList<>())
                    .add(listener);
            unready.add(listener);
        });
        return listener;
    }

    private void removeListener(Listener listener) {
        submit(() -> {
            Map<String, List<Listener>> listeners = listener.lock ? lockListeners : keyListeners;
            List<Listener> waiting = listeners.get(listener.name);
            if (waiting != null && waiting.remove(listener) && waiting.isEmpty()) {
                listeners.remove(listener.name);
            }
        });
    }

    /** Admits a watch or a listener. Returns what ends it. */
    private Runnable admit(int ownBytes) {
        if (watchers.incrementAndGet() > Limits.WATCHES_MAX) {
            watchers.decrementAndGet();
            throw new ApiException(
                    ErrorCode.TOO_MANY_REQUESTS,
                    "this store has " + Limits.WATCHES_MAX + " watches and waiting requests, which is the limit",
                    5_000);
        }
        Reservation memory = account.empty(Resource.SESSION_BYTES);
        if (!memory.tryGrow(WATCHER_BYTES + 2L * ownBytes)) {
            watchers.decrementAndGet();
            throw MemoryWait.refusal();
        }
        return () -> {
            watchers.decrementAndGet();
            memory.close();
        };
    }

    /** Number of watches and listeners. */
    public int watchers() {
        return watchers.get();
    }

    /** Unsent bytes of all watches together. */
    public long unsentBytes() {
        return unsent.now();
    }

    private void submit(Runnable task) {
        tasks.add(task);
        start();
        signal();
    }

    private synchronized void start() {
        if (thread == null) {
            tailer = new ShardTailer(source, map.shards(), this::signal);
            catchUp = new CatchUp(source, tailer, unsent, this::cursor, this::signal);
            heartbeats = new Heartbeats();
            thread = Thread.ofPlatform().daemon().name("feed").start(this::run);
        }
    }

    /**
     * Stops the feed. Returns when the event loops have the last messages to the clients, so that the loops may be
     * stopped then, and at the latest after {@link #STOP_MS}.
     */
    @PreDestroy
    void stop() {
        stopping = true;
        signal();
        Thread running = thread;
        if (running == null) {
            return;
        }
        try {
            running.join(STOP_MS);
            if (running.isAlive()) {
                LOG.warnf("not all watch clients were notified of the stop within %d ms", STOP_MS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Wakes the feed's thread, since there may be work. Any thread may call this; repeated calls cost next to nothing.
     */
    private void signal() {
        if (signalled.compareAndSet(false, true)) {
            LockSupport.unpark(thread);
        }
    }

    // ---- Everything below runs on the feed's thread.

    private void run() {
        while (!stopping) {
            try {
                turn();
            } catch (RuntimeException bug) {
                LOG.error("the feed failed; its watches end", bug);
                endAll("the store failed to read its history");
                tailer.reset();
                wakeAll();
                parkUntil(System.nanoTime() + FAILED_NANOS);
            }
        }
        runTasks();
        endAll("this store is about to stop");
        unready.forEach(Listener::ready);
        wakeAll();
    }

    /**
     * Wakes all listeners, now and when the positions of the shards are known again. Changes in between are unknown
     * here, so each listener checks for itself.
     */
    private void wakeAll() {
        Stream.of(keyListeners, lockListeners)
                .flatMap(listeners -> listeners.values().stream())
                .flatMap(List::stream)
                .filter(listener -> !unready.contains(listener))
                .forEach(listener -> {
                    listener.wake();
                    unready.add(listener);
                });
    }

    private void turn() {
        signalled.set(false);
        runTasks();
        if (isIdle()) {
            tailer.reset();
            pause(Long.MAX_VALUE);
            return;
        }
        long nowNanos = System.nanoTime();
        long[] before = tailer.positions().clone();
        boolean busy = tailer.advance(nowNanos, this::event, this::compacted);
        for (int shard = 0; shard < before.length; shard++) {
            Optional<ApiException> closed = tailer.positions()[shard] >= 0 ? source.refusal(shard) : Optional.empty();
            if (closed.isPresent()) {
                endWatchesOf(shard, closed.get().getMessage());
            }
        }
        deliver(before);
        notifyReady();
        busy |= catchUp.run(nowNanos, this::join);
        if (unsent.wasShort()) {
            endSlowWatches(nowNanos);
        }
        if (heartbeats.due(nowNanos)) {
            sweep();
            heartbeat();
            for (int shard : tailer.lost(nowNanos, LOST_NANOS)) {
                endWatchesOf(shard);
            }
        }
        if (nowNanos - checkedNanos >= CHECK_NANOS) {
            checkedNanos = nowNanos;
            IntStream.range(0, before.length).filter(isCutOff).forEach(this::endWatchesOf);
        }
        if (!busy) {
            pause(PAUSE_NANOS);
        } else {
            parkUntil(nowNanos + Math.min(GATHER_NANOS_MAX, GATHER_NANOS_PER_WATCH * watchers.get()));
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private void endSlowWatches(long nowNanos) {
        List<Subscription> all = new ArrayList<>(catchUp.all());
        groups.all().forEach(group -> all.addAll(group.all()));
        for (Subscription slow : eviction.due(all, unsent.max(), nowNanos)) {
            slow.finish(() -> slow.sink.tooSlow(
                    "the client reads its events too slowly, and the store cannot buffer more of them."
                            + " Resume from the last event"));
        }
    }

    private static void parkUntil(long untilNanos) {
        for (long left = untilNanos - System.nanoTime(); left > 0; left = untilNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private void pause(long nanos) {
        if (!signalled.get() && tasks.isEmpty() && !stopping) {
            LockSupport.parkNanos(nanos);
        }
    }

    private boolean isIdle() {
        return groups.isEmpty() && catchUp.isEmpty() && keyListeners.isEmpty() && lockListeners.isEmpty();
    }

    private String cursor(long[] position) {
        return WatchCursor.encode(map.state().clusterId(), position);
    }

    private void event(int shard, HistoryEvent event) {
        String cursor = null;
        for (WatchGroup group : groups.candidates(event.key())) {
            if (!group.filter().wants(shard, event)) {
                continue;
            }
            due.add(group);
            if (turnBytes >= TURN_BYTES_MAX) {
                group.overflow();
                continue;
            }
            cursor = cursor == null ? cursor(tailer.positions()) : cursor;
            int before = group.batch().length();
            group.filter().encode(group.batch(), shard, event, cursor);
            turnBytes += group.batch().length() - before;
        }
        switch (event.kind()) {
            case PUT, DELETE -> wake(keyListeners, event.key());
            case UNLOCKED -> wake(lockListeners, event.key());
            case LOCKED -> {}
        }
    }

    private static void wake(Map<String, List<Listener>> listeners, String name) {
        List<Listener> waiting = listeners.get(name);
        if (waiting != null) {
            waiting.forEach(Listener::wake);
        }
    }

    private void deliver(long[] before) {
        turnBytes = 0;
        for (Iterator<WatchGroup> each = due.iterator(); each.hasNext(); each.remove()) {
            WatchGroup group = each.next();
            for (Subscription behind : group.deliver(CatchUp.UNSENT_BYTES_MAX, unsent)) {
                behind.position = before.clone();
                catchUp.add(behind);
            }
            groups.removeIfEmpty(group);
        }
    }

    private void join(Subscription caughtUp) {
        groups.of(caughtUp.filter).add(caughtUp);
    }

    private void notifyReady() {
        unready.removeIf(listener -> {
            boolean known = tailer.positions()[listener.shard] >= 0;
            if (known) {
                listener.ready();
            }
            return known || listener.closed();
        });
    }

    /** Handles a jump in the local history of a shard. The events in between are unknown here. */
    private void compacted(int shard) {
        for (WatchGroup group : groups.all()) {
            if (group.filter().concerns(shard)) {
                group.all().forEach(member -> CatchUp.compacted(member, shard));
                group.sweep();
                due.add(group);
            }
        }
        keyListeners.values().forEach(list -> list.forEach(Listener::wake));
        lockListeners.values().forEach(list -> list.forEach(Listener::wake));
    }

    private void heartbeat() {
        String cursor = cursor(tailer.positions());
        for (WatchGroup group : groups.all()) {
            group.filter().encoding().progress(group.batch(), cursor);
            due.add(group);
        }
        deliver(tailer.positions());
        catchUp.heartbeat();
    }

    private void endWatchesOf(int shard) {
        endWatchesOf(shard, "this store receives no changes of shard " + shard + "; watch through another store");
    }

    private void endWatchesOf(int shard, String why) {
        groups.all().stream()
                .filter(group -> group.filter().concerns(shard))
                .flatMap(group -> group.all().stream())
                .forEach(member -> member.finish(() -> member.sink.end(why)));
        catchUp.end(shard, why);
        sweep();
    }

    private void endAll(String why) {
        groups.all().stream()
                .flatMap(group -> group.all().stream())
                .forEach(member -> member.finish(() -> member.sink.end(why)));
        groups.clear();
        due.clear();
        catchUp.end(-1, why);
    }

    /** Removes closed watches. */
    private void sweep() {
        groups.all().forEach(WatchGroup::sweep);
        groups.removeEmpty();
        catchUp.sweep();
    }
}
