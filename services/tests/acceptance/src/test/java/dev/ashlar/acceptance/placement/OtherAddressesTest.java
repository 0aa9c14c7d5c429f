package dev.ashlar.acceptance.placement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/** Processes with known names in other places: a copy of the cluster stays out, and a process that moves gets in. */
@Tag("faults")
class OtherAddressesTest {
    private final List<ServerProcess> others = new ArrayList<>();
    private LocalCluster cluster;

    @AfterEach
    void stop() {
        others.forEach(ServerProcess::kill);
        cluster.close();
    }

    /** Regression: the original lost its leader for good, and stored a put that was sent to the copy. */
    @Test
    void aCopyOfAllDisksDoesNotAffectTheOriginal() throws IOException {
        cluster = LocalCluster.start("copy-beside-original", ClusterSize.ONE_COORDINATOR, Settings.ETCD);
        ServerProcess coordinator = cluster.coordinators().getFirst();
        cluster.awaitFullyReplicated();
        awaitWrite(cluster.stores(), "before");
        Map<String, Map<String, String>> copied = copyDisks();
        ServerProcess copiedCoordinator = copyOfSoleCoordinator(coordinator, copied);
        copied.values()
                .forEach(settings -> settings.put(
                        "ASHLAR_COORDINATORS", copiedCoordinator.ports().url()));

        // The copy's map has the original's address of each store that has not registered yet.
        awaitView(copiedCoordinator, "the copy's coordinator to lead", ClusterView::authoritative);
        assertThat(put(copiedCoordinator, "copy/relayed")).isEqualTo(503);
        List<ServerProcess> copiedStores = new ArrayList<>();
        for (ServerProcess store : cluster.stores()) {
            ServerProcess copy = start(store.twin("copy-" + store.name(), copied.get(store.name())));
            copiedStores.add(copy);
            if (copiedStores.size() == 1) {
                awaitWarning(coordinator, copy);
                assertThat(put(copy, "copy/forwarded")).isEqualTo(503);
            }
        }
        awaitWrite(copiedStores, "copy/served");
        awaitWrite(cluster.stores(), "beside");
        awaitWarning(coordinator, copiedCoordinator);
        awaitWarning(cluster.stores().getFirst(), copiedStores.getFirst());
        assertThat(probe(cluster.stores().getFirst(), copiedCoordinator)).isEqualTo(503);
        assertThat(probe(cluster.stores().getFirst(), coordinator)).isEqualTo(200);
        api(copiedStores.getFirst()).send("GET", "/v1/kv/beside", "").is(404);
        others.forEach(ServerProcess::kill);

        awaitWrite(cluster.stores(), "after");
        awaitView(
                coordinator,
                "health in spite of warnings",
                view -> view.health().equals("ok") && !view.warnings().isEmpty());
        assertThat(api(coordinator).get("/v1/kv?prefix=copy/").findValues("key"))
                .isEmpty();
        assertThat(cluster.stores()).noneMatch(store -> store.logContains("is older than"));
    }

    /** The copied coordinator still has the original's {@code ASHLAR_COORDINATORS}, so it finds the original's group. */
    @Test
    void theCoordinatorsRefuseACopyButAdmitAMemberThatMoves() throws IOException {
        cluster = LocalCluster.start("moved-coordinator", new ClusterSize(1, 3, 1));
        ServerProcess first = cluster.coordinators().getFirst();
        ServerProcess last = cluster.coordinators().getLast();
        cluster.awaitFullyReplicated();

        ServerProcess copy = start(last.twin("copy-" + last.name(), copyDisk(last)));
        awaitWarning(first, copy);
        copy.kill();
        cluster.awaitFullyReplicated();
        assertThat(cluster.coordinators()).noneMatch(coordinator -> coordinator.logContains("is older than"));

        last.kill();
        start(last.with(Map.of("ASHLAR_ADVERTISE_HOST", "localhost")));
        awaitView(
                last,
                "the moved coordinator to follow",
                view -> view.authoritative()
                        && view.health().equals("ok")
                        && view.coordinators().stream()
                                .anyMatch(known -> known.httpAddress().startsWith("localhost:")));
        awaitWrite(List.of(last), "relayed");
    }

    @Test
    void storesMoveSinglyAndTogetherAlsoWhileTheCoordinatorIsDown() {
        cluster = LocalCluster.start(
                "moved-stores",
                ClusterSize.ONE_COORDINATOR,
                (_, environment) -> environment.put("ASHLAR_START_ALONE_AFTER_MS", "500"));
        ServerProcess coordinator = cluster.coordinators().getFirst();
        List<ServerProcess> stores = new ArrayList<>(cluster.stores());
        cluster.awaitFullyReplicated();
        awaitWrite(stores, "before");

        stores.set(0, move(stores.getFirst()));
        awaitHealed(stores, "one");

        coordinator.kill();
        stores.set(2, move(stores.getLast()));
        awaitWarning(stores.getFirst(), stores.getLast());
        awaitWrite(stores.subList(0, 2), "majority");
        coordinator.start();
        awaitHealed(stores, "one-alone");

        stores.forEach(ServerProcess::kill);
        stores.replaceAll(this::move);
        awaitHealed(stores, "all");

        coordinator.kill();
        stores.forEach(ServerProcess::kill);
        stores.replaceAll(this::move);
        cluster.await("the stores to start alone", () -> stores.stream()
                .allMatch(store -> store.logContains("replicas started")));
        coordinator.start();
        awaitHealed(stores, "all-alone");
        api(stores.getFirst()).send("GET", "/v1/kv/before", "").is(200);
    }

