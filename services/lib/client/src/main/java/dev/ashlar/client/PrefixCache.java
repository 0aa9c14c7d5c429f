package dev.ashlar.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Log;
import dev.ashlar.common.Limits;

/**
 * A copy in memory of the keys below a prefix, which follows their changes until it is closed. After any error, such as
 * an outage, a compaction or a refused token, the cache keeps its last view and lists the keys again.
 *
 * <pre>{@code
 * PrefixCache config = ashlar.cache("config/");
 * if (!config.awaitLoaded(Duration.ofSeconds(30))) { ... }
 * Entry url = config.view().get("config/db.url");
 * }</pre>
 *
 * <p>A view has each transaction either whole or not at all, but one view may follow several transactions. Until
 * {@code ashlar finalize}, one exception exists for a prefix whose keys do not fit a page of a list (10,000): right after
 * a list, a view may lack a key that a transaction created and another deleted during that list. Each view is a copy of the map, so a cache suits
 * thousands of keys, not millions. This class is thread-safe.
 *
 * @see AshlarClient#cache(String, Consumer)
 * @since 0.6.0
 */
public final class PrefixCache implements AutoCloseable {
    /** The state of a cache. */
    public enum State {
        /** The cache has no view yet. */
        LOADING,
        /** The cache is connected to a store, and receives changes. A store that freezes is noticed after 15 s. */
        CURRENT,
        /**
         * The view may be out of date: the cache is reconnecting or listing again, or changes wait for a listener that
         * has run for more than a second.
         */
        STALE,
        /** The cache is closed, and keeps its last view. */
        CLOSED
    }

    /** Changes that have arrived together share one view, up to this number. */
    private static final int CHANGES_PER_VIEW_MAX = 1_000;

    private static final Duration SLOW_LISTENER = Duration.ofSeconds(1);

    private final AshlarClient client;
    private final Supervisor supervisor;
    private final String prefix;
    private final Duration timeout;
    private final Consumer<? super SortedMap<String, Entry>> listener;
    private volatile SortedMap<String, Entry> view;

    /** The watch that {@link #view} follows; null while the cache lists or fails. */
    private volatile Watch following;

    /** Whether the list behind {@link #view} has skipped keys. */
    private volatile boolean lacksKeys;

    /** {@link System#nanoTime} at which the running listener was called; null between calls. */
    private volatile Long listeningNanos;

    PrefixCache(
            AshlarClient client,
            Supervisor supervisor,
            String prefix,
            Duration timeout,
            Consumer<? super SortedMap<String, Entry>> listener) {
        this.client = client;
        this.supervisor = supervisor;
        this.prefix = prefix;
        this.timeout = timeout;
        this.listener = listener;
    }

    void follow() throws InterruptedException {
        // The supervisor reports a refusal at once, and retries without end, so the watch needs no grace period.
        try (Watch watch = client.watch(prefix, "", Duration.ZERO)) {
            Scan all = Scan.prefix(prefix).pages(Limits.SCAN_LIMIT_MAX).skippingUnlistable();
            List<Entry> list = client.scan(all).toList();
            Pages index = client.pages(all.withoutValues());
            Mirror mirror = new Mirror(list, index.stream().toList(), client::get);
            long listedNanos = System.nanoTime();
            while (!supervisor.isClosed()) {
                Optional<SortedMap<String, Entry>> next = mirror.nextView();
                if (next.isPresent()) {
                    publish(next.get(), watch, index.hasOmitted());
                }
                if (!supervisor.isClosed()) {
                    takeChanges(watch, mirror);
                }
                if (index.hasOmitted() && System.nanoTime() - listedNanos > timeout.toNanos()) {
                    if (!omitsKeys(all)) {
                        return;
                    }
                    listedNanos = System.nanoTime();
                }
            }
        } finally {
            following = null;
        }
    }

    /** A list does not name the keys that it skips, so only another list tells that they are gone. */
    private boolean omitsKeys(Scan all) {
        Pages index = client.pages(all.withoutValues());
        index.forEachRemaining(entry -> {});
        return index.hasOmitted();
    }

    private void takeChanges(Watch watch, Mirror mirror) throws InterruptedException {
        Optional<Change> change = watch.poll(timeout);
        if (change.isEmpty() && !mirror.isConsistent()) {
            throw new AshlarException("stale", 0, "the watch has not caught up with the list of the keys.");
        }
        for (int taken = 1; change.isPresent(); taken++) {
            mirror.add(change.get(), watch.isComplete());
            change = taken < CHANGES_PER_VIEW_MAX ? watch.poll(Duration.ZERO) : Optional.empty();
        }
    }

