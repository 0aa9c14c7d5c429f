package dev.ashlar.acceptance.partial;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.SmallDisk;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.disk.FileTree;

import static org.assertj.core.api.Assertions.assertThat;

/** Three stores and three coordinators with one shard, each process with a disk and a link that a test can break. */
final class FaultyCluster implements AutoCloseable {
    static final int DESCRIPTORS = 1_024;

    /** Path of a keyspace beside the key table. */
    static final String KEYSPACE = "/v1/keyspaces/other";

    private static final int DISK_MIB = 128;

    private final Path controls;
    private final Network network = new Network();
    private final Map<String, SmallDisk> disks = new HashMap<>();
    private final LocalCluster cluster;
    private String resolverAddress = "";

    /** Starts the processes; {@code name} is the directory of their logs. */
    FaultyCluster(String name) throws IOException, InterruptedException {
        controls = Files.createTempDirectory("ashlar-faults-");
        try {
            compileLibrary();
            cluster = LocalCluster.start(name, ClusterSize.STANDARD, this::configure);
        } catch (IOException | RuntimeException | AssertionError failed) {
            release();
            throw failed;
        }
    }

    private void compileLibrary() throws IOException, InterruptedException {
        try (InputStream source = FaultyCluster.class.getResourceAsStream("faults.c")) {
            Files.copy(source, controls.resolve("faults.c"));
        }
        Process compiler = new ProcessBuilder("cc", "-Wall", "-shared", "-fPIC", "-o", "faults.so", "faults.c", "-ldl")
                .directory(controls.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(compiler.waitFor()).as("cc: %s", output).isZero();
    }

    private void configure(String name, Map<String, String> environment) {
        Settings.ETCD.apply(name, environment);
        network.attach(name, environment);
        disks.put(name, SmallDisk.mount(DISK_MIB).orElseThrow(() -> new AssertionError("this suite needs root")));
        disks.get(name).use(name, environment);
        environment.put("ASHLAR_STOP_TIMEOUT_MS", "540000");
        environment.put("LD_PRELOAD", controls.resolve("faults.so").toString());
        environment.put("FAULT_DELAY_FILE", control(name + ".delay", "0").toString());
        environment.put("FAULT_ERROR_FILE", controls.resolve(name + ".error").toString());
        environment.put("FAULT_DNS_FILE", controls.resolve("dns").toString());
        environment.put("FAULT_DESCRIPTORS", Integer.toString(DESCRIPTORS));
        resolverAddress = environment.get("FAULT_DNS_ADDRESS");
    }

    /** The variables with which a client resolves the stores' own addresses. */
    Map<String, String> clientEnvironment() {
        return new HashMap<>(Map.of(
                "LD_PRELOAD", controls.resolve("faults.so").toString(),
                "FAULT_DELAY_FILE", control("client.delay", "0").toString(),
                "FAULT_ERROR_FILE", controls.resolve("client.error").toString(),
                "FAULT_DNS_FILE", controls.resolve("dns").toString(),
                "FAULT_DNS_ADDRESS", resolverAddress,
                "FAULT_SOURCE", "127.0.0.1",
                "FAULT_DESCRIPTORS", Integer.toString(DESCRIPTORS)));
    }

    private Path control(String file, String content) {
        try {
            return Files.writeString(controls.resolve(file), content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    LocalCluster local() {
        return cluster;
    }

    Network network() {
        return network;
    }

    SmallDisk disk(ServerProcess process) {
        return disks.get(process.name());
    }

    void delaySyncs(ServerProcess process, Duration delay) {
        control(process.name() + ".delay", Long.toString(delay.toMillis()));
    }

    /** Fails all lookups of all processes, until the result is closed. */
    Closeable failDns() {
        Path file = control("dns", "");
        return () -> Files.delete(file);
    }

    /** Returns when one sync of the process has failed. */
    void failOneSync(ServerProcess process) {
        Path file = control(process.name() + ".error", "");
        cluster.await("a sync of " + process.name(), () -> !Files.exists(file));
    }

    /** What {@code ashlar status} shows: the view of the leading coordinator. */
    Optional<ClusterView> status() {
        return cluster.coordinators().stream()
                .flatMap(coordinator -> cluster.view(coordinator).stream())
                .filter(ClusterView::authoritative)
                .findFirst();
    }

    void awaitHealthy() {
        cluster.awaitFullyReplicated();
        cluster.processes().forEach(cluster::awaitReady);
    }

    static Http api(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }

    /** The JSON gateway of etcd's API. */
    static Http etcd(ServerProcess store) {
        return new Http("http://127.0.0.1:" + store.etcdPort() + "/v3", "");
    }

    @Override
    public void close() throws IOException {
        try {
            cluster.close();
        } finally {
            release();
        }
    }

    private void release() throws IOException {
        network.close();
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
        FileTree.delete(controls);
    }
}
