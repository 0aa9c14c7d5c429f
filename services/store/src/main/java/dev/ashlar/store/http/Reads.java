package dev.ashlar.store.http;

import java.io.IOException;
import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import org.jboss.logging.Logger;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.Item;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * The way of a read.
 *
 * <ol>
 *   <li>Linearizable (the default), and this store leads with a lease: read the local state at once, on the event loop.
 *   <li>It leads without a lease: confirm leadership with a majority first (read index), then the same.
 *   <li>It does not lead, but has a voter: learn from the leader what is committed (read index), then read the local
 *       state. The leader is asked instead when that fails, and for keys with a ttl, since only the leader knows the
 *       time of the shard.
 *   <li>Neither: hand the request to the leader.
 *   <li>Stale: the local replica if it is a voter and fresh enough. Otherwise the leader is asked: a replica that is
 *       still being built lacks keys that were written long ago.
 * </ol>
 */
@Singleton
public class Reads {
    private static final Logger LOG = Logger.getLogger(Reads.class);

    private final Replicas replicas;
    private final LeaderForwarder toLeader;
    private final Membership membership;

    @Inject
    Reads(Replicas replicas, LeaderForwarder toLeader, Membership membership) {
        this.replicas = replicas;
        this.toLeader = toLeader;
        this.membership = membership;
    }

    /** Answers from a replica that is as fresh as was asked for; what it throws is a fault of the disk. */
    interface Source {
        void answer(Exchange exchange, ReadOptions options, Replica replica) throws IOException;
    }

    /** Reads the exchange's key. On the event loop of the request. */
    void read(Exchange exchange, ReadOptions options) {
        Replica replica = replicas.of(exchange.shard());
        if (replica == null || options.stale() || replica.leads() || !replica.mayAnswerReads()) {
            read(exchange, options, this::item);
            return;
        }
        replica.group()
                .readBarrier(
                        () -> exchange.onLoop(() -> serveAsFollower(exchange, options, replica)),
                        failure -> exchange.onLoop(() -> askLeader(exchange, options)));
    }

    private void askLeader(Exchange exchange, ReadOptions options) {
        toLeader.send(exchange, null, () -> read(exchange, options));
    }

    private void serveAsFollower(Exchange exchange, ReadOptions options, Replica replica) {
        if (exchange.isAnswered()) {
            return;
        }
        try {
            Optional<Item> item = replica.kv().get(exchange.key());
            if (item.isEmpty() || item.get().expiresAtMs() == 0) {
                answer(exchange, options, replica, item);
                return;
            }
        } catch (IOException unreadable) {
            LOG.errorf("shard %d cannot be read: %s", exchange.shard(), unreadable.getMessage());
        }
        askLeader(exchange, options);
    }

    /** Reads something else of the exchange's shard, which the leader answers. On the event loop of the request. */
    void read(Exchange exchange, ReadOptions options, Source source) {
        Replica replica = replicas.of(exchange.shard());
        if (replica == null || (options.stale() && !replica.votes())) {
            toLeader.send(exchange, null, () -> read(exchange, options, source));
        } else if (options.stale()) {
            stale(exchange, options, replica, source);
        } else if (replica.group().leaseValid()) {
            serve(exchange, options, replica, source);
        } else if (replica.leads()) {
            replica.group()
                    .readBarrier(
                            () -> exchange.onLoop(() -> serve(exchange, options, replica, source)),
                            failure -> exchange.onLoop(
                                    () -> toLeader.send(exchange, null, () -> read(exchange, options, source))));
        } else {
            toLeader.send(exchange, null, () -> read(exchange, options, source));
        }
    }

    private void stale(Exchange exchange, ReadOptions options, Replica replica, Source source) {
        long ageMs = replica.group().stalenessMs();
        if (ageMs > options.maxStalenessMs()) {
            exchange.fail(new ApiException(
                    ErrorCode.STALE,
                    "the replica on " + membership.name() + " cannot prove that it is fresher than "
                            + options.maxStalenessMs() + " ms"
                            + (ageMs == Long.MAX_VALUE ? "" : "; it may be " + ageMs + " ms old"),
                    1_000));
        } else {
            serve(exchange, options, replica, source);
        }
    }

    private void serve(Exchange exchange, ReadOptions options, Replica replica, Source source) {
        if (exchange.isAnswered()) {
            return;
        }
        try {
            source.answer(exchange, options, replica);
        } catch (IOException unreadable) {
            LOG.errorf("shard %d cannot be read: %s", exchange.shard(), unreadable.getMessage());
            exchange.fail(new ApiException(
                    ErrorCode.NO_LEADER,
                    "the replica on " + membership.name() + " cannot be read; another replica will lead soon",
                    1_000));
        }
    }

    private void item(Exchange exchange, ReadOptions options, Replica replica) throws IOException {
        Optional<Item> item = replica.kv().get(exchange.key());
        answer(exchange, options, replica, item);
    }

    private void answer(Exchange exchange, ReadOptions options, Replica replica, Optional<Item> found) {
        CharSequence consistency = options.stale() ? Headers.STALE : Headers.LINEARIZABLE;
        if (found.isEmpty()) {
            if (exchange.parks(404)) {
                return;
            }
            exchange.request().response().headers().set(Headers.CONSISTENCY, consistency);
            exchange.fail(ErrorCode.NOT_FOUND, "there is no such key");
            return;
        }
        Item item = found.get();
        if (!options.conditions().isMatchedAt(item.revision())) {
            exchange.request().response().headers().set(HttpHeaders.ETAG, Writes.etag(item.revision()));
            exchange.fail(ErrorCode.REVISION_MISMATCH, "the key is at revision " + item.revision());
            return;
        }
        boolean has = options.conditions().knows(item.revision());
        if ((has && exchange.parks(304)) || !exchange.claim()) {
            return;
        }
        HttpServerResponse response =
                exchange.head(has ? 304 : 200, membership.name(), replica.kv().revision());
        response.headers().set(Headers.CONSISTENCY, consistency).set(HttpHeaders.ETAG, Writes.etag(item.revision()));
        if (item.expiresAtMs() != 0) {
            response.headers().set(Headers.EXPIRES_IN_MS, Long.toString(leftMs(item, replica)));
        }
        if (has) {
            exchange.end();
        } else {
            Headers.valueType(response.headers(), item.contentType());
            exchange.end(item.value());
        }
    }

    /** What is left of the item's time to live; a replica that does not lead knows only the time of the last entry. */
    private static long leftMs(Item item, Replica replica) {
        long nowMs = replica.leads() ? replica.nowMs() : replica.kv().timeMs();
        return Math.max(0, item.expiresAtMs() - nowMs);
    }
}
