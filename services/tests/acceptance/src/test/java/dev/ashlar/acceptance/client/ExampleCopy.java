package dev.ashlar.acceptance.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** A copy of docs/examples/quarkus below {@code target}, with the logs of its builds and processes. */
record ExampleCopy(Path folder) {
    static final Path EXAMPLE = Programs.ROOT.resolve("docs/examples/quarkus");

    /** Enough for a native build on a busy machine. */
    private static final int BUILD_S_MAX = 1_800;

    /** @param beans further classes of the application, from src/test/resources/quarkus */
    static ExampleCopy create(String name, String... beans) throws Exception {
        ExampleCopy copy = new ExampleCopy(Path.of("target", name).toAbsolutePath());
        FileTree.delete(copy.folder);
        Files.createDirectories(copy.folder);
        Programs.copy(EXAMPLE.resolve("pom.xml"), copy.folder);
        Programs.copy(EXAMPLE.resolve("src"), copy.folder);
        for (String bean : beans) {
            Files.copy(Path.of("src/test/resources/quarkus", bean + ".java"), copy.source(bean));
        }
        return copy;
    }

    Path source(String bean) {
        return folder.resolve("src/main/java/shop/" + bean + ".java");
    }

    /** Runs Maven, which must succeed. */
    void build(Map<String, String> environment, String... arguments) {
        LocalProcess maven = startMaven("build", "mvn", environment, arguments);
        assertThat(maven.awaitExit(BUILD_S_MAX)).as(maven::logTail).isZero();
    }

    LocalProcess startMaven(String name, String mvn, Map<String, String> environment, String... arguments) {
        List<String> command = new ArrayList<>(List.of(mvn, "-B", "-ntp", "-f", folder.toString()));
        command.add("-Dquarkus.analytics.disabled");
        command.addAll(List.of(arguments));
        Map<String, String> withJdk = new HashMap<>(environment);
        withJdk.put("JAVA_HOME", System.getProperty("java.home"));
        return start(name, command, withJdk);
    }

    LocalProcess start(String name, List<String> command, Map<String, String> environment) {
        LocalProcess process = new LocalProcess(name, command, environment, folder.resolve(name + ".log"));
        process.start();
        return process;
    }

    /** Returns whether a process has printed a text. The process must be running. */
    static boolean hasPrinted(LocalProcess process, String text) {
        assertThat(process.isAlive()).as(process::logTail).isTrue();
        try {
            return Files.readString(process.log()).contains(text);
        } catch (IOException halfWritten) {
            return false;
        }
    }
}
