package dev.ashlar.cli.dev;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Terminal;
import dev.ashlar.launch.NotBuiltException;
import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;

/**
 * Builds the commands that launch a store and a coordinator: either a JVM with the built jar, or a native executable.
 * An installed release always uses native executables, since it contains no jars.
 */
public final class ServicePrograms {
    private ServicePrograms() {}

    /**
     * Returns the commands that launch a store and a coordinator. JVM options in {@code ASHLAR_DEV_JAVA_OPTS} override
     * the default ones.
     */
    public static Map<Service, List<String>> of(Terminal terminal, boolean nativeExecutables) {
        try {
            Programs programs = Programs.find();
            List<String> more = Programs.options(terminal.variable("ASHLAR_DEV_JAVA_OPTS", ""));
            if (nativeExecutables || programs.isRelease()) {
                return Map.of(
                        Service.STORE, programs.nativeCommand(Service.STORE, more),
                        Service.COORDINATOR, programs.nativeCommand(Service.COORDINATOR, more));
            }
            Path java = java(terminal);
            return Map.of(
                    Service.STORE, programs.jvm(java, Service.STORE, more),
                    Service.COORDINATOR, programs.jvm(java, Service.COORDINATOR, more));
        } catch (NotBuiltException missing) {
            throw new CliException(ExitCode.REFUSED, missing.getMessage());
        }
    }

    /** Returns the {@code java} executable that runs this process or, in a native executable, that of JAVA_HOME. */
    private static Path java(Terminal terminal) {
        Path own = Programs.java();
        if (!own.toString().isEmpty()) {
            return own;
        }
        String home = terminal.variable("JAVA_HOME", "");
        if (home.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "a native ashlar needs JAVA_HOME to run jars, or --native to run native executables");
        }
        return Path.of(home, "bin", "java");
    }
}
