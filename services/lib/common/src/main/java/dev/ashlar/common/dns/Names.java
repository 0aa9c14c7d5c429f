package dev.ashlar.common.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Asynchronous address lookups, for threads that must not block. The resolver of the operating system blocks its
 * caller, for many seconds when the name server is unreachable. Vert.x calls that resolver on the event loop, which
 * would stall all connections of the loop.
 *
 * <p>Threads of this class run at most one lookup of a name at a time, and cache the address for
 * {@link NameCache#FOUND_SECONDS}. A later request waits for a new lookup, but at most until that lookup has taken
 * {@link #PATIENCE_MS}. If the lookup fails or takes longer, the request gets the last known address, however old. That
 * also holds for a name that no longer exists, which the JDK does not tell from a failure of the name server.
 *
 * <p>Such a fallback address may belong to another pod by now. It is kept while callers {@link #confirm} it, and
 * dropped when a caller {@link #reject}s it, or {@link #KEPT_SECONDS} after a use that nobody has confirmed.
 *
 * <p>Any thread may call this class. Callbacks on the result run on the caller's thread, a lookup thread or a timer
 * thread, so pass longer work on.
 */
public final class Names {
    /** Maximum wait for a lookup while an older address is known, in milliseconds. */
    public static final int PATIENCE_MS = 300;

    /** How long a fallback address is used without a confirmation, in seconds. A container can restart in that time. */
    public static final int KEPT_SECONDS = 300;

    /** Maximum wait for a lookup, in milliseconds. */
    public static final int WAIT_MS_MAX = 5_000;

    /** Maximum number of concurrent lookups. */
    private static final int LOOKUPS_MAX = 4;

    /** Maximum number of cached names. Others are looked up each time. */
    private static final int NAMES_MAX = 1_000;

    private static final int IDLE_SECONDS = 30;

    /** Minimum interval between two prefetches of a name. */
    static final int PREFETCH_SECONDS = 10;

    private static Names ofProcess;

    private final Lookup lookup;
    private final Executor threads;
    private final LongSupplier nanos;
    private final Map<String, Found> known = new ConcurrentHashMap<>();
    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private final Map<String, Long> prefetchedNanos = new ConcurrentHashMap<>();

    /** A blocking resolver. */
    @FunctionalInterface
    public interface Lookup {
        /** May block for any time. */
        InetAddress of(String name) throws UnknownHostException;
    }

    /** The result of the last successful lookup of a name. */
    private static final class Found {
        private final InetAddress address;

        /** End of the last lookup, successful or not. */
        private volatile long checkedNanos;

        private volatile boolean hasLookupFailed;

        /** Time of the first use as a fallback since the last confirmation. */
        private volatile OptionalLong unconfirmedNanos = OptionalLong.empty();

        Found(InetAddress address, long nowNanos) {
            this.address = address;
            this.checkedNanos = nowNanos;
        }

        InetAddress asFallback(long nowNanos) {
            if (unconfirmedNanos.isEmpty()) {
                unconfirmedNanos = OptionalLong.of(nowNanos);
            }
            return address;
        }

        boolean isExpired(long nowNanos) {
            return nowNanos - unconfirmedNanos.orElse(nowNanos) >= TimeUnit.SECONDS.toNanos(KEPT_SECONDS);
        }
    }

    private record Running(CompletableFuture<InetAddress> answer, long sinceNanos) {}

    /** Uses the resolver of the operating system. */
    public Names() {
        this(InetAddress::getByName);
    }

    /** Uses another resolver. */
    public Names(Lookup lookup) {
        this(lookup, daemons(), System::nanoTime);
    }

    Names(Lookup lookup, Executor threads, LongSupplier nanos) {
        this.lookup = lookup;
        this.threads = threads;
        this.nanos = nanos;
    }

    /**
     * The instance that Raft and the HTTP calls to peers share. It is created late, to stay out of a native image's
     * heap.
     */
    public static synchronized Names ofProcess() {
        if (ofProcess == null) {
            ofProcess = new Names();
        }
        return ofProcess;
    }

    /**
     * Looks up the address of a name. The result keeps the name as its host name. A literal address is returned at
     * once.
     *
     * @return fails with an {@link UnknownHostException}
     */
    public CompletableFuture<InetAddress> address(String name) {
        if (isLiteral(name)) {
            return literal(name);
        }
        long now = nanos.getAsLong();
        Found last = known.get(name);
        boolean isKnown = last != null && !last.isExpired(now);
        if (isKnown && now - last.checkedNanos < TimeUnit.SECONDS.toNanos(NameCache.FOUND_SECONDS)) {
            return CompletableFuture.completedFuture(last.hasLookupFailed ? last.asFallback(now) : last.address);
        }
        Running asked = look(name, now);
        if (isKnown) {
            long remainingNanos = TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS) - (now - asked.sinceNanos());
            return remainingNanos <= 0
                    ? CompletableFuture.completedFuture(last.asFallback(now))
                    : asked.answer()
                            .copy()
                            .orTimeout(remainingNanos, TimeUnit.NANOSECONDS)
                            .exceptionally(failed -> last.asFallback(now));
        }
        return asked.answer()
                .copy()
                .orTimeout(WAIT_MS_MAX, TimeUnit.MILLISECONDS)
                .exceptionallyCompose(e -> CompletableFuture.failedFuture(
                        e instanceof TimeoutException
                                ? new UnknownHostException(name + ": the name server did not respond in time")
                                : e));
    }

    /** Looks a name up in the background, so that it has a fallback address before its first use. Cheap to repeat. */
    public void prefetch(String name) {
        long now = nanos.getAsLong();
        Long before = prefetchedNanos.get(name);
        if (isLiteral(name) || (before != null && now - before < TimeUnit.SECONDS.toNanos(PREFETCH_SECONDS))) {
            return;
        }
        if (prefetchedNanos.size() >= NAMES_MAX) {
            prefetchedNanos.clear();
        }
        prefetchedNanos.put(name, now);
        var unused = look(name, now);
    }

    /** Whether a name has a fallback address in use that awaits {@link #confirm} or {@link #reject}. */
    public boolean isUnconfirmed(String name) {
        Found last = known.get(name);
        return last != null && last.unconfirmedNanos.isPresent();
    }

    /** Notes that the right peer has responded at an address. */
    public void confirm(String name, InetAddress address) {
        Found last = known.get(name);
        if (last != null && last.address.equals(address)) {
            last.unconfirmedNanos = OptionalLong.empty();
        }
    }

    /** Forgets an address at which the wrong peer has responded. */
    public void reject(String name, InetAddress address) {
        known.computeIfPresent(name, (same, last) -> last.address.equals(address) ? null : last);
    }

    private Running look(String name, long now) {
        Running mine = new Running(new CompletableFuture<>(), now);
        Running other = running.putIfAbsent(name, mine);
        if (other != null) {
            return other;
        }
        threads.execute(() -> {
            try {
                InetAddress address = lookup.of(name);
                remember(name, address);
                running.remove(name);
                mine.answer().complete(address);
            } catch (UnknownHostException | RuntimeException e) {
                Found last = known.get(name);
                if (last != null) {
                    last.hasLookupFailed = true;
                    last.checkedNanos = nanos.getAsLong();
                }
                running.remove(name);
                mine.answer().completeExceptionally(e);
            }
        });
        return mine;
    }

    private void remember(String name, InetAddress address) {
        if (known.size() >= NAMES_MAX && !known.containsKey(name)) {
            long before = nanos.getAsLong() - TimeUnit.SECONDS.toNanos(KEPT_SECONDS);
            known.values().removeIf(found -> found.checkedNanos - before < 0);
        }
        if (known.size() < NAMES_MAX || known.containsKey(name)) {
            known.put(name, new Found(address, nanos.getAsLong()));
        }
    }

    /** Whether the text is an address: only digits and dots, or with a colon. Such a text is never looked up. */
    private static boolean isLiteral(String name) {
        return name.indexOf(':') >= 0
                || (!name.isEmpty() && name.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9')));
    }

    private static CompletableFuture<InetAddress> literal(String name) {
        try {
            return CompletableFuture.completedFuture(InetAddress.ofLiteral(name));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new UnknownHostException(name + " is not an address"));
        }
    }

    private static Executor daemons() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                LOOKUPS_MAX,
                LOOKUPS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                // Bounded by the number of names in the cluster, because each name has at most one lookup in flight.
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("names-", 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
