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
 * One loop's puts, gathered as the Java client gathers them: a put is sent at once while few requests to its store are
 * in flight; those that come meanwhile share the next request. Reads take the way of all other requests.
 */
final class GatheringLane implements Target.Lane {
    /** Most puts of one request. */
    static final int PUTS_MAX = 256;

    private final Loop loop;
    private final Target.Lane reads;
    private final Requests alone;
    private final AshlarBatchRequests together;
    private final Route route;
    private final List<InetSocketAddress> members;
    private final int requestsMax;
    private final List<Store> stores = new ArrayList<>();

    private static final class Store {
        private final ArrayDeque<Client> waiting = new ArrayDeque<>();
        private final ArrayDeque<PutsLink> idle = new ArrayDeque<>();
        private int underWay;
    }

    /** @param requestsMax requests with puts that may be in flight to one store */
    GatheringLane(
            Loop loop,
            Target.Lane reads,
            Requests alone,
            AshlarBatchRequests together,
            Route route,
            List<InetSocketAddress> members,
            int requestsMax) {
        this.loop = loop;
        this.reads = reads;
        this.alone = alone;
        this.together = together;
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
        while (store.underWay < requestsMax && !store.waiting.isEmpty()) {
            List<Client> puts = new ArrayList<>();
            while (puts.size() < PUTS_MAX && !store.waiting.isEmpty()) {
                puts.add(store.waiting.poll());
            }
            store.underWay++;
            try {
                link(member).send(puts);
            } catch (IOException e) {
                answered(member, puts, i -> Outcome.IO);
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
            link = new PutsLink(loop, this, alone, together, member, members.get(member));
            loop.remember(link);
        }
        return link;
    }

    void idle(int member, PutsLink link) {
        stores.get(member).idle.addLast(link);
    }

    /** @param outcomes of each put, by its position */
    void answered(int member, List<Client> puts, java.util.function.IntUnaryOperator outcomes) {
        stores.get(member).underWay--;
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
