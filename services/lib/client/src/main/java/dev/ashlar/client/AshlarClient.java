package dev.ashlar.client;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.PreconditionFailedException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.error.UnreachableException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Java21;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.KeyPage;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.http.Utf8;

/**
 * A client of an Ashlar cluster. Create one for the application by {@link #builder}, and share it: this class is
 * thread-safe.
 *
 * <p>Calls block, and are retried until the {@linkplain AshlarClientBuilder#timeout timeout}. A call that fails throws
 * an {@link AshlarException} with a stable code. It has then changed nothing, unless the exception is an
 * {@link UnknownOutcomeException}. If no store can be reached, the exception is an {@link UnreachableException}. An
 * interrupt ends a call with the code {@code interrupted} or an unknown outcome, and leaves the thread interrupted.
 *
 * <p>{@link #election}, {@link #register} and {@link #cache} return at once, and work in the background until they are
 * closed.
 */
public final class AshlarClient implements AutoCloseable {
    static final String TEXT = "text/plain;charset=UTF-8";

    private final Sender sender;
    private final Locks locks;
    private final Leases leases;
    private final Set<Supervisor> recipes = ConcurrentHashMap.newKeySet();

    /** Guarded by {@link #recipes}. */
    private boolean closed;

    AshlarClient(Sender sender) {
        this.sender = sender;
        this.leases = new Leases(sender);
        this.locks = new Locks(sender);
    }

    /** Returns a new builder. */
    public static AshlarClientBuilder builder() {
        return new AshlarClientBuilder();
    }

    /**
     * Runs a call on a thread of its own, as in {@code client.async(it -> it.get("a"))}. From Java 21 on, the thread is
     * virtual.
     *
     * @return a future that completes with the result or the exception of the call
     */
    public <T> CompletableFuture<T> async(Function<AshlarClient, T> call) {
        return CompletableFuture.supplyAsync(() -> call.apply(this), task -> Java21.start("ashlar-async", task));
    }

    /**
     * Reads a key. The read is linearizable: it sees every write that was acknowledged before it began.
     *
     * @return the entry, or empty if the key does not exist
     */
    public Optional<Entry> get(String key) {
        return get(key, Consistency.LINEARIZABLE);
    }

    /**
     * Reads a key with the given consistency.
     *
     * @return the entry, or empty if the key does not exist
     */
    public Optional<Entry> get(String key, Consistency consistency) {
        Map<String, String> query = new LinkedHashMap<>();
        if (consistency instanceof Consistency.Stale stale) {
            query.put("consistency", "stale");
            stale.max().ifPresent(limit -> query.put("max_staleness", limit.toMillis() + "ms"));
        }
        Call call = Call.get(Paths.key(key) + Paths.query(query));
        Answer response = consistency instanceof Consistency.Stale ? sender.send(call) : sender.read(call, key);
        if (Problem.isNotFound(response)) {
            return Optional.empty();
        }
        return Optional.of(entry(key, succeeded(response)));
    }

    /**
     * Reads the remaining time to live of a key. The key does not expire sooner.
     *
     * @return the time, or empty if the key does not exist or does not expire
     */
    public Optional<Duration> timeToLive(String key) {
        Answer response = sender.read(Call.get(Paths.key(key)), key);
        if (Problem.isNotFound(response)) {
            return Optional.empty();
        }
        String leftMs = succeeded(response).header("Ashlar-Expires-In-Ms");
        return leftMs.matches("\\d{1,18}") ? Optional.of(Duration.ofMillis(Long.parseLong(leftMs))) : Optional.empty();
    }

    /** Writes a text in UTF-8, with the content type {@code text/plain}. */
    public Written put(String key, String text) {
        return put(key, text, WriteOptions.NONE);
    }

    /**
     * Writes a text in UTF-8, with options. The content type is {@code text/plain} unless the options have another, or
     * a lease.
     *
     * @throws PreconditionFailedException if the condition of the options does not hold
     * @since 0.6.0
     */
    public Written put(String key, String text, WriteOptions options) {
        boolean isPlain = options.contentType().isEmpty() && options.lease().isEmpty();
        return put(key, Utf8.bytes(text), isPlain ? options.contentType(TEXT) : options);
    }

    /** Writes a value of up to 1 MiB. */
    public Written put(String key, byte[] value) {
        return put(key, value, WriteOptions.NONE);
    }

