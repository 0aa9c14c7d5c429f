package dev.ashlar.node.job;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * S3-compatible storage on the loopback: S3Proxy with files in a directory. It checks signatures, and refuses parts whose
 * hash does not fit.
 */
final class S3Server implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("Started ServerConnector.*\\{127\\.0\\.0\\.1:(\\d+)}");

    private final Process process;
    private final int port;

    private S3Server(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Starts a server. Each directory in {@code data} is a bucket. */
    static S3Server start(Path directory, Path data) throws IOException {
        Path settings = directory.resolve("s3proxy.properties");
        Files.writeString(settings, """
                s3proxy.endpoint=http://127.0.0.1:0
                s3proxy.authorization=aws-v4
                s3proxy.identity=tester
                s3proxy.credential=secret
                jclouds.provider=filesystem-nio2
                jclouds.identity=unused
                jclouds.credential=unused
                jclouds.filesystem.basedir=%s
                """.formatted(data));
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-Xmx256m",
                        "-jar",
                        "target/tools/s3proxy-jar-with-dependencies.jar",
                        "--properties",
                        settings.toString()))
                .redirectErrorStream(true)
                .start();
        StringBuilder seen = new StringBuilder();
        BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Matcher started = STARTED.matcher(line);
            if (started.find()) {
                // Nobody reads its further lines: they would fill the pipe and stop the server.
                Thread.ofVirtual().start(() -> lines.lines().forEach(unread -> {}));
                return new S3Server(process, Integer.parseInt(started.group(1)));
            }
            seen.append(line).append('\n');
        }
        throw new IOException("S3Proxy has not started:\n" + seen);
    }

    /** The settings of a Job that uses a bucket of this server. */
    Map<String, String> settings(String bucketAndPrefix) {
        return Map.of(
                "ASHLAR_S3_URL",
                "http://127.0.0.1:" + port + "/" + bucketAndPrefix,
                "AWS_ACCESS_KEY_ID",
                "tester",
                "AWS_SECRET_ACCESS_KEY",
                "secret");
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
