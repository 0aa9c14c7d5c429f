package dev.ashlar.coordinator.bootstrap;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import dev.ashlar.access.Access;
import dev.ashlar.access.peer.Discovery;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.peer.Senders;
import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.DiskMark;
import dev.ashlar.coordinator.view.CoordinatorPhases.Heard;

/**
 * Cache of the coordinators' last responses, with their ids and addresses; this coordinator is included. Thread-safe.
 * Bounded: keeps only the last disk of each name.
 */
public final class Peers {
    private static final int TIMEOUT_MS = 2_000;
    private static final int BODY_BYTES_MAX = 512 << 10;
    private static final int NAMES_MAX = 64;

    /**
     * The last response of a coordinator.
     *
     * @param answeredMs time of the response by {@link System#nanoTime()}, in milliseconds
     */
    private record Known(BootstrapStatus status, long answeredMs) {}

    private final Discovery discovery;
    private final HttpClient http;
    private final ObjectMapper json;
    private final Access access;
    private final Map<String, Known> byName = new ConcurrentHashMap<>();
    /** When the newest round of requests began that has ended. */
    private final AtomicLong askedMs = new AtomicLong(Long.MIN_VALUE);

    private final long startedMs = nowMs();

    public Peers(Vertx vertx, Discovery discovery, ObjectMapper json, Access access) {
        this.discovery = discovery;
        this.json = json;
        this.access = access;
        this.http = access.client(
                vertx, new HttpClientOptions().setConnectTimeout(TIMEOUT_MS).setMaxPoolSize(2));
    }

    /** Asks every address that discovery names for its bootstrap status. Never fails. */
    public Future<List<Answer>> ask() {
        long beganMs = nowMs();
        return discovery.find().compose(addresses -> {
            List<Future<Answer>> asked = addresses.stream().map(this::askOne).toList();
            return Future.all(asked).map(all -> {
                askedMs.accumulateAndGet(beganMs, Math::max);
                return asked.stream().map(Future::result).toList();
            });
        });
    }

    private Future<Answer> askOne(String address) {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.GET)
                .setAbsoluteURI(address + PeerRules.BOOTSTRAP + "?marks=true")
                .setTimeout(TIMEOUT_MS);
        return access.exchange(http, options, Buffer.buffer())
                .map(answer -> answer.status() == 200 && answer.body().length() <= BODY_BYTES_MAX
                        ? parse(answer.body().getBytes())
                        : Optional.<BootstrapStatus>empty())
                .otherwise(silent -> Optional.empty())
                .map(status -> {
                    status.ifPresent(this::remember);
                    return new Answer(address, status);
                });
    }

    /** Parses a response; empty when it is incomplete or invalid. */
    private Optional<BootstrapStatus> parse(byte[] body) {
        try {
            BootstrapStatus status = json.readValue(body, BootstrapStatus.class);
            StoreId id = new StoreId(text(status.name()), text(status.diskId()));
            List<String> members = status.members() == null ? List.of() : status.members();
            members.forEach(member -> StoreId.parse(text(member)));
            status.marks().forEach(mark -> StoreId.parse(text(mark.store())));
            return Optional.of(new BootstrapStatus(
                    id.name(),
                    id.diskId(),
                    text(status.peerAddress()),
                    text(status.httpAddress()),
                    text(status.clusterId()),
                    List.copyOf(members),
                    status.dataFormat(),
                    Math.max(0, status.replica()),
                    status.process(),
                    status.marks(),
                    status.voters()));
        } catch (IOException | IllegalArgumentException stranger) {
            return Optional.empty();
        }
    }

    private static String text(String value) {
        return value == null ? "" : value;
    }

    private void remember(BootstrapStatus status) {
        if (byName.size() < NAMES_MAX || byName.containsKey(status.name())) {
            byName.put(status.name(), new Known(status, nowMs()));
            // Two followers dial each other first in an election, when DNS may be down.
            access.peers().prefetch(status.peerAddress());
        }
    }

    /** {@code host:port} of the peer port of a node ({@code name.diskid}); empty when it is not known. */
    public String peerAddress(String nodeId) {
        return known(nodeId).map(known -> known.status().peerAddress()).orElse("");
    }

    /** {@code host:port} of the API of a node ({@code name.diskid}); empty when it is not known. */
    public String httpAddress(String nodeId) {
        return known(nodeId).map(known -> known.status().httpAddress()).orElse("");
    }

    /**
     * {@code host:port} of the API of the coordinator with a name, whichever disk it has; empty when it is not known.
     * Stores count as unknown: one that has moved must register, and one that was replaced must learn that it is fenced.
     */
    public String advertisedAddress(Senders.Kind kind, String name) {
        Known known = kind == Senders.Kind.COORDINATOR ? byName.get(name) : null;
        return known == null ? "" : known.status().httpAddress();
    }

    /** Whether the node has responded within the given time, in milliseconds. */
    public boolean answered(String nodeId, long withinMs) {
        return known(nodeId)
                .filter(known -> nowMs() - known.answeredMs() <= withinMs)
                .isPresent();
    }

    /** The last response of a node; empty when it has never responded. */
    public Optional<Heard> heard(String nodeId) {
        return known(nodeId)
                .map(known -> new Heard(
                        known.status().process(), nowMs() - known.answeredMs(), known.answeredMs() < askedMs.get()));
    }

    /** The marks in the last response of a node. */
    public List<DiskMark> marks(String nodeId) {
        return known(nodeId).map(known -> known.status().marks()).orElse(List.of());
    }

    /** The newest data format that a node can read, by its last response; 0 when it has not responded. */
    public int dataFormat(String nodeId) {
        return known(nodeId)
                .map(known -> Math.max(1, known.status().dataFormat()))
                .orElse(0);
    }

    /** Whether a round of requests has ended that began at least this many milliseconds after the start. */
    public boolean hasAskedFor(long durationMs) {
        return askedMs.get() >= startedMs + durationMs;
    }

    private Optional<Known> known(String nodeId) {
        StoreId id = StoreId.parse(nodeId);
        return Optional.ofNullable(byName.get(id.name()))
                .filter(known -> known.status().diskId().equals(id.diskId()));
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }
}
