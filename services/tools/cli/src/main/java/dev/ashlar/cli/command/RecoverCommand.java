package dev.ashlar.cli.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.ashlar.backup.job.RecoverArguments;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.dev.ServicePrograms;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;
import dev.ashlar.launch.Service;

/**
 * {@code ashlar recover}: builds a backup from an archive, or from the disks that remain after a loss of quorum. It
 * runs the store's executable, which contains the state machine.
 */
public final class RecoverCommand implements Command {
    /** Seconds that the recovery process gets after SIGTERM to delete its temporary files. */
    private static final long STOP_S = 20;

    @Override
    public Syntax syntax() {
        return RecoverArguments.syntax(true)
                .flag("--native", "In a checkout: run the native executable of the store instead of its jar.")
                .examples(
                        "  ashlar recover --from s3://bucket/ashlar/ --list",
                        "  ashlar recover --from s3://bucket/ashlar/ --at 2027-01-31T14:05:09Z old.backup",
                        "  ashlar recover --from disk-a --from disk-b saved.backup   and then: ashlar restore saved.backup");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        List<String> arguments;
        try {
            arguments = RecoverArguments.ofCommandLine(given).words();
        } catch (ApiException invalid) {
            throw new CliException(ExitCode.USAGE, invalid.getMessage());
        }
        List<String> command = new ArrayList<>(
                ServicePrograms.of(session.terminal(), given.has("--native")).get(Service.STORE));
        command.add("recover");
        command.addAll(arguments);
        try {
            Process store = new ProcessBuilder(command).inheritIO().start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(store), "stop-recovery"));
            return store.waitFor();
        } catch (IOException e) {
            throw new CliException(ExitCode.REFUSED, "the store's program cannot be run: " + e.getMessage());
        }
    }

    /** Forwards SIGTERM to the recovery process. Unlike Ctrl-C, that signal reaches only this process. */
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
