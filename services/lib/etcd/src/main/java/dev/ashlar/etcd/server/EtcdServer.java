package dev.ashlar.etcd.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.vertx.core.AbstractVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Backends;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.HttpPort;
import dev.ashlar.etcd.http.PortMemory;
import dev.ashlar.etcd.state.EtcdError;

/**
 * etcd's API on one port: gRPC, and JSON for everything else. Each event loop has a part of the connections, and everything
 * that belongs to them. The host name in a request chooses the keyspace.
 */
public final class EtcdServer {
    private final Vertx vertx;
    private final PortMemory memory = new PortMemory(Runtime.getRuntime().maxMemory());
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
        private static final long CHECK_MS = 1_000;

        private final HttpPort port;
        private final Backends backends;
        private final long progressEveryMs;
        /** What serves each keyspace that has clients. */
        private final Map<Backend, Service> services = new HashMap<>();

        Loop(HttpServerOptions options, Backends backends, long progressEveryMs) {
            this.port = new HttpPort(options, memory, this::handle);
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
            loops.add(this);
            port.open(vertx).onComplete(started);
        }

        private void handle(Exchange request) {
            String encoding = request.header("grpc-encoding");
            if (!encoding.isEmpty() && !encoding.equals("identity")) {
                // A few bytes could become very many.
                Refusals.send(request, EtcdError.COMPRESSED);
                return;
            }
            Future<Backend> keyspace = backends.of(request.origin().host());
            if (keyspace.succeeded()) {
                serve(request, keyspace.result());
                return;
            }
            request.hold();
            keyspace.onSuccess(backend -> {
                        // A client that has gone would never end its streams.
                        if (!request.gone().isComplete()) {
                            serve(request, backend);
                        }
                    })
                    .onFailure(cause -> Refusals.send(request, Refusals.errorOf(cause)));
        }

        private void serve(Exchange request, Backend backend) {
            services.computeIfAbsent(backend, first -> new Service(vertx, backend))
                    .handle(request);
        }

        void drain() {
            context.runOnContext(now -> {
                port.drain();
                services.values().forEach(Service::endStreams);
            });
        }
    }
}
