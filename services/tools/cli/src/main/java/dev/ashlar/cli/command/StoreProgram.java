package dev.ashlar.cli.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import dev.ashlar.backup.file.Conversion;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Terminal;
import dev.ashlar.cli.dev.ServicePrograms;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.launch.Service;

/**
 * Runs the store server's {@code recover} subcommand as a child process. Building a backup from a replica's files needs
 * the store's Raft state machine, which the command-line tool does not include.
 */
final class StoreProgram {
    static final String NATIVE = "--native";
    static final String NATIVE_HELP = "In a checkout: run the native executable of the store instead of its jar.";

    /** Seconds between SIGTERM and SIGKILL, in which the child process can delete its temporary files. */
    private static final long STOP_S = 20;

    private StoreProgram() {}

    /**
     * Runs the store's {@code recover} subcommand, which builds a backup from replica files or a checkpoint. Waits for
     * the process, and returns its exit code.
     */
    static int recover(Terminal terminal, Given given, List<String> arguments, ProcessBuilder.Redirect output)
            throws InterruptedException {
        List<String> command =
                new ArrayList<>(ServicePrograms.of(terminal, given.has(NATIVE)).get(Service.STORE));
        command.add("recover");
        command.addAll(arguments);
        try {
            Process store = new ProcessBuilder(command)
                    .inheritIO()
                    .redirectOutput(output)
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(store), "stop-recovery"));
            return store.waitFor();
        } catch (IOException e) {
            throw new CliException(ExitCode.REFUSED, "the store's program cannot be run: " + e.getMessage());
        }
    }

    /**
     * The directory for temporary files while a backup is converted or restored: the environment variable
     * {@code ASHLAR_SORT_DIR}, or else the JVM's temporary directory.
     */
    static Path scratch(Terminal terminal) {
        return Path.of(terminal.variable("ASHLAR_SORT_DIR", System.getProperty("java.io.tmpdir")));
    }

    static Conversion conversion(Terminal terminal, Given given) {
        Conversion.Program program = (checkpoint, output) -> {
            int exitCode;
            try {
                exitCode = recover(
                        terminal,
                        given,
                        List.of("--from", checkpoint.toString(), output.toString()),
                        ProcessBuilder.Redirect.DISCARD);
            } catch (CliException missing) {
                throw new Conversion.ImpossibleException("that needs the store's program: " + missing.getMessage());
            }
            if (exitCode != 0) {
                throw new IOException("the conversion of the checkpoint failed with exit code " + exitCode);
            }
        };
        return new Conversion(program, Optional.of(scratch(terminal)), 0);
    }

    /** Forwards SIGTERM to the child process. Ctrl-C reaches both processes, but SIGTERM reaches only this one. */
    private static void stop(Process store) {
        store.destroy();
        try {
            if (!store.waitFor(STOP_S, TimeUnit.SECONDS)) {
                store.destroyForcibly();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
