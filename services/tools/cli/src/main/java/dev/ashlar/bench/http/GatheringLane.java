package dev.ashlar.bench.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.bench.load.Client;
import dev.ashlar.bench.load.Loop;
import dev.ashlar.bench.load.Outcome;
import dev.ashlar.bench.load.Target;

/**
 * Batches the benchmark's puts on one event loop, as Ashlar's Java client does. A put is sent at once unless the limit
 * of requests in flight to its store is reached; then it waits for the next batch. Reads are never batched.
 */
final class GatheringLane implements Target.Lane {
    /** Maximum number of puts in one batch request. */
    static final int PUTS_MAX = 256;

    private final Loop loop;
    private final Target.Lane reads;
    private final Requests single;
    private final AshlarBatchRequests batched;
    private final Route route;
    private final List<InetSocketAddress> members;
    private final int requestsMax;
    private final List<Store> stores = new ArrayList<>();

    private static final class Store {
        private final ArrayDeque<Client> waiting = new ArrayDeque<>();
        private final ArrayDeque<PutsLink> idle = new ArrayDeque<>();
        private int inFlight;
    }

    /** Creates a sender of batched puts that keeps at most {@code requestsMax} put requests in flight to each store. */
    GatheringLane(
            Loop loop,
            Target.Lane reads,
            Requests single,
            AshlarBatchRequests batched,
            Route route,
            List<InetSocketAddress> members,
            int requestsMax) {
        this.loop = loop;
        this.reads = reads;
        this.single = single;
        this.batched = batched;
        this.route = route;
        this.members = members;
        this.requestsMax = requestsMax;
        members.forEach(member -> stores.add(new Store()));
    }

    @Override
    public void submit(Client client) {
        if (client.read) {
            reads.submit(client);
            return;
        }
        int member = route.memberFor(client.key);
        stores.get(member).waiting.add(client);
        send(member);
    }

    private void send(int member) {
        Store store = stores.get(member);
        while (store.inFlight < requestsMax && !store.waiting.isEmpty()) {
            List<Client> puts = new ArrayList<>();
            while (puts.size() < PUTS_MAX && !store.waiting.isEmpty()) {
                puts.add(store.waiting.poll());
            }
            store.inFlight++;
            try {
                link(member).send(puts);
            } catch (IOException e) {
                completed(member, puts, i -> Outcome.IO);
            }
        }
    }

    private PutsLink link(int member) throws IOException {
        ArrayDeque<PutsLink> idle = stores.get(member).idle;
        PutsLink link = idle.pollLast();
        while (link != null && !link.isOpen()) {
            link = idle.pollLast();
        }
        if (link == null) {
            link = new PutsLink(loop, this, single, batched, member, members.get(member));
            loop.remember(link);
        }
        return link;
    }

    void idle(int member, PutsLink link) {
        stores.get(member).idle.addLast(link);
    }

    /**
     * Called when an HTTP request with one or more puts has finished. Sends the next batch of waiting puts, and reports
     * each put's result to the event loop. {@code outcomes} maps a put's index in the finished request to its result
     * code.
     */
    void completed(int member, List<Client> puts, java.util.function.IntUnaryOperator outcomes) {
        stores.get(member).inFlight--;
        send(member);
        for (int i = 0; i < puts.size(); i++) {
            int outcome = outcomes.applyAsInt(i);
            if (outcome != Outcome.OK) {
                route.failed(member, outcome);
            }
            loop.completed(puts.get(i), outcome);
        }
    }
}
