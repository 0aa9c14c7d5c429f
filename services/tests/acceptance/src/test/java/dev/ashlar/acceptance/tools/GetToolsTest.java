package dev.ashlar.acceptance.tools;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code bin/get-tools} on a machine without system packages: it installs only archives with the right checksum. */
class GetToolsTest {
    private static final List<String> PROGRAMS = List.of(
            "sh",
            "cat",
            "curl",
            "cut",
            "dirname",
            "gzip",
            "id",
            "mkdir",
            "mktemp",
            "mv",
            "rm",
            "sha256sum",
            "sha512sum",
            "tar",
            "uname");

    @TempDir
    Path checkout;

    private HttpServer mirror;
    private byte[] archive;

    private record Ended(int code, String said) {}

    @BeforeEach
    void prepare() throws Exception {
        Path repository = Path.of("").toAbsolutePath().resolve("../../..").normalize();
        Files.createDirectory(checkout.resolve("bin"));
        Files.copy(repository.resolve("bin/get-tools"), checkout.resolve("bin/get-tools"));
        Path programs = Files.createDirectory(checkout.resolve("programs"));
        for (String program : PROGRAMS) {
            Path found = Files.exists(Path.of("/usr/bin", program)) ? Path.of("/usr/bin") : Path.of("/bin");
            Files.createSymbolicLink(programs.resolve(program), found.resolve(program));
        }
        Path root = Files.createDirectories(checkout.resolve("packed/jdk-25/bin"));
        Files.writeString(root.resolve("javac"), "a compiler");
        Path packed = checkout.resolve("archive.tar.gz");
        assertThat(new ProcessBuilder(
                                "tar",
                                "-czf",
                                packed.toString(),
                                "-C",
                                checkout.resolve("packed").toString(),
                                "jdk-25")
                        .start()
                        .waitFor())
                .isZero();
        archive = Files.readAllBytes(packed);
        mirror = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mirror.createContext("/archive", exchange -> {
            exchange.sendResponseHeaders(200, archive.length);
            exchange.getResponseBody().write(archive);
            exchange.close();
        });
        mirror.start();
    }

    @AfterEach
    void stop() {
        mirror.stop(0);
    }

    @Test
    void installsAnArchiveWithTheRightChecksum() throws Exception {
        Ended jdk = run("jdk", Map.of("JDK_URL", url("/archive"), "JDK_SHA256", checksum("SHA-256")));
        Ended maven = run("maven", Map.of("MAVEN_URL", url("/archive"), "MAVEN_SHA512", checksum("SHA-512")));

        assertThat(jdk.code).as(jdk.said).isZero();
        assertThat(maven.code).as(maven.said).isZero();
        assertThat(checkout.resolve(".tools/jdk/bin/javac")).hasContent("a compiler");
        assertThat(checkout.resolve(".tools/maven/bin/javac")).exists();
    }

    @Test
    void refusesAnArchiveWithAnotherChecksum() throws Exception {
        Ended ended = run("jdk", Map.of("JDK_URL", url("/archive")));

        assertThat(ended.code).isNotZero();
        assertThat(ended.said).contains("another checksum", "Nothing was installed");
        assertThat(checkout.resolve(".tools")).isEmptyDirectory();
    }

    @Test
    void saysSoWhenTheDownloadFails() throws Exception {
        Ended ended = run("maven", Map.of("MAVEN_URL", url("/missing")));

        assertThat(ended.code).isNotZero();
        assertThat(ended.said).contains(url("/missing"), "The download failed. Nothing was installed");
        assertThat(checkout.resolve(".tools")).isEmptyDirectory();
    }

    private String url(String path) {
        return "http://127.0.0.1:" + mirror.getAddress().getPort() + path;
    }

    private String checksum(String algorithm) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(archive));
    }

    private Ended run(String tool, Map<String, String> environment) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", checkout.resolve("bin/get-tools").toString(), tool)
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", checkout.resolve("programs").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), said);
    }
}