    /**
     * Writes a value of up to 1 MiB, with options.
     *
     * @throws PreconditionFailedException if the condition of the options does not hold
     */
    public Written put(String key, byte[] value, WriteOptions options) {
        if (options.lease().isPresent()) {
            return leases.put(key, value, options);
        }
        String query = options.ttl()
                .map(ttl -> Paths.query(Map.of("ttl", ttl.toMillis() + "ms")))
                .orElse("");
        Map<String, String> headers = options.headers("put", true, true);
        Answer response =
                succeeded(sender.write(new Call("PUT", Paths.key(key) + query, headers, Optional.of(value)), key));
        JsonValue done = JsonValue.of(response);
        return new Written(
                key,
                done.path("revision").asLong(),
                response.status() == 201,
                done.has("shard") ? done.path("shard").asInt() : sender.shardOf(key));
    }

    /**
     * Deletes a key.
     *
     * @return the revision of the deletion, or empty if the key did not exist
     */
    public OptionalLong delete(String key) {
        return delete(key, WriteOptions.NONE);
    }

    /**
     * Deletes a key, with options.
     *
     * @return the revision of the deletion, or empty if the key did not exist
     * @throws PreconditionFailedException if the condition of the options does not hold
     */
    public OptionalLong delete(String key, WriteOptions options) {
        Map<String, String> headers = options.headers("delete", true, false);
        Answer response = sender.write(new Call("DELETE", Paths.key(key), headers, Optional.empty()), key);
        if (Problem.isNotFound(response)) {
            return OptionalLong.empty();
        }
        String revision = succeeded(response).header("Ashlar-Revision");
        return OptionalLong.of(revision.matches("\\d{1,18}") ? Long.parseLong(revision) : 0);
    }

    /**
     * Lists entries in the order of their keys. The stream fetches one page at a time, and all pages are one snapshot.
     * It throws an {@link AshlarException} with the code {@code compacted} when that snapshot is gone
     * ({@link Scan#withoutSnapshot}), and {@code incomplete} when it would lack a key ({@link Scan#skippingUnlistable}).
     */
    public Stream<Entry> scan(Scan scan) {
        return pages(scan).stream();
    }

    Pages pages(Scan scan) {
        return new Pages(scan, query -> KeyPage.of(succeeded(sender.send(Call.get("/v1/kv" + Paths.query(query))))));
    }

    /** Deletes every key that begins with a prefix, which must not be empty. */
    public RangeDeleted deletePrefix(String prefix) {
        Map<String, String> headers = WriteOptions.NONE.headers("deletePrefix", false, false);
        JsonValue done = JsonValue.of(succeeded(sender.send(
                new Call("DELETE", "/v1/kv" + Paths.query(Map.of("prefix", prefix)), headers, Optional.empty()))));
        return new RangeDeleted(
                done.path("deleted").asLong(), done.path("atomic").asBoolean());
    }

    /**
     * Runs a transaction. A comparison that does not hold is a {@linkplain TxnResult#succeeded result}, not an
     * exception.
     */
    public TxnResult txn(Txn txn) {
        return txn(txn, WriteOptions.NONE);
    }

    /** Runs a transaction with a fence or an idempotency key. */
    public TxnResult txn(Txn txn, WriteOptions options) {
        Map<String, String> headers = options.headers("a transaction", false, false);
        String key = txn.key();
        return Txn.result(succeeded(sender.send(txn.call(headers), key)));
    }

    /**
     * Returns the latest changes of a key, newest first. The history reaches back at most one hour, or in a keyspace to
     * its last compaction. A response ends early at 2 MiB of values.
     *
     * @param limit the most changes to return, from 1 to 100
     * @since 0.6.0
     */
    public List<HistoryItem> history(String key, int limit) {
        Call call = Call.get("/v1/history" + Paths.query(Map.of("key", key, "limit", Integer.toString(limit))));
        List<HistoryItem> items = new ArrayList<>();
        for (JsonValue item : JsonValue.of(succeeded(sender.send(call, key))).path("items")) {
            items.add(new HistoryItem(
                    item.path("revision").asLong(),
                    Instant.ofEpochMilli(item.path("at_ms").asLong()),
                    item.path("event").asText().equals("put")
                            ? Optional.of(Pages.entry(key, item))
                            : Optional.empty()));
        }
        return List.copyOf(items);
    }

