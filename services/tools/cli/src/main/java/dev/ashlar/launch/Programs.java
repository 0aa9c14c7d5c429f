package dev.ashlar.launch;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What starts a store or a coordinator: the jars or native executables that a build has left in a checkout, or the
 * native executables of an unpacked release. What is asked for and not there is an error, never the other kind instead.
 *
 * @param home the root of the checkout, or the folder of the release, which has the command line and {@code lib}
 */
public record Programs(Path home) {
    /** RocksDB's library, by the name that its Java part looks for on this machine. */
    static final String ROCKSDB = System.getProperty("os.arch", "").equals("aarch64")
            ? "librocksdbjni-linux-aarch64.so"
            : "librocksdbjni-linux64.so";

    private static final String LIB = "lib";

    /**
     * The programs in the folder that the property {@code ashlar.home} or the variable {@code ASHLAR_HOME} names.
     * Without one: the release that the running program lies in, else the checkout that the working directory is in.
     * Throws {@link NotBuiltException}.
     */
    public static Programs find() {
        String given = System.getProperty("ashlar.home", System.getenv().getOrDefault("ASHLAR_HOME", ""));
        if (!given.isEmpty()) {
            return new Programs(Path.of(given).toAbsolutePath());
        }
        // The system has resolved links: a link to the ashlar of a release finds the release. On a JVM this is `java`.
        Path running = Path.of(ProcessHandle.current().info().command().orElse("ashlar"));
        return find(running.toAbsolutePath(), Path.of("").toAbsolutePath());
    }

    static Programs find(Path running, Path workingDirectory) {
        Programs besideRunning = new Programs(running.getParent());
        if (besideRunning.isRelease()) {
            return besideRunning;
        }
        for (Path path = workingDirectory; path != null; path = path.getParent()) {
            if (Files.isRegularFile(path.resolve("services/store/pom.xml"))) {
                return new Programs(path);
            }
        }
        throw new NotBuiltException("there are no stores and coordinators to run: " + running
                + " has no folder lib with them beside it, and " + workingDirectory
                + " is in no checkout of Ashlar. Run the ashlar of an unpacked release where it lies, or by a symbolic"
                + " link to it: a copy of that file alone starts no cluster.");
    }

    /** Whether these are the native executables of a release, which has no jars. */
    public boolean isRelease() {
        return Files.isRegularFile(home.resolve(LIB).resolve(released(Service.STORE)));
    }

    /** The command line that belongs to these programs, as a user types it. */
    public String commandLine() {
        return isRelease() ? home.resolve("ashlar").toString() : "bin/ashlar";
    }

    /** The java executable that runs this program; empty path when this is a native executable. */
    public static Path java() {
        String home = System.getProperty("java.home", "");
        return home.isEmpty() ? Path.of("") : Path.of(home, "bin", "java");
    }

    /** The runnable jar of a service. Throws {@link NotBuiltException}. */
    public Path jar(Service service) {
        Path jar = target(service).resolve("quarkus-app/quarkus-run.jar");
        if (!Files.isRegularFile(jar)) {
            throw new NotBuiltException(jar + " does not exist yet. Run `make build` first.");
        }
        return jar;
    }

    /** The native executable of a service, with RocksDB's library beside it. Throws {@link NotBuiltException}. */
    public Path executable(Service service) {
        boolean release = isRelease();
        Path folder = release ? home.resolve(LIB) : target(service);
        String name = release ? released(service) : "*-runner";
        try (DirectoryStream<Path> programs = Files.newDirectoryStream(folder, name)) {
            for (Path program : programs) {
                if (Files.isExecutable(program) && Files.isRegularFile(folder.resolve(ROCKSDB))) {
                    return program;
                }
            }
        } catch (IOException noFolder) {
            // Reported below: what does not exist is not built.
        }
        throw new NotBuiltException("there is no native executable " + folder + "/" + name + " with " + ROCKSDB
                + " beside it. " + (release ? "Unpack the release again." : "Run `make native-build` first."));
    }

    /**
     * The command line of a JVM with a service; {@code more} options come last and win. The JVM uses the {@link StartCache} of
     * this build, if there is one.
     */
    public List<String> jvm(Path java, Service service, List<String> more) {
        List<String> command = javaWithOptions(java, service, more);
        command.addAll(new StartCache(service, jar(service)).arguments());
        return List.copyOf(command);
    }

    /** The start of that command line, without the program. The list is mutable. */
    public static List<String> javaWithOptions(Path java, Service service, List<String> more) {
        List<String> command = new ArrayList<>(List.of(java.toString(), JvmFlags.heap(service)));
        command.addAll(JvmFlags.of(service));
        command.addAll(more);
        return command;
    }

    /** The command line of the native executable of a service, with the heap of the JVM. */
    public List<String> nativeCommand(Service service) {
        return nativeCommand(service, List.of());
    }

    /** The same with the heap of the last {@code -Xmx} among JVM options. An executable would refuse most other options. */
    public List<String> nativeCommand(Service service, List<String> options) {
        String heap = options.reversed().stream()
                .filter(option -> option.startsWith("-Xmx"))
                .findFirst()
                .orElse(JvmFlags.heap(service));
        return List.of(executable(service).toString(), heap);
    }

    /** The options in a text, separated by blanks. */
    public static List<String> options(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
    }

    /** The name of a service's executable in a release; {@code bin/dist} gives it. */
    private static String released(Service service) {
        return "ashlar-" + service.word();
    }

    private Path target(Service service) {
        return home.resolve("services/" + service.word() + "/target");
    }
}
