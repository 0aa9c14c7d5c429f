package dev.ashlar.measure.figure;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Waiting;
import dev.ashlar.measure.process.WorkDirectory;

/**
 * {@code large}: the time of each operation on one shard with much data, and the memory of the stores, for several sizes. A
 * size needs about five times its values on the disk. The first cluster is deleted before the restore.
 */
@Command(
        name = "large",
        mixinStandardHelpOptions = true,
        description = "Load one shard with much data; time its start, lists, expiry, rebuild, backup and restore.")
public final class LargeData implements Callable<Integer> {
    private static final int KEYS_PER_GIB = 2_000_000;
    private static final int EXPIRING = 100_000;
    private static final Duration LIMIT = Duration.ofHours(1);

    @Option(names = "--gib", split = ",", defaultValue = "1,10", description = "of values (default ${DEFAULT-VALUE})")
    List<Integer> sizes;

    @Option(names = "--etcd-api", description = "serve etcd's API too, which stores each value twice")
    boolean etcdApi;

    @Mixin
    Scene scene;

    private final Map<String, List<String>> rows = new LinkedHashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private long peakBytes;

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> head = new ArrayList<>(
                List.of((scene.isNative() ? "native stores" : "JVM stores") + (etcdApi ? " with etcd's API" : "")));
        for (int gib : sizes) {
            head.add(gib + " GiB, " + gib * KEYS_PER_GIB / 1_000_000 + " million keys");
            measure(gib * KEYS_PER_GIB);
        }
        List<List<String>> table = new ArrayList<>();
        rows.forEach((name, cells) ->
                table.add(Stream.concat(Stream.of(name), cells.stream()).toList()));
        scene.publish(scene.json("large"), Markdown.table(head, table));
        return 0;
    }

    private void measure(int keys) throws IOException, InterruptedException {
        AshlarCluster.Options one = scene.options().withShards(1);
        AshlarCluster.Options all = etcdApi ? one.withEtcdApi() : one;
        Path backup = all.dir().resolve("backup").toAbsolutePath();
        peakBytes = 0;
        try (AshlarCluster cluster = AshlarCluster.start(all.beside("first", 0))) {
            String url = url(cluster);
            BatchLoad load = new BatchLoad(http, url, (1 << 30) / KEYS_PER_GIB + 1);
            time("load in random order", cluster, () -> load.write("key/", keys, ""));
            time("start after kill -9", cluster, () -> Restart.once(cluster, 0, Restart.Kind.KILLED));
            time("list all keys", cluster, () -> expect(keys, count(url, "key/")));
            time(
                    "list 1,000 keys",
                    cluster,
                    () -> expect(
                            1_000, count(url, BatchLoad.key("key/", keys / 2).substring(0, 11))));
            time("write, watch and expire 100,000 keys", cluster, () -> expire(url, load));
            time("rebuild a lost disk", cluster, () -> Restart.once(cluster, 1, Restart.Kind.LOST));
            time("backup", cluster, () -> command(url, "backup", backup));
        }
        WorkDirectory.delete(all.dir().resolve("first"));
        try (AshlarCluster cluster = AshlarCluster.start(all.beside("second", 0))) {
            time("restore", cluster, () -> command(url(cluster), "restore", backup));
            expect(keys, count(url(cluster), "key/"));
        }
        WorkDirectory.delete(all.dir().resolve("second"));
        Files.delete(backup);
        add("most memory of a store, MiB", Numbers.mib(peakBytes));
    }

    private static String url(AshlarCluster cluster) {
        return "http://127.0.0.1:" + cluster.members().getLast().getPort();
    }

    private void time(String name, AshlarCluster cluster, Step step) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        step.run();
        String seconds = Numbers.fixed((System.nanoTime() - beganNanos) / 1e9, 1);
        cluster.requireAlive();
        for (long pid : Filling.pids(cluster)) {
            peakBytes = Math.max(peakBytes, ProcessStat.sample(List.of(pid)).peakRssBytes());
        }
        add(name + ", s", seconds);
        Scene.say("%s: %s s; most memory of a store so far: %s MiB".formatted(name, seconds, Numbers.mib(peakBytes)));
    }

    private void add(String name, String cell) {
        rows.computeIfAbsent(name, first -> new ArrayList<>()).add(cell);
    }

    private static void expect(long wanted, long counted) {
        if (counted != wanted) {
            throw new IllegalStateException("a list has " + counted + " keys instead of " + wanted);
        }
    }

    private long count(String url, String prefix) throws IOException, InterruptedException {
        HttpRequest list = HttpRequest.newBuilder(URI.create(url + "/v1/kv?keys_only=true&prefix=" + prefix))
                .header("Accept", "application/x-ndjson")
                .build();
        try (Stream<String> lines = http.send(list, BodyHandlers.ofLines()).body()) {
            return lines.filter(line -> line.startsWith("{\"key\"")).count();
        }
    }

    /** Ends when a watch of every hundredth of the keys has told their deletion, and none is left. */
    private void expire(String url, BatchLoad load) throws IOException, InterruptedException {
        String watched = BatchLoad.key("short/", 0).substring(0, 13);
        HttpRequest watch = HttpRequest.newBuilder(URI.create(url + "/v1/watch?keys_only=true&prefix=" + watched))
                .build();
        try (Stream<String> lines = http.send(watch, BodyHandlers.ofLines()).body()) {
            load.write("short/", EXPIRING, "1s");
            expect(1_000, lines.filter("event: delete"::equals).limit(1_000).count());
        }
        Waiting.until("the keys to expire", LIMIT, () -> HttpProbe.get(url + "/v1/kv?limit=1&prefix=short/")
                .body()
                .contains("\"items\":[]"));
    }

    private void command(String url, String command, Path file) throws IOException, InterruptedException {
        String program = scene.home.resolve("bin/ashlar").toString();
        Process process = new ProcessBuilder(program, "-e", url, command, file.toString())
                .inheritIO()
                .start();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("ashlar " + command + " has failed");
        }
    }
}
