package dev.ashlar.measure.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

import dev.ashlar.bench.LoadOptions;
import dev.ashlar.bench.load.ProcessStat;

/** The load generator in {@code src/main/go}. It uses etcd's own Go client, as most programs on etcd do. */
record GoLoadGenerator(Path program, LoadOptions options) {
    private static final int FILL_CLIENTS = 64;

    /** Compiles the program of the checkout {@code home} into {@code directory}. */
    static GoLoadGenerator build(Path home, Path directory, LoadOptions options) throws InterruptedException {
        Path program = directory.resolve("load").toAbsolutePath();
        ProcessBuilder go = new ProcessBuilder("go", "build", "-o", program.toString(), ".")
                .directory(home.resolve("services/tools/benchmarks/src/main/go").toFile())
                .inheritIO();
        try {
            if (go.start().waitFor() != 0) {
                throw new IllegalStateException("the load generator does not compile; see the output of go above");
            }
        } catch (IOException noGo) {
            throw new IllegalStateException("the comparison needs Go for its load generator: put go on the PATH", noGo);
        }
        return new GoLoadGenerator(program, options);
    }

    /** Writes every key once. */
    void fill(Contestant target) throws IOException, InterruptedException {
        check(start(target, new Load("fill", FILL_CLIENTS), 0, 0), target);
    }

    Result run(Contestant target, Load load, int warmUpSeconds, int seconds) throws IOException, InterruptedException {
        Process process = start(target, target.isEtcd() ? load.forEtcd() : load, warmUpSeconds, seconds);
        try (BufferedReader lines = process.inputReader(StandardCharsets.US_ASCII)) {
            lines.readLine();
            ProcessStat.Sample before = ProcessStat.sample(target.cluster().pids());
            String counts = lines.readLine();
            double cpu =
                    ProcessStat.sample(target.cluster().pids()).since(before).cpuSeconds();
            check(process, target);
            String[] numbers = counts.split(" ", -1);
            return new Result(
                    1,
                    seconds,
                    Long.parseLong(numbers[0]),
                    Long.parseLong(numbers[1]),
                    Long.parseLong(numbers[2]),
                    cpu);
        }
    }

    private Process start(Contestant target, Load load, int warmUpSeconds, int seconds) throws IOException {
        List<InetSocketAddress> servers = load.usesHttpApi() ? target.httpApi() : target.etcdApi();
        return new ProcessBuilder(
                        program.toString(),
                        "-workload=" + load.workload(),
                        "-clients=" + load.clients(),
                        "-keys=" + options.keys(),
                        "-key-bytes=" + options.keyBytes(),
                        "-value-bytes=" + options.valueBytes(),
                        "-warm-up=" + warmUpSeconds + "s",
                        "-counted=" + seconds + "s",
                        servers.stream()
                                .map(server -> server.getHostString() + ":" + server.getPort())
                                .collect(Collectors.joining(",", "-endpoints=", "")))
                .redirectError(Redirect.INHERIT)
                .start();
    }

    private static void check(Process process, Contestant target) throws InterruptedException {
        int exit = process.waitFor();
        target.cluster().requireAlive();
        if (exit != 0) {
            throw new IllegalStateException("the load on " + target.name() + " failed; see its message above");
        }
    }
}
