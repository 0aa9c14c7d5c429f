package dev.ashlar.store.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;

/**
 * Keyspaces that a directory declares: one file for each, named like the keyspace, with its {@linkplain DeclaredLimits limits}. On Kubernetes a ConfigMap
 * is mounted there. The store that leads creates what is missing, and sets the limits. A file that goes deletes nothing.
 */
@Singleton
class DeclaredKeyspaces {
    private static final Logger LOG = Logger.getLogger(DeclaredKeyspaces.class);
    private static final long LOOK_EVERY_MS = 5_000;

    private final Vertx vertx;
    private final Optional<String> directory;
    private final LeaderWork work;
    private final LeaderCalls leader;
    private final EtcdBackends backends;
    private final Membership membership;
    /** What was logged for each file, so that it is logged once. */
    private final Map<String, String> complaints = new ConcurrentHashMap<>();

    @Inject
    DeclaredKeyspaces(
            Vertx vertx,
            StoreConfig config,
            LeaderWork work,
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

    void start() {
        directory
                .map(Path::of)
                .ifPresent(declared -> vertx.setPeriodic(LOOK_EVERY_MS, timer -> work.leading()
                        .ifPresent(replica -> vertx.executeBlocking(() -> read(declared), false)
                                .onSuccess(limits -> apply(replica, limits))
                                .onFailure(unreadable -> complain("", declared + " cannot be read: " + unreadable)))));
    }

    /** The contents of the files by their names. */
    private static Map<String, String> read(Path directory) throws IOException {
        Map<String, String> files = new TreeMap<>();
        if (Files.isDirectory(directory)) {
            // Kubernetes keeps the files in directories whose names begin with a dot.
            try (Stream<Path> all = Files.list(directory).filter(Files::isRegularFile)) {
                for (Path file : all.toList()) {
                    files.put(
                            file.getFileName().toString(),
                            Files.readString(file).strip());
                }
            }
        }
        return files;
    }

    private void apply(Replica replica, Map<String, String> files) {
        Map<String, KeyspaceEntry> there = replica.kv().keyspaces().byName();
        files.forEach((name, text) -> {
            Optional<DeclaredLimits> limits = DeclaredLimits.of(text);
            if (!Keyspaces.isName(name) || backends.isOwn(name)) {
                complain(name, "no keyspace can have the declared name " + name);
            } else if (limits.isEmpty()) {
                complain(
                        name,
                        "the declared keyspace " + name
                                + " must have a quota such as 2GiB, a rate such as 500/s, or both");
            } else if (!there.containsKey(name) || !limits.get().areThoseOf(there.get(name))) {
                KeyspaceCreation creation = KeyspaceCreation.newBuilder()
                        .setName(name)
                        .setQuotaBytes(limits.get().quotaBytes())
                        .setRequestsPerS(limits.get().requestsPerS())
                        .build();
                leader.apply(KeyspaceCommand.newBuilder().setCreation(creation).build())
                        .onSuccess(created -> {
                            LOG.infof("keyspace %s is there, as declared", name);
                            membership.report(
                                    new StoreEvent("keyspace_set", "as declared: " + KeyspaceAudit.words(creation)));
                        })
                        .onFailure(refused -> complain(
                                name, "the declared keyspace " + name + " is not there: " + refused.getMessage()));
            }
        });
    }

    private void complain(String file, String what) {
        if (!what.equals(complaints.put(file, what))) {
            LOG.warn(what);
        }
    }
}
