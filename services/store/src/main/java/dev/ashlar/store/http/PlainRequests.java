package dev.ashlar.store.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.net.impl.VertxHandler;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.config.inject.ConfigProperty;

import dev.ashlar.access.answer.CacheHeaders;
import dev.ashlar.access.answer.ProblemAnswer;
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
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.forward.command.CommandProtocol;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * The fast path of the most frequent requests, for the {@link Shortcut}: a linearizable read of a key without a ttl from the
 * local replica, and a put on any store, both without parameters and conditions.
 *
 * <p>Success is answered with the bytes that {@link Reads} and {@link Writes} would send. Whatever is invalid, refused or
 * missing is given back, so these errors have one source. A put for which the {@link LeaderClient} has failed is not
 * given back: it has used up its time, and may have been applied. On event loops.
 */
@Singleton
class PlainRequests implements Shortcut.Taker {
    private final ClusterMap map;
    private final Replicas replicas;
    private final Membership membership;
    private final AccessRoute access;
    private final ConcurrencyLimit limit;
    private final ConnectionDrain drain;
    private final RequestDeadlines deadlines;
    private final LeaderClient leader;
    private final CommandProtocol commands;
    private final RequestMetrics metrics;
    private final Counter answered;
    private final int valueBytesMax;
    private final Account account;

    @Inject
    PlainRequests(
            ClusterMap map,
            Replicas replicas,
            Membership membership,
            AccessRoute access,
            ConnectionDrain drain,
            RequestDeadlines deadlines,
            LeaderClient leader,
            CommandProtocol commands,
            RequestMetrics metrics,
            MeterRegistry registry,
            StoreConfig config,
            StoreMemory memory) {
        this.account = memory.budget().defaultAccount();
        this.answered = Counter.builder("ashlar_plain_requests")
                .description("Requests for keys that were served on the fast path")
                .register(registry);
        this.map = map;
        this.replicas = replicas;
        this.membership = membership;
        this.access = access;
        this.limit = access.limit();
        this.drain = drain;
        this.deadlines = deadlines;
        this.leader = leader;
        this.commands = commands;
        this.metrics = metrics;
        this.valueBytesMax = config.valueBytesMax();
    }

    void register(@Observes Router router, @ConfigProperty(name = "quarkus.http.port") int port, StoreConfig config) {
        if (config.accessLog()) {
            // The access log is written by a route.
            return;
        }
        ConnectionGuard.beforeFirstRead((first, requestRead) -> {
            if (first.channel().localAddress() instanceof InetSocketAddress local && local.getPort() == port) {
                var unused = ConnectionMemory.of(first.channel(), account);
                Shortcut.add(first, this, requestRead);
            }
        });
    }

    @Override
    public boolean wants(RequestHead head) {
        return (isPut(head) ? head.bodyBytes() <= valueBytesMax : head.method().equals("GET") && head.bodyBytes() == 0)
                && head.target().startsWith(KvRoute.PREFIX)
                && head.target().indexOf('?') < 0
                && head.target().indexOf('#') < 0;
    }

    private static boolean isPut(RequestHead head) {
        return head.method().equals("PUT");
    }

    @Override
    public void take(Channel channel, RequestHead head, byte[] body, Shortcut.Reply reply) {
        Optional<Request> admitted;
        try {
            admitted = admit(channel, head, body, reply);
        } catch (ApiException invalid) {
            admitted = Optional.empty();
        }
        admitted.ifPresentOrElse(Request::run, reply::giveBack);
    }

    private Optional<Request> admit(Channel channel, RequestHead head, byte[] body, Shortcut.Reply reply) {
        String key = KvRoute.key(head.target());
        int shards = map.shards();
        if (shards == 0) {
            return Optional.empty();
        }
        int shard = ShardHash.shardOf(key, shards);
        Replica replica = replicas.of(shard);
        boolean isPut = isPut(head);
        if (!(isPut || (replica != null && (replica.leads() || replica.mayAnswerReads())))
                || drain.asked()
                || !access.passesAgain(
                        channel, head.authorization(), isPut ? new Permission.Write(key) : new Permission.Read(key))) {
            return Optional.empty();
        }
        Request request = isPut
                ? new Put(
                        channel,
                        reply,
                        shard,
                        new KvCommand.Put(
                                key,
                                body,
                                head.contentType().orElse(ContentTypes.DEFAULT),
                                Conditions.NONE.precondition(),
                                0))
                : new Get(channel, reply, replica, key);
        return limit.tryBegin(false) ? Optional.of(request) : Optional.empty();
    }

    /** A request that has a place within the concurrency limit, on its way to exactly one outcome. */
    private abstract class Request {
        final Channel channel;
        final int shard;
        final long beganNanos = System.nanoTime();
        private final Shortcut.Reply reply;

        Request(Channel channel, Shortcut.Reply reply, int shard) {
            this.channel = channel;
            this.reply = reply;
            this.shard = shard;
        }

        abstract void run();

