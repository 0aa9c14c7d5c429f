package dev.ashlar.measure.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.LoadOptions;
import dev.ashlar.measure.process.BenchCertificates;
import dev.ashlar.measure.process.EtcdBinary;
import dev.ashlar.measure.process.GoLoadGenerator;
import dev.ashlar.measure.process.Result;
import dev.ashlar.measure.process.WorkDirectory;
import dev.ashlar.measure.report.Machine;
import dev.ashlar.measure.report.MarkedPage;

/**
 * {@code compare}: three stores and three members of etcd under equal conditions, on the same disk in the same run.
 *
 * <ol>
 *   <li>All clusters start first and stay up; one is under load at a time. A JVM would otherwise be measured cold.
 *   <li>Every cluster gets the same keys, and then every load for a share of the burn-in time, so that all of them hold
 *       the same kind of data.
 *   <li>In each round, every load runs on every cluster in turn. Every second round has the opposite order, so that a
 *       drift of the disk or the machine affects both sides alike.
 *   <li>An earlier release among the targets is compared with this checkout, round by round.
 * </ol>
 */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measure three stores and three members of etcd in turn, and write docs/benchmarks.md.")
public final class Compare implements Callable<Integer> {
    @Option(
            names = "--workloads",
            split = ",",
            defaultValue =
                    "put,list:16,update:64,objects:16,get:64,connect:16,watch:100,http-put:64,http-get:64,proxied-get:64",
            description = "WORKLOAD:CLIENTS, or a workload alone, which runs with each number of --clients."
                    + " Beside those of docs/benchmarks.md, and without TLS: mixed, txn, lock, load, http-mixed,"
                    + " http-txn, http-lock")
    List<String> workloads;

    @Option(names = "--clients", split = ",", defaultValue = "1,16,64,256")
    List<Integer> clients;

    @Option(
            names = "--targets",
            split = ",",
            defaultValue = "native,jvm,etcd",
            description =
                    "native, jvm, released, upgraded, etcd, etcd-grpc-leader or etcd-json; native-6 has six shards,"
                            + " native-gathered batches puts, and native@COMMIT is an earlier release")
    List<String> targets;

    @Option(names = "--native", description = "short for --targets native,etcd")
    boolean executables;

    enum Transport {
        PLAIN,
        TLS
    }

    @Option(names = "--transports", split = ",", defaultValue = "PLAIN", description = "plain, tls, or both in turn")
    List<Transport> transports;

    @Option(names = "--rounds", defaultValue = "2")
    int rounds;

    @Option(names = "--burn-in", defaultValue = "20", description = "seconds of load on each target before all rounds")
    int burnInSeconds;

    @Mixin
    LoadOptions options;

    @Option(names = "--home", defaultValue = ".", description = "root of the sources, with built services")
    Path home;

    @Option(
            names = "--released",
            description =
                    "built sources of the last release, for the targets released and upgraded (its data, run by HOME)")
    Path released;

    @Option(names = "--dir", description = "where data goes; emptied first (default HOME/.ashlar/bench)")
    Path dir;

