package dev.ashlar.cli.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.dev.ServicePrograms;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.launch.Service;

/**
 * {@code ashlar recover}: a backup made of the disks that a lost quorum has left. Runs the store's program, which knows
 * the disk.
 */
public final class RecoverCommand implements Command {
    private Session root;
    private List<Path> from;
    private Path file;
    private boolean nativeExecutable;

    @Override
    public Syntax syntax() {
        return new Syntax(
                        "recover", "Make a backup from the disks of stopped stores, after a permanent loss of quorum.")
                .description(
                        "The disks are not changed. For each shard the most advanced replica is replayed to the end"
                                + " of its log. Writes are lost if only other stores"
                                + " had them. Unacknowledged writes may be included.")
                .list("--from", "DIR", "Data directory of a stopped store; may be given for each disk that is left.")
                .required()
                .argument("FILE", "Must not exist.")
                .flag("--native", "In a checkout: run the native executable of the store instead of its jar.")
                .examples(
                        "  ashlar recover --from /data/store-1 saved.backup",
                        "  ashlar recover --from disk-a --from disk-b saved.backup   and then: ashlar restore"
                                + " saved.backup");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        from = given.paths("--from");
        file = given.path("FILE");
        nativeExecutable = given.has("--native");
        if (file.toString().equals("-")) {
            throw new CliException(ExitCode.USAGE, "recover writes a file, not standard output; nothing was done");
        }
        Map<Service, List<String>> programs = ServicePrograms.of(root.terminal(), nativeExecutable);
        List<String> command = new ArrayList<>(programs.get(Service.STORE));
        command.add("recover");
        for (Path disk : from) {
            command.addAll(List.of("--from", disk.toAbsolutePath().toString()));
        }
        command.add(file.toAbsolutePath().toString());
        ProcessBuilder process = new ProcessBuilder(command).inheritIO();
        try {
            return process.start().waitFor();
        } catch (IOException e) {
            throw new CliException(ExitCode.REFUSED, "the store's program cannot be run: " + e.getMessage());
        }
    }
}
