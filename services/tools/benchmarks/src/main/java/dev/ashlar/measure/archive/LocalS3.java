package dev.ashlar.measure.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.ashlar.launch.LocalProcess;
import dev.ashlar.measure.process.Waiting;

/** SeaweedFS on the loopback, with one bucket. {@code WEED} names its program. */
record LocalS3(LocalProcess process, String bucketUrl) implements AutoCloseable {
    /** Starts the server on eight ports from {@code firstPort}. */
    static LocalS3 start(Path directory, int firstPort) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                System.getenv().getOrDefault("WEED", "weed"),
                "server",
                "-dir=" + Files.createDirectories(directory).toAbsolutePath(),
                "-ip=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=100",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.port.iceberg=0"));
        int port = firstPort - 1;
        for (String part : List.of("master", "volume", "filer", "s3")) {
            for (String option : List.of(".port.grpc=", ".port=")) {
                port++;
                command.add("-" + part + option + port);
            }
        }
        LocalS3 s3 = new LocalS3(
                new LocalProcess("seaweedfs", command, credentials(), directory.resolveSibling("seaweedfs.log")),
                "http://127.0.0.1:" + port + "/bench");
        s3.process.start();
        Runtime.getRuntime().addShutdownHook(new Thread(s3::close));
        Waiting.until("the bucket " + s3.bucketUrl, Duration.ofMinutes(2), s3::createBucket);
        return s3;
    }

    /** SeaweedFS takes its administrator from the same variables as the clients. */
    static Map<String, String> credentials() {
        return Map.of(
                "AWS_ACCESS_KEY_ID", "bench", "AWS_SECRET_ACCESS_KEY", "secret", "AWS_EC2_METADATA_DISABLED", "true");
    }

    private boolean createBucket() {
        try {
            return new ProcessBuilder(
                                    "curl",
                                    "-fs",
                                    "-m",
                                    "10",
                                    "--noproxy",
                                    "*",
                                    "--aws-sigv4",
                                    "aws:amz:us-east-1:s3",
                                    "-u",
                                    "bench:secret",
                                    "-X",
                                    "PUT",
                                    bucketUrl)
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    == 0;
        } catch (IOException noCurl) {
            throw new UncheckedIOException("this benchmark needs curl", noCurl);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
