package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.ServiceCommand;
import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;

/**
 * The command line as users run it: the jar, or the native executable in tests of native executables. Blocks until the
 * command ends.
 */
public final class AshlarCli {
    /** The exit code of a command, and its standard output and error together. */
    public record Ran(int exit, String output) {}

    private AshlarCli() {}

    /** Runs a command with {@code endpoint} as ASHLAR_ENDPOINT. */
    public static Ran run(String endpoint, Object... arguments) {
        return run(Map.of("ASHLAR_ENDPOINT", endpoint), arguments);
    }

    /** Runs an administrative command, which asks the coordinators. */
    public static Ran run(LocalCluster cluster, Object... arguments) {
        return run(
                Map.of(
                        "ASHLAR_ENDPOINT", urls(cluster.stores()),
                        "ASHLAR_COORDINATOR", urls(cluster.coordinators())),
                arguments);
    }

    private static String urls(List<ServerProcess> processes) {
        return String.join(
                ",", processes.stream().map(process -> process.ports().url()).toList());
    }

    /** Starts a long-running command, such as {@code dev}. Its standard output and error go to a file. */
    public static Process start(Path output, Object... arguments) throws IOException {
        return start(Map.of(), output, arguments);
    }

    /** The same with these environment variables. */
    public static Process start(Map<String, String> environment, Path output, Object... arguments) throws IOException {
        return builder(environment, arguments).redirectOutput(output.toFile()).start();
    }

    private static ProcessBuilder builder(Map<String, String> environment, Object... arguments) {
        Path home = LocalCluster.home();
        String java = System.getProperty("java.home");
        List<String> command = new ArrayList<>(
                Boolean.getBoolean("ashlar.acceptance.native")
                        ? List.of(
                                home.resolve("services/tools/cli/target/ashlar").toString())
                        : List.of(
                                Path.of(java, "bin", "java").toString(),
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-Dashlar.home=" + home,
                                "-jar",
                                home.resolve("services/tools/cli/target/ashlar.jar")
                                        .toString()));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", java);
        setEnvironment(builder, environment);
        return builder;
    }

    /** Runs a command with these environment variables. */
    static Ran run(Map<String, String> environment, Object... arguments) {
        return run(builder(environment, arguments));
    }

    /** Runs a command of the Kubernetes Jobs, as the image of the store does. */
    static Ran runJob(Map<String, String> environment, Object... arguments) {
        ProcessBuilder builder = new ProcessBuilder(storeProgram(arguments)).redirectErrorStream(true);
        setEnvironment(builder, environment);
        return run(builder);
    }

    /** Runs a line of a guide, with {@code ashlar} as a function of the shell. */
    public static Ran runInShell(Map<String, String> environment, String line) {
        ProcessBuilder builder = builder(environment);
        List<String> command = new ArrayList<>(List.of(
                "bash", "-o", "pipefail", "-c", "cli=(\"$@\"); ashlar() { \"${cli[@]}\" \"$@\"; }; " + line, "bash"));
        command.addAll(builder.command());
        return run(builder.command(command));
    }

    /** The command line of the store's program. */
    static List<String> storeProgram(Object... arguments) {
        Programs programs = new Programs(LocalCluster.home());
        List<String> command = new ArrayList<>(
                Boolean.getBoolean("ashlar.acceptance.native")
                        ? programs.nativeCommand(Service.STORE)
                        : ServiceCommand.jvmAsShipped(programs, Service.STORE));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        return command;
    }

    /** The machine's own AWS settings could send a command to an address other than the test's. */
    private static void setEnvironment(ProcessBuilder builder, Map<String, String> environment) {
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().putAll(environment);
    }

    private static Ran run(ProcessBuilder builder) {
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Ran(process.waitFor(), output);
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
