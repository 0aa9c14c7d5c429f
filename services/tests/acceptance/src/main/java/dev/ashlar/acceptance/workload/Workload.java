package dev.ashlar.acceptance.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.history.Operation;
import dev.ashlar.acceptance.history.Outcome;

/**
 * Concurrent clients in closed loops over a few keys: puts, gets, deletes, and compare-and-sets on the revision that
 * the client saw last, each through a random store. A call that certainly did not take effect is tried once more at
 * another store, as real clients do (S6).
 */
public final class Workload implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final int PAUSE_MS_MAX = 12;
    /** Pause after a call that no store accepted. */
    private static final int PAUSE_AFTER_FAILURE_MS = 50;

    private final Stores stores;
    private final History history;
    private final KeyClient client;
    private final AtomicLong nextValue;
    private final List<String> keys;
    private final Map<String, Long> lastSeen = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<Throwable> fault = new AtomicReference<>();
    private volatile boolean stopping;

    /** Starts clients without a token. */
    public Workload(
            List<String> storeUrls, History history, AtomicLong values, List<String> keys, int clients, long seed) {
        this(new Stores(storeUrls, ""), history, values, keys, clients, seed);
    }

    /**
     * Starts the clients.
     *
     * @param values source of the numbers for values; shared with all other writers of the history
     */
    public Workload(Stores stores, History history, AtomicLong values, List<String> keys, int clients, long seed) {
        this(stores, new KvClient(stores.token()), history, values, keys, clients, seed);
    }

    /** Starts clients of any API. */
    public Workload(
            Stores stores,
            KeyClient client,
            History history,
            AtomicLong values,
            List<String> keys,
            int clients,
            long seed) {
        this.stores = stores;
        this.client = client;
        this.history = history;
        this.nextValue = values;
        this.keys = List.copyOf(keys);
        for (int i = 0; i < clients; i++) {
            int id = i;
            threads.add(Thread.ofVirtual().name("client-" + id).start(() -> loop(id, new Random(seed * 1_000 + id))));
        }
    }

    private void loop(int id, Random random) {
        try {
            while (!stopping) {
                String key = keys.get(random.nextInt(keys.size()));
                Outcome outcome = run(id, random, key, call(key, random));
                Thread.sleep(outcome instanceof Outcome.Failed ? PAUSE_AFTER_FAILURE_MS : random.nextInt(PAUSE_MS_MAX));
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error unexpected) {
            fault.compareAndSet(null, unexpected);
        }
    }

    private Call call(String key, Random random) {
        long seen = lastSeen.getOrDefault(key, 1L);
        int dice = random.nextInt(100);
        if (dice < 40) {
            return new Call.Get();
        } else if (dice < 65) {
            return new Call.Put(nextValue.incrementAndGet());
        } else if (dice < 85) {
            return new Call.PutAt(nextValue.incrementAndGet(), seen);
        } else if (dice < 92) {
            return new Call.Create(nextValue.incrementAndGet());
        } else {
            return dice < 97 ? new Call.Delete() : new Call.DeleteAt(seen);
        }
    }

    private Outcome run(int id, Random random, String key, Call call) throws InterruptedException {
        long invokeNanos = System.nanoTime();
        Outcome outcome = send(random, key, call);
        if (outcome instanceof Outcome.Failed) {
            outcome = send(random, key, call);
        }
        history.add(new Operation(id, key, call, outcome, invokeNanos, System.nanoTime()));
        switch (outcome) {
            case Outcome.Written written -> lastSeen.put(key, written.revision());
            case Outcome.Found found -> lastSeen.put(key, found.revision());
            case Outcome.Mismatch mismatch -> lastSeen.put(key, mismatch.currentRevision());
            default -> {}
        }
        return outcome;
    }

    private Outcome send(Random random, String key, Call call) throws InterruptedException {
        return client.send(stores.any(random), key, call, ANSWER_MAX);
    }

    /** Lets every client finish its call, then throws if a client got an answer that no store may give. */
    @Override
    public void close() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        Throwable met = fault.get();
        if (met != null) {
            throw new AssertionError("a client met " + met.getMessage(), met);
        }
    }
}
