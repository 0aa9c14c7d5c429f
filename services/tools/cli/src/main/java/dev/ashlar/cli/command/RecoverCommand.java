package dev.ashlar.cli.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.ashlar.backup.s3.S3Location;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.dev.ServicePrograms;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.launch.Service;

/**
 * {@code ashlar recover}: a backup made from an archive, or from the disks that a lost quorum has left. Runs the store's
 * program, which has the state machine.
 */
public final class RecoverCommand implements Command {
    /** Time for the store's program to delete its temporary files. */
    private static final long STOP_S = 20;

    @Override
    public Syntax syntax() {
        return new Syntax(
                        "recover", "Make a backup of a past time from an archive, or from the disks of stopped stores.")
                .description(
                        "From the archive of continuous backup: the state at the given time, with every write that was"
                                + " acknowledged 2 s before it and none that was sent after it. From disks, after a permanent loss of quorum:"
                                + " the most advanced replica of each shard, replayed to the end of its log. Writes that only other stores had"
                                + " are lost, and unacknowledged writes may be included. The source is not changed.")
                .list(
                        "--from",
                        "SOURCE",
                        "An archive, as s3://BUCKET/PREFIX. Or the data directory of a stopped store, once for each disk.")
                .required()
                .flag("--list", "Show the periods that the archive can recover, and its gaps.")
                .option("--at", "TIME", "A time with its zone, such as 2027-01-31T14:05:09Z, or 'latest'.")
                .option("--timeline", "NAME", "The timeline of --list to use, when several have the time.")
                .option(
                        ExcludedKeyspaces.OPTION,
                        "NAMES",
                        "Leave out these keyspaces, separated by commas, as when their restore is unfinished.")
                .optional("FILE", "The backup to write; must not exist.")
                .flag("--native", "In a checkout: run the native executable of the store instead of its jar.")
                .examples(
                        "  ashlar recover --from s3://bucket/ashlar/ --list",
                        "  ashlar recover --from s3://bucket/ashlar/ --at 2027-01-31T14:05:09Z old.backup",
                        "  ashlar recover --from disk-a --from disk-b saved.backup   and then: ashlar restore saved.backup");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        List<String> arguments = arguments(given);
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

    /** Passes SIGTERM on, which reaches only this process, unlike Ctrl-C. */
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

    /** The arguments of the store's program. */
    private static List<String> arguments(Given given) {
        List<String> sources = given.texts("--from");
        List<String> arguments = new ArrayList<>();
        if (sources.stream().anyMatch(source -> source.matches("(?s)(s3|https?)://.*"))) {
            require(sources.size() == 1, "an archive must be the only --from");
            require(given.has("--list") != given.has("--at"), "an archive needs either --list or --at TIME");
            arguments.addAll(List.of("--from", sources.getFirst()));
        } else {
            require(
                    Stream.of("--list", "--at", "--timeline").noneMatch(given::has),
                    "--list, --at and --timeline need an archive: --from s3://BUCKET/PREFIX");
            given.paths("--from")
                    .forEach(disk -> arguments.addAll(
                            List.of("--from", disk.toAbsolutePath().toString())));
        }
        if (given.has("--list")) {
            require(!given.has("FILE") && !given.has("--timeline"), "--list takes neither a FILE nor --timeline");
            require(!given.has(ExcludedKeyspaces.OPTION), "--list does not take " + ExcludedKeyspaces.OPTION);
            arguments.add("--list");
            return arguments;
        }
        require(given.has("FILE"), "recover needs the FILE to write");
        require(
                !given.text("FILE").equals("-") && !S3Location.isS3(given.text("FILE")),
                "recover writes a file, not standard output or an object");
        Stream.of("--at", "--timeline", ExcludedKeyspaces.OPTION)
                .filter(given::has)
                .forEach(option -> arguments.addAll(List.of(option, given.text(option))));
        arguments.add(given.path("FILE").toAbsolutePath().toString());
        return arguments;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new CliException(ExitCode.USAGE, problem + "; nothing was done");
        }
    }
}
