package dev.ashlar.store.etcd.admin;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.config.ConfigMapFiles;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.local.LocalExecutor;
import dev.ashlar.store.etcd.local.RequestedLimits;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Keyspaces that a directory declares: one file for each, named like the keyspace, with its {@linkplain DeclaredLimits limits}. On Kubernetes a ConfigMap
 * is mounted there. Every store validates the files, and the leader creates missing keyspaces and sets their limits.
 * Removing a file deletes nothing.
 *
 * <p>A starting store is not ready until it finds the keyspaces. That wait is limited, because the leader may be missing, have
 * other files, or refuse a creation. While a restore has closed the cluster's keys, no keyspace is created, since it
 * would be open. The restore must reach the stores, so they do not wait for one either.
 */
@Singleton
public class DeclaredKeyspaces {
    private static final Logger LOG = Logger.getLogger(DeclaredKeyspaces.class);
    private static final long LOOK_EVERY_MS = 5_000;
    private static final long STARTING_LOOK_EVERY_MS = 200;
    private static final long STARTING_WAIT_MS_MAX = 30_000;

    private final Vertx vertx;
    private final Optional<String> directory;
    private final LocalExecutor work;
    private final LeaderCalls leader;
    private final EtcdBackends backends;
    private final Membership membership;
    private final StoreStart start;
    private final Replicas replicas;
    /** The last refused creation of each keyspace, so that it is logged once. */
    private final Map<String, String> refusals = new ConcurrentHashMap<>();

    private volatile Map<String, String> problems = Map.of();
    private volatile Set<String> declaredNames = Set.of();

    @Inject
    DeclaredKeyspaces(
            Vertx vertx,
            StoreConfig config,
            LocalExecutor work,
            LeaderCalls leader,
            EtcdBackends backends,
            Membership membership,
            StoreStart start,
            Replicas replicas) {
        this.replicas = replicas;
        this.vertx = vertx;
        this.directory = config.keyspacesDir();
        this.work = work;
        this.leader = leader;
        this.backends = backends;
        this.membership = membership;
        this.start = start;
    }

    public void start() {
        directory.map(Path::of).ifPresent(this::awaitReplicas);
    }

    /** Declarations that have no effect, with the reason, by keyspace name. The directory itself has the empty name. */
    Map<String, String> problems() {
        return problems;
    }

    /** Whether a valid declaration sets the limits of a keyspace. */
    boolean declares(String name) {
        return declaredNames.contains(name);
    }

    private void awaitReplicas(Path declared) {
        vertx.setTimer(STARTING_LOOK_EVERY_MS, _ -> {
            if (start.hasCaughtUp()) {
                vertx.setTimer(STARTING_WAIT_MS_MAX, _ -> giveUp());
                look(declared);
            } else {
                awaitReplicas(declared);
            }
        });
    }

    private void giveUp() {
        if (start.awaitsKeyspaces()) {
            LOG.warnf(
                    "ready, although not all declared keyspaces were found within %d s; the leader keeps creating them",
                    STARTING_WAIT_MS_MAX / 1_000);
            start.stopAwaitingKeyspaces();
        }
    }

    /** Applies the directory, and schedules the next pass when this one has ended. */
    private void look(Path declared) {
        if (isBeingRestored(replicas.of(Replicas.KEYSPACES))) {
            start.stopAwaitingKeyspaces();
        }
        vertx.executeBlocking(() -> ConfigMapFiles.read(declared), false)
                .onFailure(unreadable -> {
                    publish(Map.of("", declared + " cannot be read: " + unreadable));
                    start.stopAwaitingKeyspaces();
                })
                .compose(this::apply)
                .compose(names -> start.awaitsKeyspaces() ? find(names) : Future.succeededFuture())
                .onSuccess(_ -> start.stopAwaitingKeyspaces())
                .onComplete(_ -> vertx.setTimer(
                        start.awaitsKeyspaces() ? STARTING_LOOK_EVERY_MS : LOOK_EVERY_MS, _ -> look(declared)));
    }

    /**
     * Fails unless this store finds each keyspace. Looks the names up in turn, since one response of the leader reports
     * all keyspaces.
     */
    private Future<Void> find(List<String> names) {
        backends.start();
        for (int i = 0; i < names.size(); i++) {
            Future<Integer> number = backends.number(names.get(i));
            if (!number.succeeded()) {
                List<String> rest = names.subList(i + 1, names.size());
                return number.compose(_ -> find(rest));
            }
        }
        return Future.succeededFuture();
    }

    /** Returns the names of the valid declarations, once the creations that this store has proposed have ended. */
    private Future<List<String>> apply(Map<String, String> files) {
        Map<String, String> found = new TreeMap<>();
        List<String> valid = new ArrayList<>();
        List<Future<?>> creations = new ArrayList<>();
        Optional<Replica> leading = work.leading();
        files.forEach((name, text) -> {
            Optional<DeclaredLimits> limits = DeclaredLimits.of(text);
            if (!Keyspaces.isName(name) || backends.isOwn(name)) {
                found.put(name, "no keyspace can have the declared name " + EtcdException.quoted(name));
            } else if (limits.isEmpty()) {
                found.put(
                        name,
                        "the declared keyspace " + name + " must have a quota such as 2GiB, a rate such as 500/s, or"
                                + " both, not " + EtcdException.quoted(text) + "; the declaration is ignored");
            } else {
                valid.add(name);
                leading.ifPresent(replica -> creations.add(create(replica, name, limits.get())));
            }
        });
        publish(found);
        declaredNames = Set.copyOf(valid);
        return Future.join(creations).transform(_ -> Future.succeededFuture(valid));
    }

    private void publish(Map<String, String> found) {
        found.forEach((name, problem) -> {
            if (!problem.equals(problems.get(name))) {
                LOG.warn(problem);
            }
        });
        problems = found;
    }

    private static boolean isBeingRestored(Replica replica) {
        return replica != null && replica.kv().keyTable().isBeingRestored();
    }

    private Future<?> create(Replica replica, String name, DeclaredLimits limits) {
        KeyspaceEntry existing = replica.kv().keyspaces().byName().get(name);
        if (existing == null ? isBeingRestored(replica) : limits.areThoseOf(existing)) {
            return Future.succeededFuture();
        }
        KeyspaceCreation creation = KeyspaceCreation.newBuilder()
                .setName(name)
                .setQuotaBytes(limits.quotaBytes())
                .setRequestsPerS(limits.requestsPerS())
                // The files have the whole declaration, so a declared keyspace gets no default retention.
                .setRetention(existing == null ? RequestedLimits.NO_RETENTION : "")
                .build();
        return leader.apply(KeyspaceCommand.newBuilder().setCreation(creation).build())
                .onSuccess(created -> {
                    LOG.infof("keyspace %s exists as declared", name);
                    membership.report(new StoreEvent("keyspace_set", "as declared: " + KeyspaceAudit.words(creation)));
                })
                .onFailure(refused -> {
                    String refusal = "the declared keyspace " + name + " could not be created: " + refused.getMessage();
                    if (!refusal.equals(refusals.put(name, refusal))) {
                        LOG.warn(refusal);
                    }
                });
    }
}
