package dev.ashlar.store.etcd.admin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.access.Access;
import dev.ashlar.access.token.Token;
import dev.ashlar.common.Limits;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.disk.FreeSpace;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceSetup;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.config.HistoryRetention;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.local.DeclaredRetention;
import dev.ashlar.store.etcd.local.HostNames;
import dev.ashlar.store.etcd.local.ThisStore;
import dev.ashlar.store.membership.ClusterMap;

/** Collects the {@link KeyspaceSetup} of this store for {@code ashlar migrate}. */
@Singleton
class SetupCheck {
    /** {@code make-tokens} of 0.7.0 and earlier gave every cluster this token, which no client has. */
    private static final String JOB_TOKEN = "gate";

    private final Vertx vertx;
    private final StoreConfig config;
    private final Access access;
    private final ThisStore store;
    private final ClusterMap map;
    private final DeclaredRetention retention;
    private final EtcdBackends backends;
    private final LeaderCalls leader;
    private final StoreStart start;

    @Inject
    SetupCheck(
            Vertx vertx,
            StoreConfig config,
            Access access,
            ThisStore store,
            ClusterMap map,
            DeclaredRetention retention,
            EtcdBackends backends,
            LeaderCalls leader,
            StoreStart start) {
        this.leader = leader;
        this.start = start;
        this.backends = backends;
        this.vertx = vertx;
        this.config = config;
        this.access = access;
        this.store = store;
        this.map = map;
        this.retention = retention;
    }

    Future<KeyspaceSetup> of(String keyspace) {
        return backends.hasTeams().compose(hasTeams -> leader.report()
                .compose(all ->
                        vertx.executeBlocking(() -> collect(keyspace, hasTeams, isCompacted(keyspace, all)), false)));
    }

    /** Whether the keyspace has a retention, or would get one at its creation. */
    private boolean isCompacted(String keyspace, KeyspaceReport all) {
        KeyspaceEntry missing = KeyspaceEntry.newBuilder()
                .setName(keyspace)
                .setRetention(start.hasFormat(DataDirectory.FORMAT_5) ? Limits.KEYSPACE_RETENTION : "")
                .build();
        return !all.getKeyspacesList().stream()
                .filter(state -> state.getName().equals(keyspace))
                .map(KeyspaceState::getRetention)
                .findFirst()
                .orElseGet(() -> retention.of(missing).text())
                .equals(HistoryRetention.ALL.text());
    }

    private KeyspaceSetup collect(String keyspace, boolean hasTeams, boolean isCompacted) throws IOException {
        List<Token> tokens = access.clientTokens().stream()
                .filter(token -> !token.isAdmin() && !token.name().equals(JOB_TOKEN))
                .filter(token -> !token.in(keyspace).grants().isEmpty())
                .toList();
        boolean isDefault = keyspace.equals(Keyspaces.DEFAULT_NAME);
        boolean tokensSelect = !tokens.isEmpty()
                && tokens.stream().allMatch(token -> token.onlyKeyspace().isPresent());
        boolean isNameRequired = config.etcdRequireKeyspace()
                || (access.isOn() && hasTeams && HostNames.isAddress(config.advertiseHost()));
        ClientHost host = ClientHost.of(
                keyspace, config.advertiseHost(), tokensSelect || (isDefault && !isNameRequired), SetupCheck::resolves);
        String scheme = config.tlsDir().isPresent() ? "https://" : "http://";
        return KeyspaceSetup.newBuilder()
                .setClusterId(store.header(0).getClusterId())
                .setOnKubernetes(host.isService())
                .setEndpoint(config.etcdPort() == 0 ? "" : scheme + host.name() + ":" + config.etcdPort())
                .setUnknownHost(host.isKnown() ? "" : host.name())
                .setNeedsToken(access.isOn())
                .setTokenExists(!tokens.isEmpty())
                .setSpareBytes(Math.max(0, FreeSpace.of(Path.of(config.dataDir())) - config.minFreeBytes()))
                .setCompacted((isDefault && map.shards() == 1) || isCompacted)
                .build();
    }

    private static boolean resolves(String host) {
        try {
            return InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
