package dev.ashlar.store.etcd.admin;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.config.ConfigMapFiles;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.local.LocalExecutor;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;

/**
 * Keyspaces that a directory declares: one file for each, named like the keyspace, with its {@linkplain DeclaredLimits limits}. On Kubernetes a ConfigMap
 * is mounted there. Every store validates the files, and the leader creates missing keyspaces and sets their limits.
 * Removing a file deletes nothing.
 */
@Singleton
public class DeclaredKeyspaces {
    private static final Logger LOG = Logger.getLogger(DeclaredKeyspaces.class);
    private static final long LOOK_EVERY_MS = 5_000;

    private final Vertx vertx;
    private final Optional<String> directory;
    private final LocalExecutor work;
    private final LeaderCalls leader;
    private final EtcdBackends backends;
    private final Membership membership;
    /** The last refused creation of each keyspace, so that it is logged once. */
    private final Map<String, String> refusals = new ConcurrentHashMap<>();

    private volatile Map<String, String> problems = Map.of();

    @Inject
    DeclaredKeyspaces(
            Vertx vertx,
            StoreConfig config,
            LocalExecutor work,
            LeaderCalls leader,
            EtcdBackends backends,
            Membership membership) {
        this.vertx = vertx;
        this.directory = config.keyspacesDir();
        this.work = work;
        this.leader = leader;
        this.backends = backends;
        this.membership = membership;
    }

    public void start() {
        directory.map(Path::of).ifPresent(declared -> vertx.setPeriodic(LOOK_EVERY_MS, timer -> look(declared)));
    }

    /** Declarations that have no effect, with the reason, by keyspace name. The directory itself has the empty name. */
    Map<String, String> problems() {
        return problems;
    }

    private void look(Path declared) {
        vertx.executeBlocking(() -> ConfigMapFiles.read(declared), false)
                .onSuccess(this::apply)
                .onFailure(unreadable -> publish(Map.of("", declared + " cannot be read: " + unreadable)));
    }

    private void apply(Map<String, String> files) {
        Map<String, String> found = new TreeMap<>();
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
                leading.ifPresent(replica -> create(replica, name, limits.get()));
            }
        });
        publish(found);
    }

    private void publish(Map<String, String> found) {
        found.forEach((name, problem) -> {
            if (!problem.equals(problems.get(name))) {
                LOG.warn(problem);
            }
        });
        problems = found;
    }

    private void create(Replica replica, String name, DeclaredLimits limits) {
        KeyspaceEntry existing = replica.kv().keyspaces().byName().get(name);
        if (existing != null && limits.areThoseOf(existing)) {
            return;
        }
        KeyspaceCreation creation = KeyspaceCreation.newBuilder()
                .setName(name)
                .setQuotaBytes(limits.quotaBytes())
                .setRequestsPerS(limits.requestsPerS())
                .build();
        leader.apply(KeyspaceCommand.newBuilder().setCreation(creation).build())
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
