package dev.ashlar.acceptance.release;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.launch.Programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** What users of an earlier release run: its command line, and a program that was compiled against its client. */
final class OldPrograms {
    /** Exit code, command line, and a text of the output. The lines run in this order. */
    private static final String COMMAND_LINES = """
            0 | put cli/a one --ttl 1h                       |
            0 | get cli/a                                    | one
            3 | put cli/a two --if-absent                    |
            0 | put cli/b two -o json                        | "revision"
            0 | ls cli/ --keys-only                          | cli/b
            0 | history cli/a                                | one
            0 | lock cli/lock -- echo held                   | held
            0 | export cli/                                  | "cli/b"
            0 | del cli/a                                    |
            1 | get cli/a                                    |
            0 | del cli/ --prefix                            | 1 key
            0 | keyspace ls                                  | team
            0 | backup old.backup                            |
            0 | backup --verify old.backup                   |
            0 | status                                       | VERSION
            0 | events                                       | store-
            0 | finalize --check                             | data format
            """;

    private static final String PROGRAM = "ClientProgram";
    private static final String PROGRAM_PRINTS = """
            created true, read one
            conflict at the first revision true
            transaction true 2, then false
            keys [a, b, c]
            lock held by me, second holder false, fenced write true
            changes [a, b, c, a]
            deleted true, again false, range 2
            """;

    private final Release release;
    private final LocalCluster cluster;
    private final String token;
    private final Path directory;

    /** Compiles the program into {@code directory}, which is also the working directory of all commands. */
    OldPrograms(Release release, LocalCluster cluster, String token, Path directory) throws IOException {
        this.release = release;
        this.cluster = cluster;
        this.token = token;
        this.directory = directory;
        Path source = directory.resolve(PROGRAM + ".java");
        try (InputStream text = OldPrograms.class.getResourceAsStream(PROGRAM + ".java")) {
            Files.copy(text, source);
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        String[] arguments = {"-proc:none", "-cp", release.commandLine().toString(), source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, said, said, arguments))
                .as(said.toString(UTF_8))
                .isZero();
    }

    void createKeyspace(String name) throws IOException, InterruptedException {
        ashlar(0, "keyspace create " + name);
    }

    void checkCommandLine() throws IOException, InterruptedException {
        for (String row : COMMAND_LINES.lines().toList()) {
            String[] cells = row.split("\\|", -1);
            assertThat(ashlar(Integer.parseInt(cells[0].strip()), cells[1].strip()))
                    .as(row)
                    .contains(cells[2].strip());
        }
    }

    void checkProgramOnOldClient() throws IOException, InterruptedException {
        checkProgram(release.commandLine(), "{old}");
    }

    void checkProgramOnNewClient() throws IOException, InterruptedException {
        checkProgram(LocalCluster.home().resolve("services/tools/cli/target/ashlar.jar"), "{new}");
    }

    /** @param commandLine a jar whose manifest names the client */
    private void checkProgram(Path commandLine, String prefix) throws IOException, InterruptedException {
        assertThat(java(0, List.of("-cp", directory + File.pathSeparator + commandLine, PROGRAM, prefix)))
                .isEqualTo(PROGRAM_PRINTS);
    }

    private String ashlar(int exit, String line) throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("-jar", release.commandLine().toString(), "--timeout", "60s"));
        arguments.addAll(List.of(line.split(" ", -1)));
        return java(exit, arguments);
    }

    private String java(int exit, List<String> arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(Programs.java().toString(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(arguments);
        Path errors = directory.resolve("errors");
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectError(errors.toFile());
        builder.environment().put("ASHLAR_ENDPOINT", urls(cluster.stores()));
        builder.environment().put("ASHLAR_COORDINATOR", urls(cluster.coordinators()));
        builder.environment().put("ASHLAR_TOKEN", token);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor())
                .as("exit code of %s: %s%s", arguments, output, Files.readString(errors))
                .isEqualTo(exit);
        return output;
    }

    private static String urls(List<ServerProcess> processes) {
        return processes.stream().map(process -> process.ports().url()).collect(Collectors.joining(","));
    }
}
