package dev.ashlar.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.bench.LoadRun;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/**
 * {@code ashlar bench}: runs a closed-loop benchmark against the selected cluster. It accepts the options of the load
 * generator, {@link LoadRun}.
 */
public final class BenchCommand implements Command {
    @Override
    public Syntax syntax() {
        return new Syntax("bench", "Put load on the cluster; report throughput, latency and CPU.")
                .description("It writes and overwrites keys below bench/ and leaves them there.")
                .passesOn()
                .examples(
                        "  ashlar bench                              16 clients: put, get, mixed",
                        "  ashlar bench -c 1,64 --workload get       reads with 1, then 64 clients");
    }

    @Override
    public String moreHelp() {
        return "\nOptions:\n" + options(new LoadRun()).getHelp().optionList();
    }

    /** Returns a picocli parser that stores the benchmark's options in {@code load}. */
    public static CommandLine options(LoadRun load) {
        return new CommandLine(load)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(110);
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        LoadRun load = new LoadRun();
        try {
            var unused = options(load).parseArgs(given.others().toArray(new String[0]));
        } catch (ParameterException wrong) {
            throw new CliException(ExitCode.USAGE, String.valueOf(wrong.getMessage()));
        }
        load.run(root);
        return ExitCode.OK.number();
    }
}
