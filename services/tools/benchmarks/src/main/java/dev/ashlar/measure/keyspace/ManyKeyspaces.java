package dev.ashlar.measure.keyspace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.measure.figure.Scene;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Cluster;
import dev.ashlar.measure.process.EtcdBinary;
import dev.ashlar.measure.process.EtcdCluster;
import dev.ashlar.measure.process.Waiting;

/**
 * {@code keyspaces}: memory and CPU for teams that each have an etcd and use it little. A team has {@value #KEYS} keys and
 * one watch, and puts and reads a key every {@value #EVERY_S} s, by the JSON gateway. The etcds have one member each, so
 * unlike the keyspaces they survive no failure.
 */
@Command(
        name = "keyspaces",
        mixinStandardHelpOptions = true,
        description = "Compare keyspaces in one cluster with as many etcds: memory and CPU.")
public final class ManyKeyspaces implements Callable<Integer> {
    private static final int KEYS = 100;
    private static final int EVERY_S = 5;
    private static final int VALUE_BYTES = 256;
    private static final int ETCD_PORT = 24_000;
    private static final String ALL = "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\"}}";

    @Option(names = "--etcds", defaultValue = "50", description = "at most 100 (default ${DEFAULT-VALUE})")
    int etcds;

    @Option(names = "--keyspaces", split = ",", defaultValue = "50,1000", description = "default ${DEFAULT-VALUE}")
    List<Integer> keyspaces;

    @Option(names = "--seconds", defaultValue = "30", description = "of each measurement (default ${DEFAULT-VALUE})")
    int seconds;

    @Mixin
    Scene scene;

    private final Random random = new Random(1);
    private final List<List<String>> rows = new ArrayList<>();

    /** The etcd of a team: where it listens, and the host name that means it. */
    private record Team(InetSocketAddress server, String host) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        measureEtcds(scene.options().dir());
        for (int count : keyspaces) {
            measureKeyspaces(count);
        }
        scene.publish(
                scene.json("keyspaces"),
                Markdown.table(List.of("", "memory, MiB", "largest process, MiB", "CPU, % of a core"), rows));
        return 0;
    }

    private void measureEtcds(Path dir) throws IOException, InterruptedException {
        List<EtcdCluster> all = new ArrayList<>();
        try {
            for (int i = 0; i < etcds; i++) {
                all.add(EtcdCluster.start(EtcdBinary.require(), dir.resolve("etcd-" + i), 1, ETCD_PORT + i));
            }
            measure(
                    etcds + " etcds of one member",
                    all.stream()
                            .map(etcd -> new Team(etcd.members().getFirst(), "localhost"))
                            .toList(),
                    all.stream().flatMap(etcd -> etcd.processes().stream()).toList());
        } finally {
            all.forEach(Cluster::close);
        }
    }

    private void measureKeyspaces(int count) throws IOException, InterruptedException {
        AshlarCluster.Options options = scene.options().withShards(1).withEtcdApi();
        try (AshlarCluster cluster = AshlarCluster.start(options);
                HttpClient http = client()) {
            List<InetSocketAddress> stores = cluster.etcdMembers();
            List<Team> teams = IntStream.range(0, count)
                    .mapToObj(i -> new Team(stores.get(i % stores.size()), "team-" + i))
                    .toList();
            for (Team team : teams) {
                URI keyspace = uri(cluster.members().getFirst(), "/v1/keyspaces/" + team.host());
                send(
                        http,
                        HttpRequest.newBuilder(keyspace)
                                .PUT(BodyPublishers.noBody())
                                .build());
            }
            measure(
                    "%,d keyspaces in one %s cluster".formatted(count, scene.isNative() ? "native" : "JVM"),
                    teams,
                    cluster.processes());
        }
    }

    private void measure(String name, List<Team> teams, List<LocalProcess> processes)
            throws IOException, InterruptedException {
        Scene.say(name + ": writing keys, then " + seconds + " s of traffic");
        HttpClient http = client();
        try {
            AtomicLong events = new AtomicLong();
            for (Team team : teams) {
                send(http, request(team, "kv/txn", firstKeys()));
                HttpResponse<Stream<String>> watch = http.send(request(team, "watch", ALL), BodyHandlers.ofLines());
                Thread.ofVirtual().start(() -> count(watch.body(), events));
            }
            List<Long> pids = processes.stream().map(LocalProcess::pid).toList();
            ProcessStat.Sample before = ProcessStat.sample(pids);
            long beganNanos = System.nanoTime();
            long puts = traffic(http, teams);
            Waiting.until("an event for each put", Duration.ofSeconds(30), () -> events.get() == puts);
            ProcessStat.Usage used = ProcessStat.sample(pids).since(before);
            rows.add(List.of(
                    name,
                    Numbers.mib(used.rssBytes()),
                    Numbers.mib(pids.stream()
                            .mapToLong(pid -> ProcessStat.sample(List.of(pid)).peakRssBytes())
                            .max()
                            .orElse(0)),
                    Numbers.whole(100 * used.cpuSeconds() / ((System.nanoTime() - beganNanos) / 1e9))));
        } finally {
            http.shutdownNow();
        }
    }

    private static void count(Stream<String> lines, AtomicLong events) {
        try (lines) {
            lines.filter(line -> line.contains("\"events\"")).forEach(line -> events.incrementAndGet());
        } catch (UncheckedIOException ended) {
            // The measurement is over, or fails for the lack of events.
        }
    }

    /** Lets the teams put and read in turn, at an even pace. Returns the number of puts. */
    private long traffic(HttpClient http, List<Team> teams) throws IOException, InterruptedException {
        long puts = (long) teams.size() * seconds / EVERY_S;
        long beganNanos = System.nanoTime();
        for (long i = 0; i < puts; i++) {
            TimeUnit.NANOSECONDS.sleep(beganNanos + TimeUnit.SECONDS.toNanos(seconds) * i / puts - System.nanoTime());
            Team team = teams.get((int) (i % teams.size()));
            send(http, request(team, "kv/put", put(random.nextInt(KEYS))));
            send(http, request(team, "kv/range", "{\"key\":\"" + key(random.nextInt(KEYS)) + "\"}"));
        }
        return puts;
    }

    private String firstKeys() {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> "{\"request_put\":" + put(i) + "}")
                .collect(Collectors.joining(",", "{\"success\":[", "]}"));
    }

    private String put(int key) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return "{\"key\":\"" + key(key) + "\",\"value\":\""
                + Base64.getEncoder().encodeToString(value) + "\"}";
    }

    private static String key(int number) {
        return Base64.getEncoder().encodeToString(("key/" + number).getBytes(StandardCharsets.UTF_8));
    }

    private static HttpClient client() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static URI uri(InetSocketAddress server, String path) {
        return URI.create("http://" + server.getHostString() + ":" + server.getPort() + path);
    }

    private static HttpRequest request(Team team, String call, String body) {
        return HttpRequest.newBuilder(uri(team.server(), "/v3/" + call))
                .header("Host", team.host())
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    private static void send(HttpClient http, HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> answer = http.send(request, BodyHandlers.ofString());
        if (answer.statusCode() / 100 != 2) {
            throw new IllegalStateException(request + ": " + answer.statusCode() + " " + answer.body());
        }
    }
}
