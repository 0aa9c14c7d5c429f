package dev.ashlar.store.http;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import org.jboss.logging.Logger;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.raft.Scope;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.Protocol;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.membership.MigrationGate;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Serves reads from the local replica, or forwards them to the leader.
 *
 * <ol>
 *   <li>A leader first confirms its leadership with a quorum (read index).
 *   <li>A voting follower gets the read index from the leader, and then reads locally. It forwards the read if that
 *       fails, or if the key has a TTL, since only the leader has the clock against which keys expire.
 *   <li>Any other store forwards the read.
 *   <li>A stale read needs only a local voting replica that is fresh enough. A store without a voting replica forwards
 *       the read, since a non-voting replica is still catching up and may lack even old keys.
 * </ol>
 */
@Singleton
public class Reads {
    private static final Logger LOG = Logger.getLogger(Reads.class);

    private final Replicas replicas;
    private final LoginGate logins;
    private final MigrationGate gate;
    private final LeaderClient leader;
    private final Membership membership;
    private final long heartbeatMs;
    private final ReadProtocol protocol = new ReadProtocol();

    @Inject
    Reads(
            Replicas replicas,
            LeaderClient leader,
            Membership membership,
            StoreConfig config,
            LoginGate logins,
            MigrationGate gate) {
        this.gate = gate;
        this.logins = logins;
        this.heartbeatMs = config.heartbeatMs();
        this.replicas = replicas;
        this.leader = leader;
        this.membership = membership;
    }

    /**
     * Callback that reads from the local replica and sends the response, once the replica is known to be fresh enough
     * for the request. An {@code IOException} means a disk fault.
     */
    interface Source {
        void respond(PendingRequest exchange, ReadOptions options, Replica replica) throws IOException;
    }

    /**
     * The state of one read request.
     *
     * @param isKey true for a read of a key, which a follower may serve; false for a read of a lock's holder or of the
     *     change history of keys, which only the leader serves
     */
    private record Read(PendingRequest exchange, ReadOptions options, Source source, boolean isKey) {
        int scope() {
            return isKey ? exchange.keyspace().tenant() : Scope.ALL;
        }
    }

    /** Responds with the stored value of the requested key. Must be called on the event loop of the request. */
    void read(PendingRequest exchange, ReadOptions options) {
        send(new Read(exchange, options, this::item, true));
    }

    /**
     * Reads the holder of a lock ({@code /v1/locks}) or the change history of keys. Forwards the request unless this
     * store leads the shard. Must be called on the event loop of the request.
     */
    void read(PendingRequest exchange, ReadOptions options, Source source) {
        send(new Read(exchange, options, source, false));
    }

    private void send(Read read) {
        PendingRequest exchange = read.exchange();
        exchange.send(leader, protocol, read, served -> served.value()
                .ifPresent(response -> Relay.respond(exchange, response)));
    }

    /**
     * Tells {@code LeaderClient} how to serve a read locally or forward it to the shard's leader. A read is forwarded
     * as a copy of the client's HTTP request, and never batched, since its response may be large. A read's result is
     * the leader's response to relay, or empty if this store served the read and responds to the client directly.
     */
    private final class ReadProtocol implements Protocol<Read, Optional<Forwarded.Answered>> {
        @Override
        public Effect effect(Read read) {
            return Effect.READ;
        }

        @Override
        public Optional<Future<List<Result<Optional<Forwarded.Answered>>>>> executeHere(int shard, List<Read> reads) {
            return serveHere(reads.getFirst())
                    .map(served -> served.map(isServed -> List.of(
                            isServed
                                    ? new Result.Served<>(Optional.empty(), membership.name())
                                    : new Result.Failed<>(Failure.noLeader(shard, "leadership is moving")))));
        }

        @Override
        public int keyspace(Read read) {
            return read.exchange().keyspace().tenant();
        }

        @Override
        public OptionalInt batchBytes(Read read) {
            return OptionalInt.empty();
        }

        @Override
        public Message encode(int shard, List<Read> reads) {
            return Relay.request(reads.getFirst().exchange().request(), membership.name());
        }

        @Override
        public Optional<List<Result<Optional<Forwarded.Answered>>>> decode(
                int shard, List<Read> reads, Forwarded.Answered response, String store) {
            return Optional.of(List.of(new Result.Served<>(Optional.of(response), store)));
        }
    }

    /**
     * Tries to serve a read from the local replica. Returns empty if no attempt is possible, for example without a
     * replica of the shard. Otherwise the future says whether the attempt served the read: it is false if, for example,
     * the read index request fails, or a follower finds that the key has a TTL (only the leader's clock can tell
     * whether the key has expired).
     */
    private Optional<Future<Boolean>> serveHere(Read read) {
        Replica replica = replicas.of(read.exchange().shard());
        if (replica == null || (read.options().stale() && (!replica.votes() || replica.stopped()))) {
            return Optional.empty();
        }
        if (read.options().stale() && replica.isMigrated()) {
            long ageMs = replica.group().stalenessMs(read.scope());
            if (ageMs <= read.options().maxStalenessMs() || !isBetweenHeartbeats(replica, ageMs)) {
                stale(read, replica, ageMs);
                return Optional.of(Future.succeededFuture(true));
            }
        }
        if (replica.leads()) {
            return Optional.of(afterBarrier(read, replica, () -> serveAsLeader(read, replica)));
        }
        return read.isKey() && replica.mayAnswerReads()
                ? Optional.of(afterBarrier(read, replica, () -> serveAsFollower(read, replica)))
                : Optional.empty();
    }

