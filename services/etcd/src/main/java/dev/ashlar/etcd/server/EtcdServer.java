package dev.ashlar.etcd.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Backends;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.state.EtcdError;

/**
 * etcd's API on one port: gRPC, and JSON for everything else. Each event loop has a part of the connections, and everything
 * that belongs to them. The host name in a request chooses the keyspace.
 */
public final class EtcdServer {
    private final Vertx vertx;
    private final List<Loop> loops = new CopyOnWriteArrayList<>();
    private String deployment = "";

    private EtcdServer(Vertx vertx) {
        this.vertx = vertx;
    }

    /**
     * Opens the port.
     *
     * @param progressEveryMs how often watches that asked for it learn that nothing has happened
     * @param eventLoops number of event loops that serve it
     */
    public static Future<EtcdServer> open(
            Vertx vertx, HttpServerOptions options, Backends backends, long progressEveryMs, int eventLoops) {
        loadMessages();
        EtcdServer server = new EtcdServer(vertx);
        return vertx.deployVerticle(
                        () -> server.new Loop(options, backends, progressEveryMs),
                        new DeploymentOptions().setInstances(eventLoops))
                .map(id -> {
                    server.deployment = id;
                    return server;
                });
    }

    /** Loads the hundreds of classes of the messages. On an event loop, the first request would hold up the engine for that. */
    private static void loadMessages() {
        for (Method method : Method.values()) {
            var unused = Json.write(new byte[0], method.answer());
        }
    }

    /** Sends the clients to other stores: watches end, and connections end with their last answer. */
    public void drain() {
        loops.forEach(Loop::drain);
    }

    /** Closes the port and what is left of the connections. */
    public Future<Void> close() {
        return vertx.undeploy(deployment);
    }

    /** Part of one event loop. */
    private final class Loop extends AbstractVerticle {
        private static final long DRAIN_MS = 5_000;
        private static final long CHECK_MS = 1_000;
        /** Answers that one write may have. */
        private static final int ANSWERS_MAX = 256;

        private final HttpServerOptions options;
        private final Backends backends;
        private final long progressEveryMs;
        /** What serves each keyspace that has clients. */
        private final Map<Backend, Service> services = new HashMap<>();

        private final List<HttpConnection> connections = new CopyOnWriteArrayList<>();

        Loop(HttpServerOptions options, Backends backends, long progressEveryMs) {
            this.options = options;
            this.backends = backends;
            this.progressEveryMs = progressEveryMs;
        }

        @Override
        public void start(Promise<Void> started) {
            vertx.setPeriodic(CHECK_MS, timer -> {
                services.values().forEach(Service::check);
                services.values().removeIf(Service::isIdle);
            });
            vertx.setPeriodic(progressEveryMs, timer -> services.values().forEach(Service::notifyProgress));
            HttpServer server = vertx.createHttpServer(options)
                    .connectionHandler(connection -> {
                        connections.add(connection);
                        prepare(connection);
                        connection.closeHandler(closed -> connections.remove(connection));
                    })
                    .requestHandler(this::handle);
            loops.add(this);
            server.listen().<Void>mapEmpty().onComplete(started);
        }

        /** A client has one connection for all its calls: answers that are ready together leave in one write. */
        private static void prepare(HttpConnection connection) {
            if (connection instanceof ConnectionBase base) {
                base.channel()
                        .pipeline()
                        .addFirst(new FlushConsolidationHandler(ANSWERS_MAX, true), new CancelledCalls());
            }
        }

        private void handle(HttpServerRequest request) {
            String encoding = request.getHeader("grpc-encoding");
            if (encoding != null && !encoding.equals("identity")) {
                // A few bytes could become very many.
                Refusals.send(request, EtcdError.COMPRESSED);
                return;
            }
            Future<Backend> keyspace = backends.of(
                    request.authority() == null ? "" : request.authority().host());
            if (keyspace.succeeded()) {
                serve(request, keyspace.result());
                return;
            }
            request.pause();
            keyspace.onSuccess(backend -> {
                        // A client that has gone would never end its streams.
                        if (!request.response().closed()) {
                            serve(request, backend);
                            request.resume();
                        }
                    })
                    .onFailure(cause -> {
                        Refusals.send(request, Refusals.errorOf(cause));
                        request.resume();
                    });
        }

        private void serve(HttpServerRequest request, Backend backend) {
            services.computeIfAbsent(backend, first -> new Service(vertx, backend))
                    .handle(request);
        }

        void drain() {
            context.runOnContext(now -> {
                services.values().forEach(Service::endStreams);
                for (HttpConnection connection : connections) {
                    try {
                        connection.shutdown(DRAIN_MS, TimeUnit.MILLISECONDS);
                    } catch (UnsupportedOperationException http1) {
                        // Its requests end with the port.
                    }
                }
            });
        }
    }
}