    /**
     * Acquires a lock, and waits for it if necessary. After an unknown outcome the lock may stay held until its TTL
     * ends.
     *
     * <p>In a keyspace, waiters get the lock in the order of their arrival. Lists and watches show its keys there:
     * {@code name + ".lock"}, and one below {@code name + "/"} for the holder and for each waiter.
     *
     * @param ttl how long the lock is held without a renewal, from 1 s to 1 hour
     * @param wait how long to wait for the lock
     * @return the lock, or empty if another owner held it for the whole wait
     */
    public Optional<HeldLock> lock(String name, Duration ttl, Duration wait) {
        return locks.acquire(name, UUID.randomUUID().toString(), Locks.Caller.RANDOM, ttl, wait);
    }

    /**
     * Acquires a lock for a named owner, as {@link #lock(String, Duration, Duration)} does for a random one. An owner
     * that already holds the lock gets it again with the same fencing token. So callers that must exclude each other
     * need different owners. In a keyspace the TTL is never shortened, and a longer TTL ends the owner's earlier
     * {@link HeldLock}s.
     */
    public Optional<HeldLock> lock(String name, String owner, Duration ttl, Duration wait) {
        return locks.acquire(name, owner, Locks.Caller.NAMED, ttl, wait);
    }

    /**
     * Reads the holder of a lock. The read is linearizable.
     *
     * @return the holder, or empty if the lock is free
     */
    public Optional<LockHolder> lockHolder(String name) {
        return locks.holder(name);
    }

    /**
     * Joins an election without a listener; see {@link #election(String, String, Duration, Election.Listener)}.
     *
     * @since 0.6.0
     */
    public Election election(String name, String candidate, Duration ttl) {
        return election(name, candidate, ttl, Election.NO_LISTENER);
    }

    /**
     * Joins an election, and campaigns in the background until the election or this client is closed. A leader that
     * cannot renew is deposed after two thirds of the TTL, and no successor is elected before the TTL ends.
     *
     * @param name the name of the election, and of its {@linkplain #lock(String, Duration, Duration) lock}
     * @param candidate what {@link Election#leader} reports while this candidate leads, such as the name of the pod
     * @param ttl how long a leader that has died keeps the others waiting, from 1 s to 1 hour. To outlast the failure
     *     of a store, use 9 s or more
     * @throws AshlarException if an argument is not valid
     * @since 0.6.0
     */
    public Election election(String name, String candidate, Duration ttl, Election.Listener listener) {
        return campaign(name, candidate, ttl, Optional.empty(), listener);
    }

    /**
     * Joins an election without a listener; see {@link #election(String, String, Duration, Duration,
     * Election.Listener)}.
     *
     * @since 0.7.0
     */
    public Election election(String name, String candidate, Duration ttl, Duration renewDeadline) {
        return election(name, candidate, ttl, renewDeadline, Election.NO_LISTENER);
    }

    /**
     * Joins an election as {@link #election(String, String, Duration, Election.Listener)} does, with another renew
     * deadline than two thirds of the TTL. The rest of the TTL is the time in which a leader that is cut off must stop.
     * A pause of the process can use up that time.
     *
     * @param renewDeadline how long a leader goes on without a successful renewal, from 1 s to the TTL. To outlast the
     *     failure of a store, use 6 s or more
     * @throws AshlarException if an argument is not valid
     * @since 0.7.0
     */
    public Election election(
            String name, String candidate, Duration ttl, Duration renewDeadline, Election.Listener listener) {
        return campaign(name, candidate, ttl, Optional.of(renewDeadline), listener);
    }

    private Election campaign(
            String name, String candidate, Duration ttl, Optional<Duration> renewDeadline, Election.Listener listener) {
        Supervisor supervisor = new Supervisor("election " + name, recipes);
        Election election =
                new Election(locks, supervisor, name, candidate, ttl, renewDeadline, Objects.requireNonNull(listener));
        start(supervisor, election::campaign);
        return election;
    }

    /**
     * Writes a key in the background, and keeps it until the registration or this client is closed.
     *
     * @param ttl how long the key outlives a process that has died, from 1 s to 1 hour
     * @throws AshlarException if an argument is not valid
     * @since 0.6.0
     */
    public Registration register(String key, String value, Duration ttl) {
        Supervisor supervisor = new Supervisor("registration of " + key, recipes);
        Registration registration = new Registration(sender, supervisor, key, value, ttl);
        start(supervisor, registration.task());
        return registration;
    }

    /**
     * Starts a cache without a listener; see {@link #cache(String, Consumer)}.
     *
     * @since 0.6.0
     */
    public PrefixCache cache(String prefix) {
        return cache(prefix, view -> {});
    }

