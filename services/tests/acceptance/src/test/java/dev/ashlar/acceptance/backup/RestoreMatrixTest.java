package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.backup.RestoreProxy.Fate;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Unavailable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

/**
 * Restores each kind of file into a waiting cluster, by the Job and by the command line, while a client polls. One
 * request of each kind fails, before and after it takes effect. Every run ends with all the data, or with closed keys and
 * advice that finishes the restore, and the next nightly backup counts. The seed chooses among the requests of a kind,
 * and whether an operator finishes in place of the Job.
 */
@Tag("checkpoints")
class RestoreMatrixTest {
    private static final long SEED = Long.getLong("ashlar.acceptance.seed", 1);
    /** A regular expression for names such as {@code LOGICAL/JOB/PUT /v1/seed}. */
    private static final String CELLS = System.getProperty("ashlar.restore.cells", ".*");

    private static final String MARK = "/v1/kv/ashlar/restored";

    private enum Kind {
        LOGICAL,
        CHECKPOINT,
        /** A checkpoint with three shards, for a cluster with one. */
        CONVERTED
    }

    private enum Client {
        COMMAND_LINE,
        JOB
    }

    @TempDir
    private static Path directory;

    private static List<String> saved;
    private static long savedToken;

    private final Random random = new Random(SEED);

    @TempDir
    private Path scratch;

    @BeforeAll
    static void backUp() {
        try (CheckpointCluster source = CheckpointCluster.formed("matrix-source", new ClusterSize(1, 1, 1))) {
            var unused = new AwkwardData(source.apis());
            savedToken = EarlyClient.save(source.apis());
            source.ashlar("backup", file(Kind.LOGICAL)).ends(0);
            source.ashlar("backup", "--checkpoint", file(Kind.CHECKPOINT)).ends(0);
            saved = AwkwardData.visible(source.apis());
        }
        try (CheckpointCluster source = CheckpointCluster.formed("matrix-shards", new ClusterSize(1, 1, 3))) {
            savedToken = Math.max(savedToken, EarlyClient.save(source.apis()));
            source.ashlar("backup", "--checkpoint", file(Kind.CONVERTED)).ends(0);
        }
    }

    static Stream<Arguments> restores() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Client.values()).map(client -> Arguments.of(kind, client)));
    }

    @ParameterizedTest(name = "{0} by the {1}")
    @MethodSource("restores")
    @Execution(ExecutionMode.CONCURRENT)
    void everyRequestFails(Kind kind, Client client) throws IOException {
        String name = "matrix-" + kind + "-" + client;
        try (CheckpointCluster target = CheckpointCluster.waiting(name, new ClusterSize(1, 1, 1));
                RestoreProxy proxy = new RestoreProxy(target.store().ports().url())) {
            try (EarlyClient early = new EarlyClient(target.apis(), savedToken)) {
                restore(kind, client, proxy.url()).ends(0);
                early.checkServed();
            }
            checkRestored(target, kind, client);
            List<String> requests = proxy.kinds();
            assertThat(requests).contains("PUT /v1/seed");

            for (String request : new LinkedHashSet<>(requests)) {
                boolean isRead = request.matches("GET .*|POST check|POST count");
                for (Fate fate : isRead ? List.of(Fate.FAILS_BEFORE) : List.of(Fate.FAILS_BEFORE, Fate.FAILS_AFTER)) {
                    // The number of polls differs from run to run.
                    int number = request.startsWith("GET")
                            ? 1
                            : 1 + random.nextInt(Collections.frequency(requests, request));
                    if ((kind + "/" + client + "/" + request).matches(CELLS)) {
                        target.replaceDisks();
                        proxy.at(request, number, () -> fate);

                        assertThatCode(() -> interruptAndFinish(target, kind, client, proxy))
                                .as("seed %d: request %d of '%s' %s", SEED, number, request, fate)
                                .doesNotThrowAnyException();
                    }
                }
            }
        }
    }

    private void interruptAndFinish(CheckpointCluster target, Kind kind, Client client, RestoreProxy proxy)
            throws IOException {
        try (EarlyClient early = new EarlyClient(target.apis(), savedToken)) {
            Ran interrupted = restore(kind, client, proxy.url());
            assertThat(proxy.isBroken()).isTrue();
            assertThat(interrupted.exit()).as(interrupted.output()).isNotZero();

            if (client == Client.COMMAND_LINE) {
                follow(target, kind, interrupted).ends(0);
            } else {
                assertThat(interrupted.exit()).as(interrupted.output()).isEqualTo(1);
                finishJob(target, kind);
            }

            early.checkServed();
        }
        checkRestored(target, kind, client);
    }

    /** Runs the command that a message recommends, or else repeats the restore. A refusal has advice again. */
    private Ran follow(CheckpointCluster target, Kind kind, Ran failed) {
        Ran next = advised(target, kind, failed.output());
        return next.exit() == 3 ? advised(target, kind, next.output()) : next;
    }

    private Ran advised(CheckpointCluster target, Kind kind, String message) {
        String command = ProxiedCluster.advice(message).stream()
                .filter(advice -> advice.startsWith("restore "))
                .findFirst()
                .orElse("restore FILE");
        return AshlarCli.runInProcess(environment(target.store().ports().url()), (Object[])
                command.replace("FILE", file(kind).toString()).split(" ", -1));
    }

    /** The Job's next attempt follows in any case, and must agree with an operator who was faster. */
    private void finishJob(CheckpointCluster target, Kind kind) {
        Ran status = target.ashlar("status", "--check");
        if (random.nextBoolean() && status.output().contains("the cluster's keys are closed")) {
            advised(target, kind, status.ends(1)).ends(0);
            checkMark(target, kind);
        }
        restore(kind, Client.JOB, target.store().ports().url()).ends(0);
    }

    private Ran restore(Kind kind, Client client, String store) {
        return client == Client.JOB
                ? AshlarCli.runJob(environment(store), "restore", file(kind))
                : AshlarCli.runInProcess(environment(store), "restore", file(kind));
    }

    private Map<String, String> environment(String store) {
        return Map.of("ASHLAR_ENDPOINT", store, "ASHLAR_STORE_URL", store, "ASHLAR_SORT_DIR", scratch.toString());
    }

    private void checkRestored(CheckpointCluster target, Kind kind, Client client) throws IOException {
        if (kind == Kind.CONVERTED) {
            List<String> keys = new ArrayList<>();
            target.apis()
                    .list("/v1/kv")
                    .forEach(item -> keys.add(item.path("key").asText()));
            assertThat(keys).filteredOn(key -> key.startsWith("config/")).containsExactly("config/etcd", "config/mode");
        } else {
            Unavailable.retry("the data", () -> assertThat(AwkwardData.visible(target.apis()))
                    .containsExactlyElementsOf(saved));
        }
        if (client == Client.JOB) {
            checkMark(target, kind);
        }
        Path nightly = Files.createTempDirectory(scratch, "nightly");
        AshlarCli.runJob(target.environment(), "backup", nightly).ends(0);
        assertThat(nightly.toFile().list()).hasSize(1);
    }

    private static void checkMark(CheckpointCluster target, Kind kind) {
        assertThat(target.apis().http().send("GET", MARK, "").body())
                .startsWith("done " + file(kind).getFileName());
    }

    private static Path file(Kind kind) {
        return directory.resolve(kind + ".backup");
    }
}
