package dev.ashlar.measure;

import java.util.List;
import java.util.Map;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Options that the make targets of release 0.1.0 took in {@code BENCH_ARGS}. They are accepted with a notice. */
final class RemovedOptions {
    private static final Map<String, List<String>> BY_COMMAND = Map.of(
            "compare",
            List.of(
                    "--also-shards",
                    "--coordinators",
                    "--parts",
                    "--port-offset",
                    "--program",
                    "--shards",
                    "--token-clients",
                    "--token-rounds",
                    "--watch-seconds",
                    "--watch-warm-up",
                    "--watchers",
                    "--writes"),
            "large",
            List.of("--rounds"));

    private RemovedOptions() {}

    static CommandLine addTo(CommandLine bench) {
        BY_COMMAND.forEach((command, names) -> names.forEach(
                name -> bench.getSubcommands().get(command).getCommandSpec().addOption(ignored(name))));
        return bench;
    }

    private static OptionSpec ignored(String name) {
        return OptionSpec.builder(name)
                .type(String.class)
                .hidden(true)
                .preprocessor((_, command, _, _) -> {
                    command.commandLine()
                            .getErr()
                            .println("bench: " + name + " is ignored: this benchmark no longer has that option");
                    return false;
                })
                .build();
    }
}
