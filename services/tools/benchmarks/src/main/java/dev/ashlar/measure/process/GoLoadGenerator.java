package dev.ashlar.measure.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

import dev.ashlar.bench.load.ProcessStat;

/** The load generator in {@code src/main/go}. It uses etcd's own Go client, as most programs on etcd do. */
public record GoLoadGenerator(Path program, int keys, int keyBytes, int valueBytes) {
    private static final int FILL_CLIENTS = 12;

    /**
     * A workload of the program, and the servers of a cluster that get its requests.
     *
     * @param perSecond requests of all clients in a second; 0 for a closed loop
     */
    public record Job(Cluster cluster, List<InetSocketAddress> servers, String workload, int clients, int perSecond) {}

    /** Compiles the program of the checkout {@code home} into {@code directory}, and returns its path. */
    public static Path build(Path home, Path directory) throws InterruptedException {
        Path program = directory.resolve("load").toAbsolutePath();
        ProcessBuilder go = new ProcessBuilder("go", "build", "-o", program.toString(), ".")
                .directory(home.resolve("services/tools/benchmarks/src/main/go").toFile())
                .redirectError(Redirect.INHERIT);
        try {
            if (go.start().waitFor() != 0) {
                throw new IllegalStateException("the load generator does not compile; see the output of go above");
            }
        } catch (IOException noGo) {
            throw new IllegalStateException("this benchmark needs Go for its load generator: put go on the PATH", noGo);
        }
        return program;
    }

    /** Writes every key once through etcd's API. */
    public void fill(Cluster cluster, List<InetSocketAddress> servers) throws IOException, InterruptedException {
        Job job = new Job(cluster, servers, "fill", FILL_CLIENTS, 0);
        check(start(job, 0, 0), job);
    }

    public Result run(Job job, int warmUpSeconds, int seconds) throws IOException, InterruptedException {
        Process process = start(job, warmUpSeconds, seconds);
        try (BufferedReader lines = process.inputReader(StandardCharsets.US_ASCII)) {
            lines.readLine();
            ProcessStat.Sample before = ProcessStat.sample(job.cluster().pids());
            double allocatedBefore = job.cluster().allocatedBytes();
            String counts = lines.readLine();
            double cpu = ProcessStat.sample(job.cluster().pids()).since(before).cpuSeconds();
            check(process, job);
            double allocated = job.cluster().allocatedBytes() - allocatedBefore;
            String[] numbers = counts.split(" ", -1);
            return new Result(
                    1,
                    seconds,
                    Long.parseLong(numbers[0]),
                    Long.parseLong(numbers[1]),
                    Long.parseLong(numbers[2]),
                    cpu,
                    allocated);
        }
    }

    private Process start(Job job, int warmUpSeconds, int seconds) throws IOException {
        return new ProcessBuilder(
                        program.toString(),
                        "-workload=" + job.workload(),
                        "-clients=" + job.clients(),
                        "-ca="
                                + job.cluster()
                                        .tls()
                                        .map(directory ->
                                                directory.resolve("ca.crt").toString())
                                        .orElse(""),
                        "-rate=" + job.perSecond(),
                        "-keys=" + keys,
                        "-key-bytes=" + keyBytes,
                        "-value-bytes=" + valueBytes,
                        "-warm-up=" + warmUpSeconds + "s",
                        "-counted=" + seconds + "s",
                        job.servers().stream()
                                .map(server -> server.getHostString() + ":" + server.getPort())
                                .collect(Collectors.joining(",", "-endpoints=", "")))
                .redirectError(Redirect.INHERIT)
                .start();
    }

    private static void check(Process process, Job job) throws InterruptedException {
        int exit = process.waitFor();
        job.cluster().requireAlive();
        if (exit != 0) {
            throw new IllegalStateException("the workload " + job.workload() + " failed; see its message above");
        }
    }
}
