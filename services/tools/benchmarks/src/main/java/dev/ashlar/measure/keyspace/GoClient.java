package dev.ashlar.measure.keyspace;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.measure.figure.Scene;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Cluster;
import dev.ashlar.measure.process.EtcdBinary;
import dev.ashlar.measure.process.EtcdCluster;

/**
 * {@code go-client}: three stores and three etcd under etcd's own program {@code benchmark}, which uses its Go client. Each
 * load first warms both up, and then in rounds, in which the two take turns in going first.
 */
@Command(
        name = "go-client",
        mixinStandardHelpOptions = true,
        description = "Measure etcd's API beside etcd with etcd's own load generator.")
public final class GoClient implements Callable<Integer> {
    private static final int ETCD_PORT = 23_790;
    private static final int JVM_WARM_UPS = 5;
    private static final Pattern RATE = Pattern.compile("Requests/sec:\\s+([\\d.]+)");
    private static final Pattern P99 = Pattern.compile("99% in ([\\d.]+) secs");
    private static final String KEYS = " --key-size=24 --val-size=256 --key-space-size=20000";
    private static final List<Load> LOADS = List.of(
            new Load("put", "put --total=40000" + KEYS),
            new Load("linearizable range", "range key --consistency=l --total=80000"),
            new Load("transaction of 3 puts", "txn-put --txn-ops=3 --total=15000" + KEYS),
            new Load(
                    "event of a watch",
                    "watch --streams=10 --watch-per-stream=10 --watched-key-total=1 --key-space-size=1 --put-total=3000"));

    @Option(names = "--program", required = true, description = "the program go.etcd.io/etcd/v3/tools/benchmark")
    Path program;

    @Option(names = "--rounds", defaultValue = "2", description = "default ${DEFAULT-VALUE}")
    int rounds;

    @Mixin
    Scene scene;

    private record Load(String name, String arguments) {}

    private record Server(Cluster cluster, List<InetSocketAddress> members) {}

    /** Figures of a run, or the sums of several runs. */
    record Result(double perSecond, double p99Seconds, double cpuSeconds) {
        static final Result NONE = new Result(0, 0, 0);

        /** The last summary in the program's output: that of {@code watch} is about the events. */
        static Result of(String output, double cpuSeconds) {
            if (output.contains("Error distribution")) {
                throw new IllegalStateException("requests have failed:\n" + output);
            }
            return new Result(last(RATE, output), last(P99, output), cpuSeconds);
        }

        private static double last(Pattern figure, String output) {
            Matcher found = figure.matcher(output);
            return Double.parseDouble(found.results()
                    .reduce((earlier, later) -> later)
                    .orElseThrow(() -> new IllegalStateException("the program has printed no figures:\n" + output))
                    .group(1));
        }

        Result plus(Result other) {
            return new Result(
                    perSecond + other.perSecond, p99Seconds + other.p99Seconds, cpuSeconds + other.cpuSeconds);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        AshlarCluster.Options options = scene.options().withShards(1).withEtcdApi();
        List<List<String>> rows = new ArrayList<>();
        try (AshlarCluster ashlar = AshlarCluster.start(options);
                EtcdCluster etcd =
                        EtcdCluster.start(EtcdBinary.require(), options.dir().resolve("etcd"), 3, ETCD_PORT)) {
            Server ours = new Server(ashlar, ashlar.etcdMembers());
            Server theirs = new Server(etcd, etcd.members());
            for (Server server : List.of(ours, theirs)) {
                putKey(server.members().getFirst());
            }
            for (Load load : LOADS) {
                rows.add(compare(load, ours, theirs));
            }
        }
        scene.publish(
                scene.json("go-client"),
                "%s stores divided by etcd %s, 64 clients on 4 connections, %d rounds:%n%n"
                                .formatted(scene.isNative() ? "Native" : "JVM", EtcdBinary.version(), rounds)
                        + Markdown.table(List.of("", "a second", "p99", "CPU"), rows));
        return 0;
    }

    /** Writes the key that the ranges read. */
    private static void putKey(InetSocketAddress member) {
        Base64.Encoder base64 = Base64.getEncoder();
        String put = "{\"key\":\"%s\",\"value\":\"%s\"}"
                .formatted(
                        base64.encodeToString("key".getBytes(StandardCharsets.UTF_8)),
                        base64.encodeToString(new byte[256]));
        HttpProbe.Answer answer = HttpProbe.post("http://127.0.0.1:" + member.getPort() + "/v3/kv/put", put);
        if (answer.status() != 200) {
            throw new IllegalStateException("the first put has failed: " + answer);
        }
    }

    private List<String> compare(Load load, Server ashlar, Server etcd) throws IOException, InterruptedException {
        run(etcd, load.arguments());
        for (int i = 0; i < (scene.isNative() ? 1 : JVM_WARM_UPS); i++) {
            run(ashlar, load.arguments());
        }
        Result ours = Result.NONE;
        Result theirs = Result.NONE;
        for (int turn = 0; turn < 2 * rounds; turn++) {
            if (turn % 4 == 0 || turn % 4 == 3) {
                ours = ours.plus(run(ashlar, load.arguments()));
            } else {
                theirs = theirs.plus(run(etcd, load.arguments()));
            }
        }
        Scene.say("%s: %s a second, etcd %s"
                .formatted(
                        load.name(),
                        Numbers.whole(ours.perSecond() / rounds),
                        Numbers.whole(theirs.perSecond() / rounds)));
        return List.of(
                load.name(),
                Numbers.times(ours.perSecond() / theirs.perSecond()),
                Numbers.times(ours.p99Seconds() / theirs.p99Seconds()),
                Numbers.times(ours.cpuSeconds() / theirs.cpuSeconds()));
    }

    private Result run(Server server, String arguments) throws IOException, InterruptedException {
        String endpoints = server.members().stream()
                .map(member -> member.getHostString() + ":" + member.getPort())
                .collect(Collectors.joining(","));
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "--endpoints=" + endpoints, "--conns=4", "--clients=64"));
        command.addAll(List.of(arguments.split(" ", -1)));
        ProcessStat.Sample before = ProcessStat.sample(server.cluster().pids());
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return Result.of(
                output,
                ProcessStat.sample(server.cluster().pids()).since(before).cpuSeconds());
    }
}
