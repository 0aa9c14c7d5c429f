package dev.ashlar.acceptance.backup;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class InterruptedRecoveryTest {
    @Test
    void sigtermToTheCommandLineEndsTheStoresProgram(@TempDir Path directory) throws Exception {
        try (ServerSocket silentS3 = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            silentS3.setSoTimeout(120_000);
            Process command = AshlarCli.start(
                    Map.of("AWS_ACCESS_KEY_ID", "tester", "AWS_SECRET_ACCESS_KEY", "secret", "no_proxy", "127.0.0.1"),
                    directory.resolve("output"),
                    "recover",
                    "--from",
                    "http://127.0.0.1:" + silentS3.getLocalPort() + "/bucket/",
                    "--at",
                    "latest",
                    directory.resolve("file"));
            List<ProcessHandle> children = new ArrayList<>();
            try (var _ = silentS3.accept()) {
                command.descendants().forEach(children::add);

                command.toHandle().destroy();
                command.waitFor();

                assertThat(children).isNotEmpty().noneMatch(ProcessHandle::isAlive);
            } finally {
                command.destroy();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }
}
