package dev.ashlar.store.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.access.login.Logins;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.Origin;
import dev.ashlar.etcd.server.EtcdServer;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.admin.AutoCompaction;
import dev.ashlar.store.etcd.admin.DeclaredKeyspaces;
import dev.ashlar.store.etcd.metrics.CallRecorder;
import dev.ashlar.store.etcd.metrics.KeyspaceMetrics;

/** The port of etcd's API. It is open from the start of the store until its end. */
@Singleton
public class EtcdPort {
    private static final Logger LOG = Logger.getLogger(EtcdPort.class);
    private static final long WAIT_S = 10;
    /** For HTTP/1.1, as for HTTP/2. Vert.x's default of 8 KiB would not hold the longest token. */
    private static final int HEADERS_BYTES_MAX = 16 << 10;

    private final Vertx vertx;
    private final StoreConfig config;
    private final Budget budget;
    private final Access access;
    private final Origins origins;
    private final EtcdBackends backends;
    private final DeclaredKeyspaces declared;
    private final AutoCompaction compaction;
    private final KeyspaceMetrics metrics;
    private final CallRecorder recorder;
    private final DeletedKeyspaces deleted;
    private Optional<EtcdServer> server = Optional.empty();

    @Inject
    EtcdPort(
            Vertx vertx,
            StoreConfig config,
            StoreMemory memory,
            Access access,
            AccessRoute filter,
            EtcdBackends backends,
            DeclaredKeyspaces declared,
            AutoCompaction compaction,
            KeyspaceMetrics metrics,
            CallRecorder recorder,
            DeletedKeyspaces deleted) {
        this.vertx = vertx;
        this.config = config;
        this.budget = memory.budget();
        this.access = access;
        this.origins = filter.origins();
        this.backends = backends;
        this.declared = declared;
        this.compaction = compaction;
        this.metrics = metrics;
        this.recorder = recorder;
        this.deleted = deleted;
    }

    /**
     * Opens the port, if there is one in the settings.
     *
     * @throws StartRefusedException when it cannot be opened
     */
    public void open() {
        // The HTTP API reaches the keyspaces without the port.
        declared.start();
        compaction.start();
        metrics.start();
        deleted.start();
        if (config.etcdPort() == 0) {
            return;
        }
        // No idle timeout: as in etcd, a watch may be silent for ever.
        HttpServerOptions options = new HttpServerOptions()
                .setHost(ConfigProvider.getConfig().getValue("quarkus.http.host", String.class))
                .setPort(config.etcdPort())
                .setMaxHeaderSize(HEADERS_BYTES_MAX)
                .setTcpNoDelay(true);
        access.certificates().ifPresent(certificates -> certificates.serveApi(options.setSsl(true)));
        config.etcdClientCaFile().ifPresent(file -> askForCertificates(options, Path.of(file)));
        try {
            int loops = ConfigProvider.getConfig().getValue("quarkus.vertx.event-loops-pool-size", Integer.class);
            EtcdServer.Settings settings = new EtcdServer.Settings(
                    config.etcdProgressMs(), loops, origins(), access.peers()::isOtherCluster, recorder, budget);
            server = Optional.of(EtcdServer.open(vertx, options, backends, settings)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(WAIT_S, TimeUnit.SECONDS));
            backends.start();
            recorder.start();
            LOG.infof("etcd's API is on port %d", config.etcdPort());
        } catch (ExecutionException | TimeoutException failed) {
            throw new StartRefusedException("ASHLAR_ETCD_PORT: cannot open port " + config.etcdPort() + ": "
                    + Optional.ofNullable(failed.getCause()).orElse(failed).getMessage());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StartRefusedException("interrupted");
        }
    }

    /** The rule of the HTTP API for web pages. No page has a static token, but a proxy may add a person's login. */
    private Predicate<Exchange> origins() {

        return request -> {
            String header = request.header("authorization");
            boolean hasLogin = access.logins().isPresent()
                    && (Logins.isJwt(header) || Logins.isJwt(AccessFilter.bearerToken(header)));
            if (access.isOn() && !hasLogin) {
                return true;
            }
            Origin origin = request.origin();
            String authority = origin.url().substring(origin.url().indexOf("://") + 3);
            // The host selects the keyspace, and may have any domain. A browser's POST reveals itself by its headers.
            return request.method().equals("POST")
                    ? origins.permits(request::header, authority, Origins.isLoopback(origin.address()))
                    : origins.permitsHost(authority);
        };
    }

    private void askForCertificates(HttpServerOptions options, Path authorities) {
        if (access.certificates().isEmpty()) {
            throw new StartRefusedException("ASHLAR_ETCD_CLIENT_CA_FILE needs TLS: set ASHLAR_TLS_DIR too");
        }
        if (!access.isOn()) {
            LOG.warn("this cluster has no tokens, so client certificates name etcd's users. A keyspace is open to every"
                    + " client until `etcdctl auth enable`, and anyone can administer the cluster");
        }
        try {
            access.certificates().get().askClients(options, authorities);
        } catch (IOException unusable) {
            throw new StartRefusedException("ASHLAR_ETCD_CLIENT_CA_FILE: " + unusable.getMessage());
        }
    }

    /** Sends the clients to other stores, and calls {@code arrived} for each request that is still served. */
    public void drain(Runnable arrived) {
        server.ifPresent(open -> open.drain(arrived));
    }

    /** Closes the port. */
    public void close() {
        server.ifPresent(EtcdServer::close);
    }
}
