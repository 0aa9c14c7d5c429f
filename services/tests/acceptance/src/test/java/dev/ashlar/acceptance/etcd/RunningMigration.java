package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** An {@code ashlar migrate} whose operator is the test. */
final class RunningMigration implements AutoCloseable {
    /** Enough for a gibibyte on a busy machine. */
    private static final Duration PATIENCE = Duration.ofMinutes(20);

    private final Path output;
    private final Process process;

    RunningMigration(Path directory, ServerProcess store, StockEtcd etcd, String... options) throws IOException {
        output = Files.createTempFile(directory, "migrate", ".txt");
        process = AshlarCli.start(
                Map.of("JAVA_TOOL_OPTIONS", "-Xmx256m"), // As bin/ashlar sets it.
                output,
                Stream.concat(
                                Stream.of(
                                        "migrate", "-e", store.ports().url(), "--from", etcd.url(), "--timeout", "60"),
                                Stream.of(options))
                        .toArray());
    }

    String output() throws IOException {
        return Files.readString(output);
    }

    /** Waits until the command asks to stop the writers. */
    void awaitReady() throws IOException {
        Awaitility.await("the copy").atMost(PATIENCE).until(() -> !process.isAlive() || output().contains("ready:"));
        assertThat(output()).contains("ready:");
    }

    /** The most memory that the process has had so far. */
    long peakMib() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                .sum();
    }

    /** Confirms that the writers have stopped, and returns the exit code. */
    int cutOver() throws IOException, InterruptedException {
        process.getOutputStream().write("cutover\n".getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as(output())
                .isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