    /**
     * Loads the keys below a prefix in the background, and follows their changes until the cache or this client is
     * closed. The views leave out the keys of {@linkplain #lock(String, Duration, Duration) locks}.
     *
     * @param listener receives the first view, and each later one in which a key or a value differs. It runs on the
     *     cache's thread, so the view does not advance meanwhile. An exception that it throws is logged
     * @since 0.6.0
     */
    public PrefixCache cache(String prefix, Consumer<? super SortedMap<String, Entry>> listener) {
        Supervisor supervisor = new Supervisor("cache of " + Objects.requireNonNull(prefix), recipes);
        PrefixCache cache = new PrefixCache(
                this, supervisor, prefix, sender.connection().timeout(), Objects.requireNonNull(listener));
        start(supervisor, cache::follow);
        return cache;
    }

    private void start(Supervisor supervisor, Supervisor.Task task) {
        synchronized (recipes) {
            if (closed) {
                throw new IllegalStateException("the client is closed");
            }
            supervisor.start(task);
        }
    }

    /** Returns the leases of this client's {@linkplain AshlarClientBuilder#keyspace keyspace}. */
    public Leases leases() {
        return leases;
    }

    /**
     * Watches the keys below a prefix, or all keys if the prefix is empty. This method returns when a store has opened
     * the watch, so a later list and the watch leave no gap. The caller must close the watch.
     *
     * @throws UnreachableException if no store opens the watch within twice the timeout
     * @see #cache(String)
     */
    public Watch watch(String prefix) {
        return watch(prefix, "");
    }

    /**
     * Resumes a watch after a {@linkplain Watch#cursor cursor}. This method returns at once, unless the cursor is
     * empty.
     */
    public Watch watch(String prefix, String cursor) {
        return watch(prefix, cursor, sender.connection().timeout());
    }

    /** @param grace how long the watch retries after a refusal */
    Watch watch(String prefix, String cursor, Duration grace) {
        return watch(prefix.isEmpty() ? Map.of() : Map.of("prefix", prefix), cursor, grace);
    }

    /**
     * Watches one key, as {@link #watch(String)} does a prefix.
     *
     * @since 0.6.0
     */
    public Watch watchKey(String key) {
        return watchKey(key, "");
    }

    /**
     * Resumes the watch of one key, as {@link #watch(String, String)} does that of a prefix.
     *
     * @since 0.6.0
     */
    public Watch watchKey(String key, String cursor) {
        return watch(Map.of("key", key), cursor, sender.connection().timeout());
    }

    private Watch watch(Map<String, String> keys, String cursor, Duration grace) {
        Map<String, String> query = new LinkedHashMap<>(keys);
        if (!cursor.isEmpty()) {
            query.put("from", cursor);
        }
        Watch watch = new Watch(sender.events("/v1/watch" + Paths.query(query), grace), cursor);
        return cursor.isEmpty() ? watch.awaitBegin(sender.connection().timeout().multipliedBy(2)) : watch;
    }

    static Entry entry(String key, Answer read) {
        return new Entry(key, read.body(), read.revision(), read.header("Content-Type"));
    }

    static Answer succeeded(Answer response) {
        if (!response.ok()) {
            throw Problem.of(response);
        }
        return response;
    }

    /**
     * Closes this client with its elections, registrations and caches. Watches, locks and leases must be closed
     * separately.
     *
     * <p>After an election has lost its leadership, and until that election reaches the cluster again, this method
     * waits only for the listeners of leaderships that are not lost, and a quarter of a second for everything else. So
     * a deposed leader can exit at once. A key or lock that is not released in that time expires.
     *
     * <p>When the last watch is closed too, the client aborts its requests in flight, and ends its threads and
     * connections. Before Java 21 the JDK cannot do that: requests then end by their timeout, and one thread with its
     * idle connections ends at a later garbage collection.
     */
    @Override
    public void close() {
        List<Supervisor> open;
        synchronized (recipes) {
            closed = true;
            open = List.copyOf(recipes);
        }
        Supervisor.closeAll(open);
        // If a recipe's listener calls this method, that recipe still has to release its lock or key. The sender is
        // closed after that.
        open.stream()
                .filter(Supervisor::isOwnThread)
                .findAny()
                .ifPresentOrElse(calling -> calling.atEnd(sender::close), sender::close);
    }
}
