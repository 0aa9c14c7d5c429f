package dev.ashlar.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * An event loop of the load generator: one thread that sends the requests of some of the simulated clients.
 *
 * <ol>
 *   <li>Each client gets an operation, which a {@link Target.Lane} sends.
 *   <li>Each iteration waits for ready sockets and decodes their responses. A response is counted, and its client gets
 *       the next operation at once. At the end of the iteration, buffered requests are flushed.
 *   <li>A failed operation is counted by its outcome. Its client pauses for {@value #PAUSE_NANOS} ns, so that a dead
 *       server is not flooded.
 *   <li>Every 100 ms, operations older than the timeout are failed and their connections are closed.
 *   <li>After the measurement no new operation starts. The loop ends when all responses have arrived or timed out.
 * </ol>
 */
public final class Loop implements Runnable {
    private static final long PAUSE_NANOS = 5_000_000;
    private static final long SWEEP_NANOS = 100_000_000;
    private static final int READ_BYTES = 64 << 10;

    /**
     * How long the LOAD workload, which writes every key once, retries one key, as a multiple of the request timeout.
     */
    private static final int RETRY_TIMEOUTS = 3;

    private final LoadSpec spec;
    private final Payload payload;
    private final KeyChoice choice;
    private final Observer observer;
    private final AtomicInteger sequence;
    private final Selector selector;
    private final List<Client> clients = new ArrayList<>();
    private final Set<Link> links = new HashSet<>();
    private final ArrayDeque<Client> paused = new ArrayDeque<>();
    private final ArrayList<Link> dirty = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
    private final byte[] bytes = new byte[READ_BYTES];
    private final SplittableRandom random;
    private final Counts counts = new Counts();
    private final long countFrom;
    private final long countTo;
    private Target.Lane lane;
    private int steps = 1;
    private int inFlight;
    private int idle;

    /**
     * The state shared by all event loops of a benchmark run: settings, test data, measurement interval, and the index
     * of the next key to write while the store is being filled ({@code sequence}).
     */
    record Shared(
            LoadSpec spec,
            Payload payload,
            KeyChoice choice,
            Observer observer,
            AtomicInteger sequence,
            long countFrom,
            long countTo) {}

    Loop(Shared shared, int index) {
        spec = shared.spec();
        payload = shared.payload();
        choice = shared.choice();
        observer = shared.observer();
        sequence = shared.sequence();
        countFrom = shared.countFrom();
        countTo = shared.countTo();
        random = new SplittableRandom(spec.seed() + index);
        for (int id = index; id < spec.clients(); id += spec.threads()) {
            clients.add(new Client(id));
        }
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Number of simulated clients whose requests this event loop sends. */
    public int clientCount() {
        return clients.size();
    }

    Selector selector() {
        return selector;
    }

    Counts counts() {
        return counts;
    }

    void attach(Target target) {
        steps = target.steps();
        lane = target.lane(this);
    }

    /** Registers a connection, so that the loop closes it when the run ends. */
    public void remember(Link link) {
        links.add(link);
    }

    void forget(Link link) {
        links.remove(link);
    }

    void flushAtEndOfTurn(Link link) {
        dirty.add(link);
    }

    /** Reports that the client's current request has succeeded or failed, and schedules its next request. */
    public void completed(Client client, int outcome) {
        long now = System.nanoTime();
        client.link = null;
        if (outcome == Outcome.OK && client.step + 1 < steps) {
            client.step++;
            lane.submit(client);
            return;
        }
        inFlight--;
        observer.finished(client, outcome, now);
        if (now >= countFrom && now < countTo) {
            if (outcome == Outcome.OK) {
                counts.ok(client.read, now - client.startNanos);
            } else {
                counts.error(outcome);
            }
        }
        if (outcome == Outcome.OK) {
            next(client, now);
        } else {
            client.lastFailure = outcome;
            client.startNanos = now + PAUSE_NANOS;
            paused.add(client);
        }
    }

    private void next(Client client, long now) {
        if (now >= countTo || !choose(client)) {
            idle++;
        } else {
            client.firstAttemptNanos = now;
            submit(client, now);
        }
    }

    private void submit(Client client, long now) {
        client.step = 0;
        client.startNanos = now;
        inFlight++;
        lane.submit(client);
    }

    /**
     * Resumes a client that paused after a failed operation. The LOAD workload must write every key, so it retries the
     * same key, and fails the run if the error persists. Other workloads start a new operation.
     */
    private void resume(Client client, long now) {
        if (spec.workload() != Workload.LOAD) {
            next(client, now);
            return;
        }
        long retryNanos = RETRY_TIMEOUTS * spec.timeout().toNanos();
        if (Outcome.isDenied(client.lastFailure) || now - client.firstAttemptNanos > retryNanos) {
            throw new FillException(client.lastFailure);
        }
        submit(client, now);
    }

    private boolean choose(Client client) {
        if (spec.workload() == Workload.LOAD) {
            client.read = false;
            client.key = sequence.getAndIncrement();
            if (client.key >= payload.keyCount()) {
                return false;
            }
        } else {
            int percent = spec.workload().readPercent();
            client.read = percent == 100 || (percent > 0 && random.nextInt(100) < percent);
            client.key = spec.workload() == Workload.LOCK ? ownKey(client) : choice.next(random);
        }
        client.value = random.nextInt(payload.valueCount());
        return true;
    }

    /** Picks a random key index that no other simulated client uses, so that clients never compete for a lock. */
    private int ownKey(Client client) {
        return random.nextInt(payload.keyCount() / spec.clients()) * spec.clients() + client.id;
    }

    @Override
    public void run() {
        try (selector) {
            long now = System.nanoTime();
            for (Client client : clients) {
                next(client, now);
            }
            endTurn();
            try {
                turns();
            } finally {
                List.copyOf(links).forEach(link -> link.close(Outcome.IO));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void turns() throws IOException {
        Consumer<SelectionKey> decode = key -> ((Link) key.attachment()).ready(buffer, bytes);
        long sweepAt = System.nanoTime() + SWEEP_NANOS;
        long giveUpAt = countTo == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : countTo + spec.timeout().toNanos();
        while (idle < clients.size()) {
            selector.select(decode, paused.isEmpty() ? SWEEP_NANOS / 1_000_000 : 1);
            endTurn();
            long now = System.nanoTime();
            while (!paused.isEmpty() && paused.peek().startNanos <= now) {
                resume(paused.poll(), now);
            }
            if (now >= sweepAt) {
                sweepAt = now + SWEEP_NANOS;
                failOverdue(now - spec.timeout().toNanos());
            }
            endTurn();
            if (now >= giveUpAt) {
                return;
            }
        }
    }

    private void endTurn() {
        for (int i = 0; i < dirty.size(); i++) {
            dirty.get(i).flush();
        }
        dirty.clear();
    }

    private void failOverdue(long startedBefore) {
        if (inFlight == 0) {
            return;
        }
        for (Client client : clients) {
            Link link = client.link;
            if (link != null && client.startNanos < startedBefore) {
                link.close(Outcome.TIMEOUT);
            }
        }
    }
}
