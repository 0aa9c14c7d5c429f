package dev.ashlar.bench.http;

import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Optional;

import dev.ashlar.bench.load.LoadSpec;
import dev.ashlar.bench.load.Loop;
import dev.ashlar.bench.load.Payload;
import dev.ashlar.bench.load.Target;
import dev.ashlar.client.route.LeaderMap;

/**
 * Benchmark target for Ashlar's HTTP API. Requests go to the leader of the key's shard if the constructor's
 * {@code toLeader} is true, and otherwise to the stores round-robin.
 */
public final class AshlarHttp implements Target {
    private final String name;
    private final List<InetSocketAddress> endpoints;
    private final boolean toLeader;
    private final String token;
    private final int gather;
    private Requests requests;
    private Optional<AshlarBatchRequests> batched = Optional.empty();
    private List<InetSocketAddress> members;
    private Route route;
    private ToLeader following;

    /**
     * Creates a target.
     *
     * @param name the target's name in reports
     * @param endpoints the stores' addresses; with {@code toLeader}, one reachable store suffices to discover the
     *     others
     * @param toLeader whether to send each request to its shard's leader, instead of round-robin to stores that forward
     *     writes
     * @param token for {@code Authorization: Bearer}, or empty
     * @param gather maximum number of put requests in flight to one store. Further puts are batched into the next
     *     request, as in the Java client. 0 disables batching
     */
    public AshlarHttp(String name, List<InetSocketAddress> endpoints, boolean toLeader, String token, int gather) {
        this.name = name;
        this.endpoints = List.copyOf(endpoints);
        this.toLeader = toLeader;
        this.token = token;
        this.gather = gather;
    }

    /** Creates a benchmark target that sends each put as a separate request. */
    public AshlarHttp(String name, List<InetSocketAddress> endpoints, boolean toLeader, String token) {
        this(name, endpoints, toLeader, token, 0);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void prepare(Payload payload, LoadSpec spec) {
        close();
        if (toLeader) {
            LeaderMap map = firstMap();
            following = new ToLeader(map, payload, token);
            members = Servers.resolved(map.stores());
            route = following;
        } else {
            members = endpoints;
            route = new RoundRobin(members.size());
        }
        requests = switch (spec.workload()) {
            case PUT, GET, MIXED, LOAD -> new AshlarRequests(payload, members, token);
            case TXN -> new AshlarTxnRequests(payload, members, token);
            case LOCK -> new AshlarLockRequests(payload, spec.clients(), members, token);
        };
        batched = gather > 0 && requests instanceof AshlarRequests
                ? Optional.of(new AshlarBatchRequests(payload, members, token))
                : Optional.empty();
    }

    @Override
    public int steps() {
        return requests.steps();
    }

    private LeaderMap firstMap() {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return LeaderMap.fetch(http, Servers.connection(endpoints, token), Servers.urls(endpoints))
                    .filter(map ->
                            !map.leaderOfShard().isEmpty() && !map.stores().isEmpty())
                    .orElseThrow(() -> new IllegalStateException(
                            "no store of " + endpoints + " tells shards and stores by GET /v1/cluster"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("stopped while asking for the cluster", e);
        }
    }

    @Override
    public Lane lane(Loop loop) {
        Lane single = new HttpLane(loop, requests, route, members);
        return batched.<Lane>map(batches -> new GatheringLane(loop, single, requests, batches, route, members, gather))
                .orElse(single);
    }

    @Override
    public void close() {
        if (following != null) {
            following.close();
            following = null;
        }
    }
}
