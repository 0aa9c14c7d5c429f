package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Kills a process at each step of a seeding. The seed chooses whether the command line or the Job meets it.
 * {@link RestoreMatrixTest} interrupts each kind of request.
 */
@Tag("checkpoints")
class InterruptedSeedingTest {
    private static final long SEED = Long.getLong("ashlar.acceptance.seed", 1);
    /** A regular expression for names such as {@code PLACED/STORE}. */
    private static final String KILLS = System.getProperty("ashlar.seeding.kills", ".*");

    private enum Client {
        COMMAND_LINE,
        JOB
    }

    private enum Victim {
        CLIENT,
        STORE,
        COORDINATOR
    }

    /** The steps of a seeding. A process is killed when the cluster has reached the step, or has just passed it. */
    private enum Step {
        UPLOADING(target -> CheckpointCluster.seedState(target.store()).equals("receiving")),
        STAGED(target -> CheckpointCluster.seedState(target.store()).matches("staged|formed")),
        PLACED(target -> target.voters() >= 1),
        LEARNERS(target -> target.replicas().size() >= 2),
        TWO_VOTERS(target -> target.voters() >= 2),
        ALL_VOTERS(target -> target.voters() == 3);

        @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
        private final Predicate<CheckpointCluster> isReached;

        Step(Predicate<CheckpointCluster> isReached) {
            this.isReached = isReached;
        }
    }

    @TempDir
    private static Path directory;

    private static List<String> saved;
    private static long sourceToken;

    @BeforeAll
    static void backUp() {
        try (CheckpointCluster source = CheckpointCluster.formed("seeding-source", new ClusterSize(1, 1, 1))) {
            var unused = new AwkwardData(source.apis());
            saved = AwkwardData.visible(source.apis());
            source.ashlar("backup", "--checkpoint", file()).ends(0);
            sourceToken = source.apis().lock("later");
        }
    }

    static Stream<Arguments> kills() {
        List<Arguments> kills = new ArrayList<>();
        int shift = new Random(SEED).nextInt(2);
        for (Step step : Step.values()) {
            for (Victim victim : Victim.values()) {
                if ((step + "/" + victim).matches(KILLS)) {
                    kills.add(Arguments.of(
                            step, victim, Client.values()[(shift + step.ordinal() + victim.ordinal()) % 2]));
                }
            }
        }
        return kills.stream();
    }

    @ParameterizedTest(name = "{0}/{1} with the {2}")
    @MethodSource("kills")
    void aProcessIsKilled(Step step, Victim victim, Client client) throws IOException {
        ClusterSize size = victim == Victim.COORDINATOR ? ClusterSize.STANDARD : ClusterSize.ONE_COORDINATOR;
        try (CheckpointCluster target = CheckpointCluster.waiting("seeding-" + step + "-" + victim, size)) {
            Ran first;
            if (step == Step.UPLOADING) {
                try (Socket _ = uploadHalf(target.store())) {
                    await(target, step);
                    restart(target, victim);
                }
                target.awaitWaiting();
                first = restore(client, target.store().ports().url());
                first.ends(0);
            } else {
                first = restoreAndKill(target, step, victim, client);
            }

            if (first.exit() != 0) {
                resume(client, target).ends(0);
            }

            target.cluster().await("all voters", () -> target.voters() == 3);
            checkRestored(target, client);
        }
    }

    private static Ran restoreAndKill(CheckpointCluster target, Step step, Victim victim, Client client)
            throws IOException {
        String store = target.store().ports().url();
        if (victim != Victim.CLIENT) {
            CompletableFuture<Ran> running = AshlarCli.inBackground(() -> restore(client, store));
            await(target, step);
            restart(target, victim);
            return running.join();
        }
        try (RestoreProxy proxy = new RestoreProxy(store)) {
            CompletableFuture<Ran> running = AshlarCli.inBackground(() -> restore(client, proxy.url()));
            await(target, step);
            proxy.cut();
            return running.join();
        }
    }

