package dev.ashlar.launch;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Locates the programs of stores and coordinators: the jars or native executables built in a checkout, or the native
 * executables of an unpacked release. A missing jar never falls back to an executable, or vice versa.
 *
 * @param home the root of the checkout, or the release's folder with the {@code ashlar} command and {@code lib}
 */
public record Programs(Path home) {
    /** File name of RocksDB's JNI library on this architecture. */
    static final String ROCKSDB = System.getProperty("os.arch", "").equals("aarch64")
            ? "librocksdbjni-linux-aarch64.so"
            : "librocksdbjni-linux64.so";

    private static final String LIB = "lib";

    /**
     * Locates the programs in the folder named by the property {@code ashlar.home} or the variable {@code ASHLAR_HOME}.
     * Otherwise uses the release that contains the running executable, or else the checkout that contains the
     * working directory. Throws {@link NotBuiltException} if there is none.
     */
    public static Programs find() {
        String given = System.getProperty("ashlar.home", System.getenv().getOrDefault("ASHLAR_HOME", ""));
        if (!given.isEmpty()) {
            return new Programs(Path.of(given).toAbsolutePath());
        }
        // The OS reports the running executable's path with symbolic links resolved, so the release directory is found
        // even if `ashlar` was started through a link. On a JVM, the path is that of `java`.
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

    /**
     * Whether the server programs come from an unpacked release, which has only native executables, rather than from a
     * source checkout.
     */
    public boolean isRelease() {
        return Files.isRegularFile(home.resolve(LIB).resolve(released(Service.STORE)));
    }

    /** The path by which a user runs the {@code ashlar} command of this checkout or release. */
    public String commandLine() {
        return isRelease() ? home.resolve("ashlar").toString() : "bin/ashlar";
    }

    /** The java executable that runs this program; empty path when this is a native executable. */
    public static Path java() {
        String home = System.getProperty("java.home", "");
        return home.isEmpty() ? Path.of("") : Path.of(home, "bin", "java");
    }

    /** Returns the path of a service's runnable jar. Throws {@link NotBuiltException} if the jar is missing. */
    public Path jar(Service service) {
        Path jar = target(service).resolve("quarkus-app/quarkus-run.jar");
        if (!Files.isRegularFile(jar)) {
            throw new NotBuiltException(jar + " does not exist yet. Run `make build` first.");
        }
        return jar;
    }

    /**
     * Returns the path of a service's native executable. Throws {@link NotBuiltException} if the executable is missing,
     * or if RocksDB's JNI library is not in the same directory.
     */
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
            // Fall through to the "no native executable" error below, which also covers a missing directory.
        }
        throw new NotBuiltException("there is no native executable " + folder + "/" + name + " with " + ROCKSDB
                + " beside it. " + (release ? "Unpack the release again." : "Run `make native-build` first."));
    }

    /**
     * Returns the command line that runs a service on a JVM. The options in {@code more} override the defaults. The JVM
     * uses the ahead-of-time cache ({@link StartCache}) if that is up to date.
     */
    public List<String> jvm(Path java, Service service, List<String> more) {
        List<String> command = javaWithOptions(java, service, more);
        command.addAll(new StartCache(service, jar(service)).arguments());
        return List.copyOf(command);
    }

    /** Returns {@code java} and the JVM options of a service, without its jar, as a mutable list. */
    public static List<String> javaWithOptions(Path java, Service service, List<String> more) {
        List<String> command = new ArrayList<>(List.of(java.toString(), JvmFlags.heap(service)));
        command.addAll(JvmFlags.of(service));
        command.addAll(more);
        return command;
    }

    /** Returns the command line of a service's native executable, with the same heap limit as on a JVM. */
    public List<String> nativeCommand(Service service) {
        return nativeCommand(service, List.of());
    }

    /**
     * Returns the command line of a service's native executable. Of the JVM options in {@code options}, only the heap
     * limit (the last {@code -Xmx}) is passed on, since a native executable rejects most others.
     */
    public List<String> nativeCommand(Service service, List<String> options) {
        String heap = options.reversed().stream()
                .filter(option -> option.startsWith("-Xmx"))
                .findFirst()
                .orElse(JvmFlags.heap(service));
        return List.of(executable(service).toString(), heap);
    }

    /** Splits a string of options at whitespace. */
    public static List<String> options(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
    }

    /** The name of a service's executable in a release, as {@code bin/dist} packages it. */
    private static String released(Service service) {
        return "ashlar-" + service.word();
    }

    private Path target(Service service) {
        return home.resolve("services/" + service.word() + "/target");
    }
}