    @Option(
            names = "--page",
            description = "page to write into (default HOME/docs/benchmarks.md); 'none' writes nothing")
    String page;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Load> loads = workloads.stream()
                .flatMap(text -> Load.parse(text, clients).stream())
                .toList();
        int exit = 0;
        for (Transport transport : transports) {
            List<Load> possible = loads.stream()
                    .filter(load -> transport == Transport.PLAIN || worksWithTls(load))
                    .toList();
            if (possible.size() < loads.size()) {
                System.out.printf(
                        "%d of %d loads are not measured with TLS, which their client lacks%n",
                        loads.size() - possible.size(), loads.size());
            }
            exit |= possible.isEmpty() ? 0 : compare(possible, transport);
        }
        return exit;
    }

    private List<String> names() {
        return executables ? List.of("native", Report.ETCD) : targets;
    }

    /** Only the Go program speaks TLS. */
    private boolean worksWithTls(Load load) {
        return names().stream()
                .map(TargetName::parse)
                .allMatch(target -> target.client() == TargetName.Client.SPREAD
                        && target.shards() == 1
                        && !new JavaLoadGenerator(options).isNeeded(target, load));
    }

    private int compare(List<Load> loads, Transport transport) throws IOException, InterruptedException {
        Path data = WorkDirectory.empty(dir == null ? home.resolve(".ashlar/bench") : dir);
        GoLoadGenerator generator = new GoLoadGenerator(
                GoLoadGenerator.build(home, data), options.keys(), options.keyBytes(), options.valueBytes());
        Optional<Path> tls = transport == Transport.TLS
                ? Optional.of(BenchCertificates.create(data.resolve("tls")))
                : Optional.empty();
        List<Contestant> running = new ArrayList<>();
        try {
            for (String name : names()) {
                running.add(Contestant.start(
                        name, running.size(), data.resolve(name), home, Optional.ofNullable(released), tls));
            }
            for (Contestant target : running) {
                prepare(generator, target, loads);
            }
            Report report = measure(generator, running, loads);
            if (report.compares()) {
                publish(report, data, tls.isPresent() ? "-tls" : "");
            }
            System.out.print(report.besideReleases());
            return report.failed() == 0 ? 0 : 1;
        } finally {
            running.forEach(target -> target.cluster().close());
        }
    }

    private void prepare(GoLoadGenerator generator, Contestant target, List<Load> loads)
            throws IOException, InterruptedException {
        System.out.printf(
                Locale.ROOT, "%s: writing %,d keys, then %d s of load%n", target.name(), options.keys(), burnInSeconds);
        generator.fill(target.cluster(), target.etcdApi());
        JavaLoadGenerator java = new JavaLoadGenerator(options);
        for (Load load : loads.stream()
                .map(each -> new Load(each.workload(), 1))
                .distinct()
                .toList()) {
            // Transactions have keys of their own, and so has the HTTP API of a cluster with several shards.
            boolean ownKeys = load.workload().endsWith("txn") || target.target().shards() > 1;
            if (ownKeys && load.javaWorkload().isPresent()) {
                java.fill(target, load);
            }
        }
        if (burnInSeconds > 0) {
            for (Load load : loads) {
                run(generator, target, load, 0, Math.ceilDiv(burnInSeconds, loads.size()));
            }
        }
    }

    private Result run(GoLoadGenerator generator, Contestant target, Load load, int warmUp, int counted)
            throws IOException, InterruptedException {
        JavaLoadGenerator java = new JavaLoadGenerator(options);
        return java.isNeeded(target.target(), load)
                ? java.run(target, load, warmUp, counted)
                : generator.run(target.job(load), warmUp, counted);
    }

    private Report measure(GoLoadGenerator generator, List<Contestant> running, List<Load> loads)
            throws IOException, InterruptedException {
        Report report = new Report(running.stream().map(Contestant::name).toList());
        for (int round = 1; round <= rounds; round++) {
            for (Load load : loads) {
                for (Contestant target : round % 2 == 1 ? running : running.reversed()) {
                    Result result = run(generator, target, load, options.warmUpSeconds(), options.seconds());
                    report.add(load, target.name(), result, target.residentBytes());
                    System.out.printf(
                            Locale.ROOT,
                            "round %d of %d  %-16s %-15s %,8.0f ops/s  p99 %7.2f ms  CPU %,7.0f us  %,7.1f KiB  failed %d%n",
                            round,
                            rounds,
                            load.label(),
                            target.name(),
                            result.perSecond(),
                            result.p99Millis(),
                            result.cpuMicros(),
                            result.allocatedKib(),
                            result.failed());
                }
            }
        }
        return report;
    }

    private void publish(Report report, Path data, String suffix) throws IOException {
        String text = String.format(
                Locale.ROOT,
                "Commit %s, etcd %s, %s. %d rounds of %d s, each after %d s of warm-up, and %d s of burn-in before all."
                        + " %,d keys of %d bytes, values of %d random bytes. Failed requests: %d.%n%n%s%n%s",
                Machine.firstLineOf(home, "git", "rev-parse", "--short", "HEAD"),
                EtcdBinary.version(),
                Machine.facts(data),
                rounds,
                options.seconds(),
                options.warmUpSeconds(),
                burnInSeconds,
                options.keys(),
                options.keyBytes(),
                options.valueBytes(),
                report.failed(),
                report.ratios(),
                report.memory());
        System.out.println((suffix.isEmpty() ? "Without TLS. " : "With TLS. ") + text);
        Path documented = home.resolve("docs/benchmarks.md");
        if (Files.exists(documented)) {
            System.out.println(DocumentedRatios.beside(
                    report.ratios(), MarkedPage.part(Files.readString(documented), "bench:compare" + suffix)));
        }
        if (!"none".equals(page)) {
            Path file = page == null ? home.resolve("docs/benchmarks.md") : Path.of(page);
            MarkedPage.write(file, "bench:compare" + suffix, text);
            Path picture = Files.writeString(file.resolveSibling("benchmarks" + suffix + ".svg"), report.picture());
            System.out.println("written: " + file + ", " + picture);
        }
    }
}
