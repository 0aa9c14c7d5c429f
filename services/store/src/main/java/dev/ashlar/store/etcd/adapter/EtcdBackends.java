package dev.ashlar.store.etcd.adapter;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.cluster.ProbeKeyspace;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Backends;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.store.api.KeyspaceDirectory;
import dev.ashlar.store.api.StoreAdmission;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.etcd.local.HostNames;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.etcd.local.Permissions;
import dev.ashlar.store.etcd.local.ThisStore;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.replica.Replica;

/**
 * The keyspaces for etcd's API of this store. {@link Permissions} decides which one a request selects. The local replica may not
 * have heard of a new keyspace yet, so the leader is asked before a name is refused.
 */
@Singleton
public class EtcdBackends implements Backends, KeyspaceDirectory {
    private static final long ASK_EVERY_MS = 200;

    private final Vertx vertx;
    private final LeaderCalls leader;
    private final LocalKeyspaces local;
    private final ChangeFeed feed;
    private final Snapshots snapshots;
    private final ThisStore store;
    private final Permissions permissions;
    private final HostNames hosts;
    private final EtcdBackend guest;
    private final Map<Integer, EtcdBackend> backends = new ConcurrentHashMap<>();
    private final Load load;
    private final StoreAdmission admission;
    private final StoreStart storeStart;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    /** Names and numbers of the keyspaces as the leader has told them last, for a store without a settled replica. */
    private volatile Map<String, Integer> told = Map.of();

    @Inject
    EtcdBackends(
            Vertx vertx,
            LeaderCalls leader,
            LocalKeyspaces local,
            ChangeFeed feed,
            Snapshots snapshots,
            ThisStore store,
            Permissions permissions,
            HostNames hosts,
            StoreMemory memory,
            StoreAdmission admission,
            StoreStart storeStart) {
        this.load = EtcdLoad.ofStore(memory.budget(), admission.limits());
        this.admission = admission;
        this.storeStart = storeStart;
        this.vertx = vertx;
        this.leader = leader;
        this.local = local;
        this.feed = feed;
        this.snapshots = snapshots;
        this.store = store;
        this.permissions = permissions;
        this.hosts = hosts;
        this.guest = backend(Keyspaces.DEFAULT, EtcdBackend.GUEST, load.strangers());
    }

    /** Begins to follow the limits of the keyspaces, and to ask for revisions when watches need them. May be repeated. */
    public void start() {
        if (isStarted.getAndSet(true)) {
            return;
        }
        vertx.setPeriodic(ASK_EVERY_MS, timer -> {
            backends.entrySet()
                    .removeIf(used -> used.getKey() != Keyspaces.DEFAULT
                            && used.getValue().isDeleted());
            Optional<Replica> replica = local.replica();
            if (replica.isPresent()) {
                VisibleKeyspaces keyspaces = replica.get().kv().keyspaces();
                backends.forEach((number, backend) -> keyspaces.entry(number).ifPresent(entry -> backend.load()
                        .limit(EtcdLoad.requestsPerS(entry))));
            }
            if (local.isSettled() || (told.isEmpty() && backends.isEmpty())) {
                local.silence().heard();
            } else {
                local.silence().asked(System.nanoTime());
                leader.report().onSuccess(this::tell);
            }
        });
    }

    private void tell(KeyspaceReport report) {
        local.silence().heard();
        store.sawTerm(report.getRaftTerm());
        admission.reported(report);
        Map<Integer, KeyspaceState> byNumber = new HashMap<>();
        report.getKeyspacesList().forEach(keyspace -> byNumber.put(keyspace.getNumber(), keyspace));
        told = report.getKeyspacesList().stream()
                .collect(Collectors.toMap(KeyspaceState::getName, KeyspaceState::getNumber));
        backends.forEach((number, backend) -> {
            Optional<KeyspaceState> keyspace = Optional.ofNullable(byNumber.get(number));
            backend.told(keyspace.map(KeyspaceState::getRevision));
            keyspace.ifPresent(backend::reported);
            keyspace.ifPresent(there -> backend.load().limit(there.getRequestsPerS()));
            local.told(number, keyspace.map(KeyspaceState::getRevision).orElse(LocalKeyspaces.GONE));
        });
    }

    @Override
    public Future<Backend> of(Caller caller) {
        return permissions.authenticate(caller, this::hasTeams).compose(name -> named(name, caller));
    }

    @Override
    public Future<Backend> forPublicCall(Caller caller) {
        return permissions
                .authenticate(caller, this::hasTeams)
                .compose(
                        name -> named(name, caller),
                        failed -> failed instanceof EtcdException refused && refused.error() != EtcdError.NO_KEYSPACE
                                ? Future.succeededFuture(guest)
                                : Future.failedFuture(failed));
    }

    /** Whether a keyspace exists beside {@code default} and that of the rollout's probes. */
    public Future<Boolean> hasTeams() {
        Optional<VisibleKeyspaces> here =
                local.replica().map(replica -> replica.kv().keyspaces()).filter(keyspaces -> keyspaces.index() > 0);
        if (here.isEmpty() && told.isEmpty()) {
            return leader.report().map(report -> {
                tell(report);
                return hasTeam(told.keySet());
            });
        }
        return Future.succeededFuture(
                (here.isPresent() && hasTeam(here.get().byName().keySet()))
                        || (!local.isSettled() && hasTeam(told.keySet())));
    }