        /** Runs a step at once in the Vert.x context of the connection, which timers and callbacks need. */
        final void inContext(Runnable step) {
            channel.pipeline()
                    .get(VertxHandler.class)
                    .getConnection()
                    .getContext()
                    .dispatch(step);
        }

        private long end() {
            long nowNanos = System.nanoTime();
            limit.ended(nowNanos - beganNanos, nowNanos);
            return nowNanos - beganNanos;
        }

        final void giveBack() {
            end();
            reply.giveBack();
        }

        final StringBuilder head(int status) {
            StringBuilder head = new StringBuilder(384)
                    .append("HTTP/1.1 ")
                    .append(status)
                    .append(' ')
                    .append(HttpResponseStatus.valueOf(status).reasonPhrase());
            return head.append(CacheHeaders.lines())
                    .append("\r\nAshlar-Shard: ")
                    .append(shard);
        }

        final StringBuilder served(int status, String store, long revision) {
            return head(status)
                    .append("\r\nAshlar-Served-By: ")
                    .append(store)
                    .append("\r\nAshlar-Revision: ")
                    .append(revision);
        }

        final void answer(RequestMetrics.Kind kind, int status, StringBuilder head, byte[] body) {
            answered.increment();
            metrics.answered(kind, status, end(), true);
            head.append("\r\ncontent-length: ").append(body.length).append("\r\n\r\n");
            reply.answer(head.toString().getBytes(StandardCharsets.ISO_8859_1), body);
        }
    }

    private final class Get extends Request {
        private final Replica replica;
        private final String key;

        Get(Channel channel, Shortcut.Reply reply, Replica replica, String key) {
            super(channel, reply, replica.shard());
            this.replica = replica;
            this.key = key;
        }

        @Override
        void run() {
            if (replica.group().leaseValid(KeyspaceRef.KEY_TABLE.tenant())) {
                read();
            } else {
                Barrier barrier = new Barrier();
                inContext(() -> deadlines.add(barrier, beganNanos));
                replica.group()
                        .readBarrier(
                                KeyspaceRef.KEY_TABLE.tenant(),
                                () -> barrier.end(this::read),
                                failure -> barrier.end(this::giveBack));
            }
        }

        /** The wait for the read index, which ends once: by the engine or by the deadline. */
        private final class Barrier extends Deadlines.Entry {
            private boolean isOver;

            /** Any thread. */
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
                end(Get.this::giveBack);
            }
        }

        private void read() {
            Optional<Item> found;
            try {
                found = replica.kv().keyTable().isClosed()
                        ? Optional.empty()
                        : replica.kv().get(key).filter(item -> item.expiresAtMs() == 0 && hasRoomFor(item));
            } catch (IOException unreadable) {
                found = Optional.empty();
            }
            found.ifPresentOrElse(this::answer, this::giveBack);
        }

        /** Without room the request takes the usual way, where it waits for memory. */
        private boolean hasRoomFor(Item item) {
            int bytes = item.value().length;
            return bytes <= Budget.UNRESERVED_BYTES || account.hasRoom(Resource.RESPONSE_BYTES, 2L * bytes);
        }

        private void answer(Item item) {
            StringBuilder head = served(200, membership.name(), replica.kv().revision())
                    .append("\r\nAshlar-Consistency: linearizable\r\netag: ")
                    .append(Writes.etag(item.revision()));
            Headers.valueType(head, item.contentType());
            answer(RequestMetrics.Kind.GET, 200, head, item.value());
        }
    }

    private final class Put extends Request {
        private final KvCommand.Put put;

        Put(Channel channel, Shortcut.Reply reply, int shard, KvCommand.Put put) {
            super(channel, reply, shard);
            this.put = put;
        }

        @Override
        void run() {
            inContext(() -> leader.send(commands, shard, CommandCall.of(put), () -> !channel.isActive())
                    .onSuccess(this::respond));
        }

        private void respond(Result<KvResult> result) {
            switch (result) {
                case Result.Served<KvResult>(KvResult.Written written, String store) -> respond(written, store);
                case Result.Served<KvResult> _ -> giveBack();
                case Result.Failed<KvResult>(Failure failure) -> respond(failure.httpError());
            }
        }

        private void respond(KvResult.Written written, String store) {
            int status = written.created() ? 201 : 200;
            StringBuilder head = served(status, store, written.revision())
                    .append("\r\netag: ")
                    .append(Writes.etag(written.revision()))
                    .append("\r\ncontent-type: application/json");
            answer(RequestMetrics.Kind.PUT, status, head, JsonText.written(put.key(), written.revision(), shard));
        }

        private void respond(ApiException problem) {
            int status = problem.code().status();
            StringBuilder head = head(status).append("\r\ncontent-type: ").append(ProblemAnswer.MEDIA_TYPE);
            long retryAfterS = ProblemAnswer.retryAfterS(problem);
            if (retryAfterS >= 0) {
                head.append("\r\nretry-after: ").append(retryAfterS);
            }
            answer(
                    RequestMetrics.Kind.PUT,
                    status,
                    head,
                    ProblemAnswer.body(problem.code(), problem.getMessage()).getBytes(StandardCharsets.UTF_8));
        }
    }
}
