package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Assumptions;

import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** SeaweedFS on the loopback, as an S3 server that checks signatures. {@code WEED} names its program. */
record SeaweedFs(Process process, String url) implements AutoCloseable {
    static final String KEY_ID = "tester";
    static final String SECRET = "secret";

    /** Starts a server with the bucket {@code backups}, which has Object Lock. */
    static SeaweedFs start(Path directory) throws IOException {
        Files.writeString(directory.resolve("s3.json"), """
                {"identities": [{"name": "tester", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(KEY_ID, SECRET));
        List<String> command = new ArrayList<>(List.of(
                System.getenv().getOrDefault("WEED", "weed"),
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=100",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.config=s3.json",
                "-s3.port.iceberg=0"));
        int s3Port = 0;
        List<ServerSocket> held = new ArrayList<>();
        for (String part : List.of("master", "volume", "filer", "s3")) {
            for (String option : List.of(".port.grpc=", ".port=")) {
                held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
                s3Port = held.getLast().getLocalPort();
                command.add("-" + part + option + s3Port);
            }
        }
        for (ServerSocket socket : held) {
            socket.close();
        }
        Path log = directory.resolve("seaweedfs.log");
        SeaweedFs server = new SeaweedFs(launch(command, log), "http://127.0.0.1:" + s3Port);
        try {
            await().atMost(LocalCluster.WAIT_MAX)
                    .failFast("SeaweedFS has ended: " + log, () -> !server.process.isAlive())
                    .until(() -> server.send("PUT", "/backups", "x-amz-bucket-object-lock-enabled: true")
                            .endsWith("200"));
        } catch (RuntimeException notUp) {
            server.close();
            throw notUp;
        }
        return server;
    }

    private static Process launch(List<String> command, Path log) {
        try {
            return new ProcessBuilder(command)
                    .directory(log.getParent().toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException missing) {
            System.err.println("SKIPPED the tests with S3: no weed (set WEED, or install seaweedfs from conda-forge)");
            return Assumptions.abort("no SeaweedFS");
        }
    }

    /** A signed request by curl, which is independent of the client under test. Returns body and status. */
    String send(String method, String path, String header) throws IOException {
        return send(path, new byte[0], "-X", method, "-H", header);
    }

    void put(String path, byte[] body) throws IOException {
        assertThat(send(
                        path,
                        body,
                        "-X",
                        "PUT",
                        "-H",
                        "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                        "-H",
                        "Content-Type: application/octet-stream",
                        "--data-binary",
                        "@-"))
                .endsWith("200");
    }

    /** The first thousand keys of the bucket. */
    List<String> keys() throws IOException {
        return Pattern.compile("<Key>([^<]*)</Key>")
                .matcher(send("GET", "/backups?list-type=2", "Accept: */*"))
                .results()
                .map(key -> key.group(1))
                .toList();
    }

    /** The settings of a client, without those of the machine that runs the test. */
    Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL_S3",
                url,
                "AWS_ACCESS_KEY_ID",
                KEY_ID,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_SESSION_TOKEN",
                "",
                "AWS_CONFIG_FILE",
                "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE",
                "/dev/null",
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** Sends a signal, such as STOP. */
    void signal(String name) {
        try {
            assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                            .start()
                            .onExit()
                            .join()
                            .exitValue())
                    .isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String send(String path, byte[] body, String... options) throws IOException {
        List<String> curl = new ArrayList<>(List.of("curl", "-sS", "-m", "60", "-w", "%{http_code}", "--noproxy", "*"));
        curl.addAll(List.of("--aws-sigv4", "aws:amz:us-east-1:s3", "-u", KEY_ID + ":" + SECRET));
        curl.addAll(List.of(options));
        curl.add(url + path);
        Process sent = new ProcessBuilder(curl).redirectErrorStream(true).start();
        try (OutputStream in = sent.getOutputStream()) {
            in.write(body);
        }
        return new String(sent.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