    private static boolean hasTeam(Set<String> names) {
        for (String name : names) {
            if (!name.equals(Keyspaces.DEFAULT_NAME) && !name.startsWith(ProbeKeyspace.PREFIX)) {
                return true;
            }
        }
        return false;
    }

    private Future<Backend> named(String name, Caller caller) {
        // Read before the lookup, since the keyspace may be created between the lookup and its response.
        boolean mayBeCreated = storeStart.awaitsKeyspaces();
        return number(name).transform(found -> {
            if (found.succeeded()) {
                return Future.succeededFuture(backendOf(found.result(), name));
            }
            boolean isMissing =
                    found.cause() instanceof EtcdException refused && refused.error() == EtcdError.NO_KEYSPACE;
            if (isMissing && mayBeCreated) {
                return Future.failedFuture(EtcdError.STARTING.exception());
            }
            return Future.failedFuture(
                    isMissing
                            ? EtcdError.NO_KEYSPACE.exception(HostNames.seenIn(caller.url())
                                    + ", and selects the keyspace " + EtcdException.quoted(name))
                            : found.cause());
        });
    }

    @Override
    public Future<Entry> find(String name) {
        if (!Keyspaces.isName(name)) {
            return Future.failedFuture(Problems.of(EtcdError.BAD_KEYSPACE_NAME.exception()));
        }
        // Without etcd's port, nothing has started it.
        start();
        return number(name)
                .map(number -> new Entry(number, backendOf(number, name)))
                .recover(failed -> Future.failedFuture(notFound(name, failed)));
    }

    /** A missing keyspace is no 404, which clients take for a missing key. */
    private static ApiException notFound(String name, Throwable failed) {
        EtcdError error = failed instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
        return switch (error) {
            case NO_KEYSPACE ->
                new ApiException(
                        ErrorCode.CONFLICT,
                        "there is no keyspace '" + name
                                + "'. Nothing was changed; `ashlar keyspace ls` lists the keyspaces");
            case TIMEOUT ->
                new ApiException(
                        ErrorCode.NO_LEADER,
                        "this store cannot look up the keyspace at the moment. Nothing was changed",
                        1_000);
            default -> Problems.of(failed);
        };
    }

    private EtcdBackend backendOf(int number, String name) {
        return backends.computeIfAbsent(number, same -> backend(number, name, load.ofKeyspace(number)));
    }

    private EtcdBackend backend(int number, String name, Load share) {
        return new EtcdBackend(number, name, share, leader, local, feed, snapshots, store, permissions);
    }

    /** The number of a keyspace. */
    public Future<Integer> number(String name) {
        Optional<Integer> known = known(name);
        if (known.isPresent()) {
            return Future.succeededFuture(known.get());
        }
        Future<?> heard = isReplicaCurrent()
                ? leader.position(Keyspaces.DEFAULT).compose(newest -> local.applied(newest.getRaftAppliedIndex()))
                : leader.report().onSuccess(this::tell);
        return heard.map(now -> known(name).orElseThrow(EtcdError.NO_KEYSPACE::exception));
    }

    /** While the migration has closed the shard, the leader tells only its report, which a resumed restore relies on. */
    private boolean isReplicaCurrent() {
        return local.isSettled() && local.replica().filter(Replica::isMigrated).isPresent();
    }

    private Optional<Integer> known(String name) {
        if (name.equals(Keyspaces.DEFAULT_NAME)) {
            return Optional.of(Keyspaces.DEFAULT);
        }
        Optional<Replica> replica = local.replica();
        Optional<Integer> inReplica =
                replica.map(here -> here.kv().keyspaces().byName().get(name)).map(KeyspaceEntry::getNumber);
        if (inReplica.isPresent() || isReplicaCurrent()) {
            return inReplica;
        }
        // A new replica knows no keyspace until it has caught up.
        return Optional.ofNullable(told.get(name))
                .filter(number ->
                        replica.isEmpty() || !replica.get().kv().keyspaces().wasDeleted(number));
    }

    /** Whether this store has no use for a keyspace: neither its replica nor any of its clients has that keyspace. */
    public boolean isUnknown(int number) {
        return number != Keyspaces.DEFAULT
                && !backends.containsKey(number)
                && local.seen(number).isEmpty();
    }

    /** The keyspaces that clients of this store use. */
    public Collection<EtcdBackend> used() {
        return backends.values();
    }

    /** The loads of the keyspaces that clients of this store use, by their numbers. */
    public Map<Integer, Load> loads() {
        return backends.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, used -> used.getValue()
                .load()));
    }

    /** Whether host names that begin with a name mean this cluster, so that no keyspace can have it. */
    public boolean isOwn(String name) {
        return hosts.isReserved(name);
    }

    /** Throws an {@link ApiException} when no keyspace can have this name. */
    public void checkName(String name) {
        if (!Keyspaces.isName(name)) {
            throw Problems.of(EtcdError.BAD_KEYSPACE_NAME.exception());
        }
        if (isOwn(name)) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "host names that begin with '" + name + "' mean the keyspace default. Choose another name");
        }
    }
}