    /**
     * Whether this replica is a leader whose staleness, {@code ageMs}, is under three heartbeat intervals, as is normal
     * while heartbeats await acknowledgement. A replica usually refuses a read whose {@code max_staleness} it exceeds;
     * such a leader serves it as a linearizable read instead.
     */
    private boolean isBetweenHeartbeats(Replica replica, long ageMs) {
        return replica.leads() && ageMs < 3 * heartbeatMs;
    }

    private static Future<Boolean> afterBarrier(Read read, Replica replica, BooleanSupplier serve) {
        Promise<Boolean> isServed = Promise.promise();
        replica.group()
                .readBarrier(
                        read.scope(),
                        () -> read.exchange().onLoop(() -> isServed.complete(serve.getAsBoolean())),
                        failure -> read.exchange().onLoop(() -> isServed.complete(false)));
        return isServed.future();
    }

    private boolean serveAsLeader(Read read, Replica replica) {
        if (gate.opensSoon(replica)) {
            return false;
        }
        serve(read.exchange(), read.options(), replica, read.source());
        return true;
    }

    private boolean serveAsFollower(Read read, Replica replica) {
        PendingRequest exchange = read.exchange();
        if (exchange.hasResponded()) {
            return true;
        }
        if (isClosed(exchange, replica)) {
            return false;
        }
        try {
            logins.check(replica, exchange.keyspace());
            Optional<Item> item = replica.kv().keys(exchange.keyspace()).get(exchange.key());
            if (item.isEmpty() || item.get().expiresAtMs() == 0) {
                respond(exchange, read.options(), replica, item);
                return true;
            }
        } catch (ApiException refused) {
            exchange.fail(refused);
            return true;
        } catch (IOException unreadable) {
            LOG.errorf("shard %d cannot be read: %s", exchange.shard(), unreadable.getMessage());
        }
        return false;
    }

    private void stale(Read read, Replica replica, long ageMs) {
        PendingRequest exchange = read.exchange();
        ReadOptions options = read.options();
        if (ageMs > options.maxStalenessMs()) {
            exchange.fail(new ApiException(
                    ErrorCode.STALE,
                    "the replica on " + membership.name() + " cannot prove that it is fresher than "
                            + options.maxStalenessMs() + " ms"
                            + (ageMs == Long.MAX_VALUE ? "" : "; it may be " + ageMs + " ms old"),
                    1_000));
        } else {
            serve(exchange, options, replica, read.source());
        }
    }

    private void serve(PendingRequest exchange, ReadOptions options, Replica replica, Source source) {
        if (exchange.hasResponded()) {
            return;
        }
        try {
            gate.check(replica, !replica.isMigrated() && isOfRestore(exchange));
            logins.check(replica, exchange.keyspace());
            source.respond(exchange, options, replica);
        } catch (ApiException refused) {
            exchange.fail(refused);
        } catch (IOException unreadable) {
            LOG.errorf("shard %d cannot be read: %s", exchange.shard(), unreadable.getMessage());
            exchange.fail(new ApiException(
                    ErrorCode.NO_LEADER,
                    "the replica on " + membership.name() + " cannot be read; another replica will lead soon",
                    1_000));
        }
    }

    private void item(PendingRequest exchange, ReadOptions options, Replica replica) throws IOException {
        if (isClosed(exchange, replica)) {
            exchange.fail(KeyTableStatus.closedError());
        } else {
            respond(
                    exchange,
                    options,
                    replica,
                    replica.kv().keys(exchange.keyspace()).get(exchange.key()));
        }
    }

    private static boolean isClosed(PendingRequest exchange, Replica replica) {
        return replica.kv().keyTable().isClosed() && exchange.keyspace().isKeyTable() && !isOfRestore(exchange);
    }

    private static boolean isOfRestore(PendingRequest exchange) {
        return QueryString.findFlag(exchange.request().query(), ReadOptions.RESTORE);
    }

    private void respond(PendingRequest exchange, ReadOptions options, Replica replica, Optional<Item> found) {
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
        boolean waits = has
                ? exchange.parks(304)
                : !exchange.hasRoomOrWaits(item.value().length, () -> read(exchange, options));
        if (waits || !exchange.claim()) {
            return;
        }
        HttpServerResponse response = exchange.head(
                has ? 304 : 200,
                membership.name(),
                replica.kv().keys(exchange.keyspace()).revision());
        response.headers().set(Headers.CONSISTENCY, consistency).set(HttpHeaders.ETAG, Writes.etag(item.revision()));
        if (item.expiresAtMs() != 0) {
            response.headers().set(Headers.EXPIRES_IN_MS, Long.toString(leftMs(item, replica)));
        }
        if (item.lease() != 0) {
            response.headers().set(Headers.LEASE, LeaseCalls.text(item.lease()));
        }
        if (has) {
            exchange.end();
        } else {
            Headers.valueType(response.headers(), item.contentType());
            exchange.end(item.value());
        }
    }

    /**
     * Returns a key's remaining TTL in milliseconds. Keys expire by the leader's clock. A follower knows that clock
     * only from the timestamp of its last applied log entry, so it may overestimate the TTL.
     */
    private static long leftMs(Item item, Replica replica) {
        long nowMs = replica.leads() ? replica.nowMs() : replica.kv().timeMs();
        return Math.max(0, item.expiresAtMs() - nowMs);
    }
}