    /** Polls more often than the cluster does, since a step may last only a moment. */
    private static void await(CheckpointCluster target, Step step) {
        Awaitility.await(step.name())
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> step.isReached.test(target));
    }

    private static void restart(CheckpointCluster target, Victim victim) {
        List<ServerProcess> victims =
                switch (victim) {
                    case CLIENT -> List.of();
                    case STORE -> List.of(target.store());
                    case COORDINATOR -> {
                        target.cluster().await("a leading coordinator", () -> target.view()
                                .isPresent());
                        String leader = target.view().map(ClusterView::source).orElseThrow();
                        yield List.of(target.cluster().coordinators().stream()
                                .filter(coordinator -> leader.startsWith(coordinator.name()))
                                .findFirst()
                                .orElseThrow());
                    }
                };
        victims.forEach(ServerProcess::kill);
        victims.forEach(ServerProcess::start);
        victims.forEach(target.cluster()::awaitReady);
    }

    @Test
    void aBadFileIsRefusedAndTheClusterKeepsWaiting() throws IOException {
        byte[] whole = Files.readAllBytes(file());
        Map<String, byte[]> files = Map.of(
                "damaged-header", changed(whole, 20),
                "damaged-table", changed(whole, whole.length / 2),
                "damaged-end", changed(whole, whole.length - 6),
                "newer", changed(whole, "ASHLARBK".length()),
                "halved", Arrays.copyOf(whole, whole.length / 2),
                "without-last-byte", Arrays.copyOf(whole, whole.length - 1),
                "too-long", Arrays.copyOf(whole, whole.length + 1),
                "empty", new byte[0]);
        try (CheckpointCluster target = CheckpointCluster.waiting("seeding-bad-files", new ClusterSize(1, 1, 1))) {
            for (Map.Entry<String, byte[]> bad : files.entrySet()) {
                Path file = Files.write(directory.resolve(bad.getKey()), bad.getValue());

                target.ashlar("backup", "--verify", file).ends(3);
                target.ashlar("restore", file).ends(3);
                assertThat(statusOfUpload(target.store(), bad.getValue()))
                        .as(bad.getKey())
                        .isEqualTo(400);

                target.awaitWaiting();
                assertThat(target.replicas()).as(bad.getKey()).isEmpty();
                assertThat(bytesIn(target.store().dataDir().resolve("seed")))
                        .as(bad.getKey())
                        .isZero();
            }

            target.ashlar("restore", file()).ends(0);

            checkRestored(target, Client.COMMAND_LINE);
            assertThat(statusOfUpload(target.store(), new byte[0])).isEqualTo(409);
        }
    }

    private static byte[] changed(byte[] file, int offset) {
        byte[] changed = file.clone();
        changed[offset] ^= 1;
        return changed;
    }

    private static long bytesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** Repeats the request while the coordinators still report the previous upload. */
    private static int statusOfUpload(ServerProcess store, byte[] body) {
        return Awaitility.await()
                .atMost(LocalCluster.WAIT_MAX)
                .until(
                        () -> {
                            try (Socket socket = upload(store, body, body.length)) {
                                String line =
                                        new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
                                return Integer.parseInt(line.substring("HTTP/1.1 ".length()));
                            }
                        },
                        status -> status != 503);
    }

    private static Socket uploadHalf(ServerProcess store) throws IOException {
        byte[] whole = Files.readAllBytes(file());
        return upload(store, Arrays.copyOf(whole, whole.length / 2), whole.length);
    }

    private static Socket upload(ServerProcess store, byte[] sent, int announced) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), store.ports().http());
        socket.setSoTimeout((int) LocalCluster.WAIT_MAX.toMillis());
        String head = "PUT /v1/seed HTTP/1.1\r\nHost: store\r\nContent-Length: " + announced + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(sent);
        return socket;
    }

    private static Ran restore(Client client, String store, String... more) {
        return client == Client.JOB
                ? AshlarCli.runJob(Map.of("ASHLAR_STORE_URL", store), "restore", file())
                : AshlarCli.runInProcess(
                        Map.of("ASHLAR_ENDPOINT", store),
                        Stream.concat(Stream.of("restore", file()), Stream.of(more))
                                .toArray());
    }

    private static Ran resume(Client client, CheckpointCluster target) {
        return restore(client, target.store().ports().url(), "--resume");
    }

    private static void checkRestored(CheckpointCluster target, Client client) {
        for (ServerProcess store : target.cluster().stores()) {
            Unavailable.retry(store.name(), () -> assertThat(AwkwardData.visible(new BothApis(store)))
                    .containsExactlyElementsOf(saved));
        }
        assertThat(target.apis().lock("later")).isGreaterThan(sourceToken);
        if (client == Client.JOB) {
            assertThat(target.apis()
                            .http()
                            .send("GET", "/v1/kv/ashlar/restored", "")
                            .body())
                    .startsWith("done " + file().getFileName());
        }
    }

    private static Path file() {
        return directory.resolve("checkpoint.backup");
    }
}
