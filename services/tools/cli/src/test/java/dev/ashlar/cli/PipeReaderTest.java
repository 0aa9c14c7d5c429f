package dev.ashlar.cli;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;

@EnabledOnOs(OS.LINUX)
class PipeReaderTest {
    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    @Timeout(120)
    void aWatchEndsWithItsReaderAlsoWhenNothingMoreHappens() throws Exception {
        store.answers(200, "id: c1\nevent: put\ndata: {\"key\":\"a\",\"revision\":1}\n\n")
                .refuses(503, "no_leader", "nothing more happens");
        ProcessBuilder shell = new ProcessBuilder(
                "/bin/sh",
                "-c",
                "\"$JAVA\" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED -cp \"$CLASSES\""
                        + " dev.ashlar.cli.Main watch --timeout 600 -e " + store.url() + " | head -1");
        shell.environment().put("JAVA", ProcessHandle.current().info().command().orElseThrow());
        shell.environment().put("CLASSES", System.getProperty("java.class.path"));

        Process process = shell.start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("put  a  revision 1\n");
        assertThat(process.waitFor()).isZero();
        assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
    }
}
