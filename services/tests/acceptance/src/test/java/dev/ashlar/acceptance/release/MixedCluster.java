package dev.ashlar.acceptance.release;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.launch.Programs;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

/** A cluster with as many coordinators as stores whose processes change their version one by one. */
final class MixedCluster {
    /** A build, and the version that its stores must report. */
    record Build(String version, Programs programs) {}

    private final LocalCluster cluster;
    private final String token;
    private final Map<String, String> versions = new HashMap<>();
    private int checks;

    MixedCluster(LocalCluster cluster, String token, Build running) {
        this.cluster = cluster;
        this.token = token;
        cluster.processes().forEach(process -> versions.put(process.name(), running.version()));
        awaitVersions();
    }

    /**
     * Replaces one store and one coordinator at a time. The leading coordinator goes last, so that it leads processes of
     * the other version.
     *
     * @param stop ends a process
     * @param whileMixed runs after each step that leaves two versions in the cluster
     */
    void roll(Build to, Consumer<ServerProcess> stop, Runnable whileMixed) {
        List<ServerProcess> coordinators = new ArrayList<>(cluster.coordinators());
        for (ServerProcess store : cluster.stores().reversed()) {
            ServerProcess coordinator = coordinators.stream()
                    .min(Comparator.comparing(this::leadsCoordinators))
                    .orElseThrow();
            coordinators.remove(coordinator);
            List<ServerProcess> step = List.of(store, coordinator);
            for (ServerProcess process : step) {
                stop.accept(process);
                process.startFrom(to.programs());
            }
            step.forEach(cluster::awaitReady);
            step.forEach(process -> versions.put(process.name(), to.version()));
            awaitVersions();
            cluster.awaitFullyReplicated();
            if (!coordinators.isEmpty()) {
                whileMixed.run();
            }
        }
    }

    /** Checks that every coordinator of a version refuses {@code finalize} now. */
    void checkFinalizeIsRefusedBy(Build build) {
        for (ServerProcess coordinator : cluster.coordinators()) {
            if (versions.get(coordinator.name()).equals(build.version())) {
                Http http = new Http(coordinator.ports().url(), token);
                eventually("finalize to be refused", () -> assertThat(
                                http.send("POST", "/v1/finalize", "").is(409).body())
                        .contains("different versions"));
            }
        }
    }

    /** The first of the processes that runs a build. */
    ServerProcess running(Build build, List<ServerProcess> processes) {
        return processes.stream()
                .filter(process -> versions.get(process.name()).equals(build.version()))
                .findFirst()
                .orElseThrow();
    }

    /** One store of each version that runs. */
    List<ServerProcess> storeOfEachVersion() {
        return List.copyOf(cluster.stores().stream()
                .collect(toMap(store -> versions.get(store.name()), store -> store, (first, _) -> first))
                .values());
    }

    /**
     * Has a store lead all shards by draining the others, and makes {@link EveryCall} through each store. The orders go
     * through every coordinator.
     */
    void checkCallsLedBy(ServerProcess leader) {
        drainAllBut(leader);
        for (ServerProcess store : cluster.stores()) {
            String what = "every call through " + describe(store) + " while " + describe(leader) + " leads";
            cluster.await(describe(leader) + " to lead", () -> leadsAll(leader, store));
            // A busy machine may cause an election at any time.
            eventually(what, () -> {
                new EveryCall(store, token, "call-" + checks++).check();
                assertThat(leadsAll(leader, store)).as("the leader is the same").isTrue();
            });
        }
        undrainAll();
    }

    /** Makes a store the leader of all shards, and kills it. */
    void killAsLeader(ServerProcess leader) {
        drainAllBut(leader);
        cluster.await(describe(leader) + " to lead", () -> leadsAll(leader, leader));
        leader.kill();
        undrainAll();
    }

    private void drainAllBut(ServerProcess leader) {
        for (int i = 0; i < cluster.stores().size(); i++) {
            ServerProcess store = cluster.stores().get(i);
            order(i, "/v1/stores/" + store.name() + (store == leader ? "/undrain" : "/drain"));
        }
    }

    private void undrainAll() {
        for (int i = 0; i < cluster.stores().size(); i++) {
            order(i, "/v1/stores/" + cluster.stores().get(i).name() + "/undrain");
        }
    }

    /** Repeats a check until it passes. After the timeout of the cluster, fails with its last error. */
    static void eventually(String what, ThrowingRunnable check) {
        Awaitility.await(what)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(check);
    }

    private void order(int coordinator, String path) {
        Http http = new Http(cluster.coordinators().get(coordinator).ports().url(), token);
        eventually(path, () -> http.post(path, ""));
    }

    private String describe(ServerProcess store) {
        return store.name() + " of " + versions.get(store.name());
    }

    private boolean leadsAll(ServerProcess leader, ServerProcess asked) {
        return cluster.view(asked)
                .filter(view -> view.shards().stream().allMatch(shard -> shard.replicas().stream()
                        .anyMatch(replica -> replica.replica() == shard.leaderReplica()
                                && replica.store().startsWith(leader.name() + "."))))
                .isPresent();
    }

    private boolean leadsCoordinators(ServerProcess coordinator) {
        return leadersView().stream()
                .flatMap(view -> view.coordinators().stream())
                .anyMatch(each -> each.leader() && each.name().equals(coordinator.name()));
    }

    private void awaitVersions() {
        Map<String, String> wanted =
                cluster.stores().stream().map(ServerProcess::name).collect(toMap(name -> name, versions::get));
        cluster.await("the stores to report " + wanted, () -> leadersView()
                .map(view -> view.stores().stream().collect(toMap(StoreInfo::name, StoreInfo::version)))
                .filter(wanted::equals)
                .isPresent());
    }

    private Optional<ClusterView> leadersView() {
        return cluster.coordinators().stream()
                .flatMap(coordinator -> cluster.view(coordinator).stream())
                .filter(ClusterView::authoritative)
                .findFirst();
    }
}
