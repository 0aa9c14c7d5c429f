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

import dev.ashlar.access.answer.Freshness;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.access.load.ConcurrencyLimit;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.raft.Command;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.kv.ContentTypes;
import dev.ashlar.store.kv.Item;
import dev.ashlar.store.kv.KvCallback;
import dev.ashlar.store.kv.KvCommand;
import dev.ashlar.store.kv.KvResult;
import dev.ashlar.store.kv.KvSubmission;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Answers to the most frequent requests, for the {@link Shortcut}: a linearizable read of a key without a ttl, and a put at its
 * leader, both without parameters and conditions.
 *
 * <p>Only success is answered here, with the bytes that {@link Reads} and {@link Writes} would send. Whatever is refused, missing
 * or for another store is given back, so every error has one source. The exception is a put whose outcome is unknown, which must
 * not be tried again. On event loops.
 */
@Singleton
class PlainRequests implements Shortcut.Taker {
    private final ClusterMap map;
    private final Replicas replicas;
    private final Membership membership;
    private final AccessRoute access;
    private final ConcurrencyLimit limit;
    private final ConnectionDrain drain;
    private final WriteDeadlines deadlines;
    private final RequestMetrics metrics;
    private final Counter answered;
    private final int valueBytesMax;

    @Inject
    PlainRequests(
            ClusterMap map,
            Replicas replicas,
            Membership membership,
            AccessRoute access,
            ConnectionDrain drain,
            WriteDeadlines deadlines,
            RequestMetrics metrics,
            MeterRegistry registry,
            StoreConfig config) {
        this.answered = Counter.builder("ashlar_plain_requests")
                .description("Requests for keys that were answered without the router")
                .register(registry);
        this.map = map;
        this.replicas = replicas;
        this.membership = membership;
        this.access = access;
        this.limit = access.limit();
        this.drain = drain;
        this.deadlines = deadlines;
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
        Replica replica = shards == 0 ? null : replicas.of(ShardHash.shardOf(key, shards));
        boolean isPut = isPut(head);
        if (replica == null
                || !(replica.leads() || (!isPut && replica.mayAnswerReads()))
                || drain.asked()
                || !access.passesAgain(
                        channel, head.authorization(), isPut ? new Permission.Write(key) : new Permission.Read(key))) {
            return Optional.empty();
        }
        Request request = isPut
                ? new Put(
                        channel,
                        reply,
                        replica,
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
    private abstract class Request extends Deadlines.Entry {
        final Replica replica;
        private final Channel channel;
        private final Shortcut.Reply reply;
        private final long beganNanos = System.nanoTime();
        private boolean isOver;

        Request(Channel channel, Shortcut.Reply reply, Replica replica) {
            this.channel = channel;
            this.reply = reply;
            this.replica = replica;
        }

        abstract void run();

        /** Must be called before the request waits for the engine. */
        final void limitTime() {
            channel.pipeline()
                    .get(VertxHandler.class)
                    .getConnection()
                    .getContext()
                    .dispatch(() -> deadlines.add(this, beganNanos));
        }

        /** Runs a step on the event loop, unless the request is over by then. Any thread. */
        final void onLoop(Runnable step) {
            channel.eventLoop().execute(() -> {
                if (!isOver) {
                    step.run();
                }
            });
        }

        private long end() {
            isOver = true;
            done();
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
            return head.append(Freshness.lines()).append("\r\nAshlar-Shard: ").append(replica.shard());
        }

        final StringBuilder served(int status, long revision) {
            return head(status)
                    .append("\r\nAshlar-Served-By: ")
                    .append(membership.name())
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
        private final String key;

        Get(Channel channel, Shortcut.Reply reply, Replica replica, String key) {
            super(channel, reply, replica);
            this.key = key;
        }

        @Override
        void run() {
            if (replica.group().leaseValid()) {
                read();
            } else {
                limitTime();
                replica.group().readBarrier(() -> onLoop(this::read), failure -> onLoop(this::giveBack));
            }
        }

        private void read() {
            Optional<Item> found;
            try {
                found = replica.kv().get(key).filter(item -> item.expiresAtMs() == 0);
            } catch (IOException unreadable) {
                found = Optional.empty();
            }
            found.ifPresentOrElse(this::answer, this::giveBack);
        }

        private void answer(Item item) {
            StringBuilder head = served(200, replica.kv().revision())
                    .append("\r\nAshlar-Consistency: linearizable\r\netag: ")
                    .append(Writes.etag(item.revision()));
            Headers.valueType(head, item.contentType());
            answer(RequestMetrics.Kind.GET, 200, head, item.value());
        }

        @Override
        protected void expired() {
            giveBack();
        }
    }

    private final class Put extends Request implements KvCallback {
        private final KvCommand.Put put;

        Put(Channel channel, Shortcut.Reply reply, Replica replica, KvCommand.Put put) {
            super(channel, reply, replica);
            this.put = put;
        }

        @Override
        void run() {
            limitTime();
            replica.group()
                    .submit(KvSubmission.of(
                            put, replicas.format(), replica.nowMs(), Optional.empty(), Optional.empty(), this));
        }

        @Override
        public void applied(KvResult result) {
            onLoop(result instanceof KvResult.Written written ? () -> answer(written) : this::giveBack);
        }

        private void answer(KvResult.Written written) {
            int status = written.created() ? 201 : 200;
            StringBuilder head = served(status, written.revision())
                    .append("\r\netag: ")
                    .append(Writes.etag(written.revision()))
                    .append("\r\ncontent-type: application/json");
            answer(
                    RequestMetrics.Kind.PUT,
                    status,
                    head,
                    JsonText.written(put.key(), written.revision(), replica.shard()));
        }

        @Override
        public void failed(Command.Failure failure) {
            onLoop(failure == Command.Failure.UNKNOWN ? () -> unknown(Writes.LEADERSHIP_LOST) : this::giveBack);
        }

        @Override
        protected void expired() {
            unknown(Exchange.NOT_CONFIRMED);
        }

        private void unknown(String why) {
            ApiException problem = Exchange.unknownOutcome(why, false);
            int status = problem.code().status();
            answer(
                    RequestMetrics.Kind.PUT,
                    status,
                    head(status).append("\r\ncontent-type: ").append(ProblemAnswer.MEDIA_TYPE),
                    ProblemAnswer.body(problem.code(), problem.getMessage()).getBytes(StandardCharsets.UTF_8));
        }
    }
}