    private void publish(SortedMap<String, Entry> next, Watch watch, boolean hasOmitted) {
        boolean differs = view == null || !hasSameValues(view, next);
        if (hasOmitted && !lacksKeys) {
            Log.get().log(Level.WARNING, () -> incomplete().detail());
        }
        // Another thread must not see an incomplete view as complete.
        lacksKeys |= hasOmitted;
        view = next;
        lacksKeys = hasOmitted;
        following = watch;
        supervisor.succeeded();
        if (differs) {
            supervisor.uninterrupted(() -> tell(next));
        }
        supervisor.ready();
    }

    private void tell(SortedMap<String, Entry> next) {
        listeningNanos = System.nanoTime();
        try {
            listener.accept(next);
        } catch (Throwable failed) {
            Log.get().log(Level.WARNING, () -> "The listener of the cache of " + prefix + " has failed", failed);
        } finally {
            listeningNanos = null;
        }
    }

    private AshlarException incomplete() {
        return new AshlarException(
                "incomplete",
                0,
                "the cache of '" + prefix + "' may lack keys: " + Pages.UNLISTABLE
                        + ". The other keys are followed. Find such a key with etcdctl, and shrink or delete it.");
    }

    private static boolean hasSameValues(SortedMap<String, Entry> before, SortedMap<String, Entry> after) {
        return before.size() == after.size()
                && after.values().stream().allMatch(entry -> {
                    Entry old = before.get(entry.key());
                    return old != null && Arrays.equals(old.value(), entry.value());
                });
    }

    /**
     * Returns the latest view. This method sends no request. The view leaves out the keys of locks.
     *
     * @return an immutable map from whole keys to their entries
     * @throws IllegalStateException if the cache has never been {@linkplain #awaitLoaded loaded}
     */
    public SortedMap<String, Entry> view() {
        SortedMap<String, Entry> latest = view;
        if (latest == null) {
            throw new IllegalStateException(
                    "the cache of '" + prefix + "' has not been loaded: call awaitLoaded first",
                    failure().orElse(null));
        }
        return latest;
    }

    /**
     * Waits until the cache has its first view, and the listener has returned from it. So the listener must not wait
     * for the caller, as it would for a lock that the caller holds or a class that the caller initializes.
     *
     * @return false if the time has elapsed or the cache was closed before that; see {@link #failure}
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public boolean awaitLoaded(Duration limit) throws InterruptedException {
        return supervisor.isOwnThread() ? isLoaded() : supervisor.awaitReady(limit);
    }

    /** Returns whether the cache has a view. Once it has one, it never loses it. */
    public boolean isLoaded() {
        return view != null;
    }

    /**
     * Returns whether the cache has a view, and the store's list has skipped no key for it. Only etcd's API writes such
     * keys ({@link Scan#skippingUnlistable}). The cache then follows the other keys, and {@link #failure} has the code
     * {@code incomplete}. It checks again after each {@linkplain AshlarClientBuilder#timeout timeout} of the client.
     *
     * @since 0.7.0
     */
    public boolean isComplete() {
        return isLoaded() && !lacksKeys;
    }

    /** Returns the state of this cache. */
    public State state() {
        if (supervisor.isClosed()) {
            return State.CLOSED;
        }
        if (view == null) {
            return State.LOADING;
        }
        Watch watch = following;
        return watch != null && watch.isConnected() && !isHeldUp(watch) ? State.CURRENT : State.STALE;
    }

    private boolean isHeldUp(Watch watch) {
        Long sinceNanos = listeningNanos;
        return sinceNanos != null && System.nanoTime() - sinceNanos > SLOW_LISTENER.toNanos() && watch.hasPending();
    }

    /**
     * Returns the error after which the cache lists the keys again, or empty once that has succeeded and the view is
     * {@linkplain #isComplete complete}.
     */
    public Optional<RuntimeException> failure() {
        return supervisor.failure().or(() -> lacksKeys ? Optional.of(incomplete()) : Optional.empty());
    }

    /** Stops following the changes. Waits up to 15 s for a listener that is running, and then interrupts it. */
    @Override
    public void close() {
        supervisor.close();
    }
}
