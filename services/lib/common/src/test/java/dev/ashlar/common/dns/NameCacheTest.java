package dev.ashlar.common.dns;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class NameCacheTest {
    @Test
    void aPodWithANewAddressIsFoundWithinSeconds() {
        NameCache.shorten();
        assertThat(Security.getProperty("networkaddress.cache.ttl")).isEqualTo("1");
        assertThat(Security.getProperty("networkaddress.cache.negative.ttl")).isEqualTo("1");
    }

    @Test
    void aNativeImageReadsTheSettingWhenItRuns() throws IOException {
        try (InputStream properties = NameCache.class.getResourceAsStream(
                "/META-INF/native-image/dev.ashlar/ashlar-common/native-image.properties")) {
            assertThat(properties).isNotNull();
            assertThat(new String(properties.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("--initialize-at-run-time=sun.net.InetAddressCachePolicy");
        }
    }

    /** The JDK reads its settings once, so this needs a new process. */
    @Test
    void aJobKeepsTheLastAddressOfANameThatNoLongerResolves(@TempDir Path directory) throws Exception {
        // Unlike DNS and the C library, the JDK's own hosts file is case-sensitive.
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.7 store.test Store.test\n");

        Process job = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Job.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(job.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("resolved before: true", "kept 127.0.0.7", "resolves now: false");
    }

    static final class Job {
        private Job() {}

        public static void main(String[] args) throws Exception {
            NameCache.shorten();
            NameCache.keepLastAddresses();
            var unused = InetAddress.getAllByName("store.test");
            System.out.println("resolved before: " + NameCache.resolves("store.test"));
            Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), "");
            // The JDK's cache has no clock that a test could advance.
            Thread.sleep(NameCache.FOUND_SECONDS * 1_000L + 100);
            System.out.println("kept " + InetAddress.getAllByName("store.test")[0].getHostAddress());
            System.out.println("resolves now: " + NameCache.resolves("store.test"));
        }
    }
}
