package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;

/**
 * A real Patroni, {@code PATRONI}, with the programs of PostgreSQL in {@code POSTGRES_BIN}. PostgreSQL does not run as root, so
 * root starts it as the user {@code nobody}.
 */
final class PatroniMember implements AutoCloseable {
    /** Settings beside those of the store. */
    private static final String REST = """
            scope: shop
            name: %1$s
            restapi: {listen: '127.0.0.1:%2$d', connect_address: '127.0.0.1:%2$d'}
            bootstrap:
              dcs: %6$s
              initdb: [no-sync, {auth: trust}]
            postgresql:
              listen: 127.0.0.1:%3$d
              connect_address: 127.0.0.1:%3$d
              data_dir: %4$s/%1$s
              pgpass: %4$s/%1$s.pgpass
              bin_dir: %5$s
              parameters: {unix_socket_directories: %4$s}
              authentication: {superuser: {username: postgres}, replication: {username: replicator}}
            watchdog: {mode: 'off'}
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;
    private final String bin = Guide.program("POSTGRES_BIN");
    private final Ports ports = FreePorts.take();
    private final String name;
    private final LocalProcess process;

    /**
     * @param directory for all members; Python loads a {@code sitecustomize.py} there
     * @param settings the part of the configuration that names the store
     * @param times of Patroni's loop, as a map in YAML
     * @param test names the directory of the log
     */
    PatroniMember(Path directory, String name, String settings, String times, String test) throws IOException {
        this.directory = directory;
        this.name = name;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path configuration = Files.writeString(
                directory.resolve(name + ".yml"),
                settings + REST.formatted(name, ports.http(), ports.peer(), directory, bin, times));
        List<String> command = new ArrayList<>(List.of("env", "-C", directory.toString()));
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        command.addAll(List.of(Guide.program("PATRONI"), configuration.toString()));
        process = new LocalProcess(
                name,
                command,
                Map.of("HOME", directory.toString(), "PYTHONPATH", directory.toString()),
                Path.of("target/acceptance-logs", test, name + ".txt"));
    }

    void start() {
        process.start();
    }

    String log() throws IOException {
        return Files.readString(process.log());
    }

    /** Whether Patroni says that this member has a role. */
    boolean is(String role) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(ports.url() + "/" + role))
                .timeout(Duration.ofSeconds(5))
                .build();
        try {
            return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException notYet) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Number of Patroni's rounds that have ended with the lock of the primary renewed. */
    long renewals() {
        try {
            return Files.readAllLines(process.log()).stream()
                    .filter(line -> line.endsWith("the leader with the lock"))
                    .count();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The rows of a statement, or its error. */
    String sql(String statement) {
        String server = "postgresql://postgres@127.0.0.1:" + ports.peer();
        try {
            Process psql = new ProcessBuilder(bin + "/psql", "-XAt", "-c", statement, server)
                    .redirectErrorStream(true)
                    .start();
            return new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Kills Patroni and PostgreSQL, as the loss of their machine does. PostgreSQL is no child of Patroni. */
    @Override
    public void close() throws IOException {
        process.kill();
        Path pidFile = directory.resolve(name).resolve("postmaster.pid");
        if (Files.exists(pidFile)) {
            ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst()))
                    .ifPresent(postmaster -> {
                        List<ProcessHandle> children = postmaster.descendants().toList();
                        postmaster.destroyForcibly();
                        children.forEach(ProcessHandle::destroyForcibly);
                    });
            Files.delete(pidFile);
        }
    }
}
