package dev.ashlar.measure.figure;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

import com.fasterxml.jackson.databind.node.ObjectNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.bench.load.Target;
import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Waiting;
import dev.ashlar.measure.process.WorkDirectory;

/**
 * {@code restart}: a store that holds data is stopped cleanly, then killed; each time: from start of the process until
 * it is ready. At last it loses its disk: from start until every shard is at full strength again, by snapshots.
 */
@Command(
        name = "restart",
        mixinStandardHelpOptions = true,
        description = "Restart a store that holds data, with its disk and without; report the time until it is ready.")
public final class Restart implements Callable<Integer> {
    private static final int STOP_SECONDS_MAX = 30;
    private static final Duration LIMIT = Duration.ofMinutes(30);

    @Option(names = "--rounds", defaultValue = "3", description = "default ${DEFAULT-VALUE}")
    int rounds;

    @Mixin
    Scene scene;

    @Mixin
    Filling filling;

    enum Kind {
        CLEAN("clean stop"),
        KILLED("kill -9"),
        LOST("disk lost, until full strength");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    record Times(double stopMs, double readyMs) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        ObjectNode json = scene.json(scene.isNative() ? "restart-native" : "restart");
        json.put("mib", filling.mib);
        AshlarCluster.Options options = scene.options();
        try (AshlarCluster cluster = AshlarCluster.start(options);
                Target target = Scene.target(cluster)) {
            filling.fill(cluster, target, filling.payload());
            for (Kind kind : Kind.values()) {
                List<Times> times = new ArrayList<>();
                for (int i = 0; i < rounds; i++) {
                    times.add(once(cluster, i % cluster.stores().size(), kind));
                    Scene.say("%s: stopped in %.0f ms, ready %.0f ms after its start"
                            .formatted(
                                    kind.label,
                                    times.getLast().stopMs(),
                                    times.getLast().readyMs()));
                }
                double stop = times.stream().mapToDouble(Times::stopMs).max().orElse(0);
                double[] ready =
                        times.stream().mapToDouble(Times::readyMs).sorted().toArray();
                rows.add(List.of(
                        kind.label + ", " + filling.mib + " MiB of values",
                        Integer.toString(rounds),
                        Numbers.fixed(stop / 1000, 2),
                        Numbers.fixed(ready[ready.length / 2] / 1000, 2),
                        Numbers.fixed(ready[ready.length - 1] / 1000, 2)));
                json.put(kind.name().toLowerCase(Locale.ROOT) + "_ready_ms_median", ready[ready.length / 2]);
                json.put(kind.name().toLowerCase(Locale.ROOT) + "_ready_ms_max", ready[ready.length - 1]);
            }
        }
        scene.publish(
                json,
                Markdown.table(
                        List.of(
                                scene.isNative() ? "restart of a native store" : "restart of a store",
                                "rounds",
                                "slowest stop s",
                                "ready s, median",
                                "ready s, slowest"),
                        rows),
                summary(json));
        return 0;
    }

    private String summary(ObjectNode json) {
        return ("A %s store with %d MiB of values is ready %.1f s after a clean stop and %.1f s after kill -9. With an empty"
                        + " disk it has all its replicas again after %.1f s. Medians of %d.")
                .formatted(
                        scene.isNative() ? "native" : "JVM",
                        filling.mib,
                        medianSeconds(json, Kind.CLEAN),
                        medianSeconds(json, Kind.KILLED),
                        medianSeconds(json, Kind.LOST),
                        rounds);
    }

    private static double medianSeconds(ObjectNode json, Kind kind) {
        return json.path(kind.name().toLowerCase(Locale.ROOT) + "_ready_ms_median")
                        .asDouble()
                / 1000;
    }

    static Times once(AshlarCluster cluster, int i, Kind kind) throws IOException, InterruptedException {
        LocalProcess store = cluster.stores().get(i);
        long start = System.nanoTime();
        if (kind != Kind.CLEAN) {
            store.kill();
        } else if (store.stop(STOP_SECONDS_MAX) == LocalProcess.KILLED) {
            Scene.say("%s did not stop by itself and was killed".formatted(store.name()));
        }
        double stopMs = (System.nanoTime() - start) / 1e6;
        if (kind == Kind.LOST) {
            WorkDirectory.delete(cluster.dir().resolve(store.name()));
        }
        start = System.nanoTime();
        store.start();
        Waiting.until(
                store.name() + " to be ready",
                LIMIT,
                () -> HttpProbe.get(cluster.readyUri(i)).status() == 200);
        if (kind == Kind.LOST) {
            // The coordinators know the new disk by now: another store may restart when the replicas on it are whole.
            int other = (i + 1) % cluster.stores().size();
            Waiting.until(
                    "full strength without the disk of " + store.name(),
                    LIMIT,
                    () -> HttpProbe.get(cluster.gateUri(other)).body().contains("\"proceed\""));
        }
        double readyMs = (System.nanoTime() - start) / 1e6;
        cluster.awaitLeaders(LIMIT);
        return new Times(stopMs, readyMs);
    }
}
