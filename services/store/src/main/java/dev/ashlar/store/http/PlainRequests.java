package dev.ashlar.store.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.vertx.core.net.impl.VertxHandler;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.access.answer.CacheHeaders;
import dev.ashlar.access.call.Kind;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.RequestMetrics;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.Deadlines;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.LoginGate;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Fast path that serves simple GETs of one key without Vert.x's HTTP decoder and router; the Netty handler
 * {@link Shortcut} calls it. It covers linearizable reads from the local replica that have no query parameters or
 * conditional headers, for keys without a TTL.
 *
 * <p>A successful read gets the same bytes that {@link Reads} would send. Every other request falls back to the router,
 * so that error responses are built in one place. Runs on event loops.
 */
@Singleton
class PlainRequests implements Shortcut.FastPath {
    private final ClusterMap map;
    private final Replicas replicas;
    private final Membership membership;
    private final AccessRoute access;
    private final ConcurrencyLimit limit;
    private final ConnectionDrain drain;
    private final RequestDeadlines deadlines;
    private final RequestMetrics metrics;
    private final Counter served;
    private final Account account;
    private final LoginGate logins;
    private final boolean checksHost;
    private final AuthorizationTable authorizations = new AuthorizationTable();

    @Inject
    PlainRequests(
            ClusterMap map,
            Replicas replicas,
            Membership membership,
            AccessRoute access,
            ConnectionDrain drain,
            RequestDeadlines deadlines,
            RequestMetrics metrics,
            MeterRegistry registry,
            StoreMemory memory,
            LoginGate logins) {
        this.logins = logins;
        this.checksHost = access.checksHost();
        this.account = memory.budget().defaultAccount();
        this.served = Counter.builder("ashlar_plain_requests")
                .description("Requests for keys that were served on the fast path")
                .register(registry);
        this.map = map;
        this.replicas = replicas;
        this.membership = membership;
        this.access = access;
        this.limit = access.limit();
        this.drain = drain;
        this.deadlines = deadlines;
        this.metrics = metrics;
    }

    void register(@Observes Router router, @ConfigProperty(name = "quarkus.http.port") int port, StoreConfig config) {
        if (config.accessLog()) {
            // With access logging on, disable the fast path for GETs: it bypasses the route that writes the log.
            return;
        }
        ConnectionGuard.beforeFirstRead((first, requestRead) -> {
            if (first.channel().localAddress() instanceof InetSocketAddress local && local.getPort() == port) {
                var unused = ConnectionMemory.of(first.channel(), account);
                Shortcut.add(first, this, authorizations, requestRead);
            }
        });
    }

    @Override
    public boolean wants(RequestHead head) {
        return head.method().equals("GET")
                && !(checksHost && head.hasDomain())
                && head.target().startsWith(KvRoute.PREFIX)
                && head.target().indexOf('?') < 0
                && head.target().indexOf('#') < 0;
    }

    @Override
    public void take(Channel channel, RequestHead head, Shortcut.Reply reply) {
        Optional<Get> admitted;
        try {
            admitted = admit(channel, head, reply);
        } catch (ApiException invalid) {
            admitted = Optional.empty();
        }
        admitted.ifPresentOrElse(Get::run, reply::fallBack);
    }

    private Optional<Get> admit(Channel channel, RequestHead head, Shortcut.Reply reply) {
        String key = KvRoute.key(head.target());
        int shards = map.shards();
        Replica replica = shards == 0 ? null : replicas.of(ShardHash.shardOf(key, shards));
        boolean isAdmitted = replica != null
                && replica.isMigrated()
                && (replica.leads() || replica.mayAnswerReads())
                && !drain.isDraining()
                && access.passesAgain(channel, head.authorization(), new Permission.Read(key))
                && limit.tryBegin(false);
        return isAdmitted ? Optional.of(new Get(channel, reply, replica, key)) : Optional.empty();
    }

    /**
     * A GET of one key that bypasses the Vert.x router. It counts towards the store's limit on concurrent HTTP requests
     * until it ends. It must end exactly once: either by responding with the value, or by falling back to the router,
     * for example because the key is missing or has a TTL.
     */
    private final class Get {
        private final Channel channel;
        private final Shortcut.Reply reply;
        private final Replica replica;
        private final String key;
        private final long beganNanos = System.nanoTime();

        Get(Channel channel, Shortcut.Reply reply, Replica replica, String key) {
            this.channel = channel;
            this.reply = reply;
            this.replica = replica;
            this.key = key;
        }

        void run() {
            Barrier barrier = new Barrier();
            inContext(() -> deadlines.add(barrier, beganNanos));
            replica.group()
                    .readBarrier(
                            KeyspaceRef.KEY_TABLE.tenant(),
                            () -> barrier.end(this::read),
                            failure -> barrier.end(this::fallBack));
        }

        /**
         * Holds a linearizable read back until the local replica has applied its log up to the Raft read index, or
         * until the request's deadline passes.
         */
        private final class Barrier extends Deadlines.Entry {
            private boolean isOver;

            /**
             * Ends the wait for the Raft read index, and runs {@code next} on the connection's event loop: the read on
             * success, or the fallback to the router on failure or timeout. These can race, so only the first call has
             * an effect. May be called from any thread.
             */
            void end(Runnable next) {
                channel.eventLoop().execute(() -> {
                    if (!isOver) {
                        isOver = true;
                        done();
                        next.run();
                    }
                });
            }

            @Override
            protected void expired() {
                end(Get.this::fallBack);
            }
        }

        private void read() {
            Optional<Item> found;
            try {
                found = replica.kv().keyTable().isClosed() || logins.closesKeyTable(replica)
                        ? Optional.empty()
                        : replica.kv().get(key).filter(item -> item.expiresAtMs() == 0 && hasRoomFor(item));
            } catch (IOException unreadable) {
                found = Optional.empty();
            }
            found.ifPresentOrElse(this::respond, this::fallBack);
        }

        /**
         * Whether the memory budget allows a response with this value now. If not, the request leaves the fast path for
         * the regular route, which can wait for memory.
         */
        private boolean hasRoomFor(Item item) {
            int bytes = item.value().length;
            return bytes <= Budget.UNRESERVED_BYTES || account.hasRoom(Resource.RESPONSE_BYTES, 2L * bytes);
        }

        private void respond(Item item) {
            StringBuilder head = new StringBuilder(384)
                    .append("HTTP/1.1 200 OK")
                    .append(CacheHeaders.lines())
                    .append("\r\nAshlar-Shard: ")
                    .append(replica.shard())
                    .append("\r\nAshlar-Served-By: ")
                    .append(membership.name())
                    .append("\r\nAshlar-Revision: ")
                    .append(replica.kv().revision())
                    .append("\r\nAshlar-Consistency: linearizable\r\netag: ")
                    .append(Writes.etag(item.revision()));
            Headers.valueType(head, item.contentType());
            head.append("\r\ncontent-length: ").append(item.value().length).append("\r\n\r\n");
            served.increment();
            metrics.recordHttp(Kind.GET, 200, end(), true);
            reply.respond(head, item.value());
        }

        private void fallBack() {
            end();
            reply.fallBack();
        }

        private long end() {
            long nowNanos = System.nanoTime();
            limit.ended(nowNanos - beganNanos, nowNanos);
            return nowNanos - beganNanos;
        }

        /** Runs a task synchronously in the connection's Vert.x context, so that the task can set Vert.x timers. */
        private void inContext(Runnable step) {
            channel.pipeline()
                    .get(VertxHandler.class)
                    .getConnection()
                    .getContext()
                    .dispatch(step);
        }
    }
}