    @Test
    void twoStoresOnOneNodeAreAWarningUntilOneMoves() {
        cluster = LocalCluster.start(
                "shared-node",
                ClusterSize.ONE_COORDINATOR,
                (name, environment) -> environment.put("ASHLAR_NODE", name.equals("store-2") ? "node-2" : "node-1"));
        List<ServerProcess> coordinator = cluster.coordinators();
        ServerProcess store = cluster.stores().get(1);
        String metric = "ashlar_quorum_at_risk{domain=\"node\",process=\"store-1\"}";
        List<String> warning = List.of(
                "quorum_at_risk: the loss of node node-1 would cost the quorum of shard 0. Move store-1 to another node");

        for (ServerProcess process : cluster.processes()) {
            awaitView(
                    process,
                    "the warning",
                    view -> view.health().equals("ok") && view.warnings().equals(warning));
        }
        cluster.await(metric, () -> cluster.metric(coordinator, metric) == 1);

        store.kill();
        start(store.with(Map.of("ASHLAR_NODE", "node-3")));

        awaitHealed(cluster.stores(), "moved");
        cluster.await("the end of " + metric, () -> cluster.metric(coordinator, metric) == 0);
    }

    private ServerProcess move(ServerProcess store) {
        store.kill();
        return start(store.twin("store-moved-" + others.size(), Map.of()));
    }

    private ServerProcess start(ServerProcess process) {
        others.add(process);
        process.start();
        return process;
    }

    /** Starts the copy, which discovers only itself. */
    private ServerProcess copyOfSoleCoordinator(ServerProcess coordinator, Map<String, Map<String, String>> copied) {
        ServerProcess copy = coordinator.twin("copy-" + coordinator.name(), copied.get(coordinator.name()));
        return start(copy.with(Map.of("ASHLAR_COORDINATORS", copy.ports().url())));
    }

    /** Returns the settings of each copy, by name. */
    private Map<String, Map<String, String>> copyDisks() throws IOException {
        Map<String, Map<String, String>> settings = new HashMap<>();
        for (ServerProcess process : cluster.processes()) {
            settings.put(process.name(), copyDisk(process));
        }
        return settings;
    }

    /** Takes a snapshot of a running process's disk. Returns the settings of a process that uses it. */
    private static Map<String, String> copyDisk(ServerProcess process) throws IOException {
        Path from = process.dataDir();
        Path to = from.resolveSibling("copy-" + process.name());
        process.freeze();
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        } finally {
            process.thaw();
        }
        return new HashMap<>(Map.of("ASHLAR_DATA_DIR", to.toString(), "ASHLAR_ETCD_PORT", "0"));
    }

    private void awaitHealed(List<ServerProcess> stores, String key) {
        awaitWrite(stores, key);
        for (ServerProcess store : stores) {
            awaitView(
                    store,
                    "health without warnings",
                    view -> view.health().equals("ok") && view.warnings().isEmpty());
        }
    }

    private void awaitWarning(ServerProcess of, ServerProcess refused) {
        String named = "peer_refused: a process at 127.0.0.1:" + refused.ports().http() + " ";
        awaitView(of, named, view -> view.warnings().stream().anyMatch(warning -> warning.startsWith(named)));
    }

    private void awaitView(ServerProcess of, String what, Predicate<ClusterView> condition) {
        cluster.await(
                what + " on " + of.name(),
                () -> cluster.view(of).filter(condition).isPresent());
    }

    private void awaitWrite(List<ServerProcess> through, String key) {
        for (ServerProcess process : through) {
            cluster.await(
                    "a put of " + key + " on " + process.name(),
                    () -> cluster.view(process).isPresent() && put(process, key) / 100 == 2);
        }
    }

    private static int put(ServerProcess process, String key) {
        return api(process).send("PUT", "/v1/kv/" + key, "v").status();
    }

    /** Calls etcd's API as the probes of a rollout do. */
    private int probe(ServerProcess store, ServerProcess coordinator) {
        return new Http("http://127.0.0.1:" + store.etcdPort(), "")
                .send(
                        "POST",
                        "/v3/kv/range",
                        "{\"key\":\"YQ==\"}",
                        ClusterHeader.NAME,
                        cluster.view(store).orElseThrow().clusterId(),
                        ClusterHeader.SENDER,
                        "coordinator/coordinator-0@127.0.0.1:"
                                + coordinator.ports().http())
                .status();
    }

    private static Http api(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }
}
