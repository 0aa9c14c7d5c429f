package dev.ashlar.measure.large;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.measure.figure.Scene;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.GoLoadGenerator;
import dev.ashlar.measure.process.Result;
import dev.ashlar.measure.process.Waiting;
import dev.ashlar.measure.process.WorkDirectory;

/**
 * Updates of random keys at a fixed rate, in windows of {@value #WINDOW_S} s. Like Kubernetes' API server, it compacts once a
 * period, up to the revision of one period before.
 */
final class Updates {
    static final int WINDOW_S = 10;
    private static final int CLIENTS = 32;
    /** The share of a period that counts as the time of its compaction: one minute of five. */
    private static final int COMPACTION_SHARE = 5;

    private static final int PARTS = 3;

    /** What else happens during a window. */
    enum Phase {
        QUIET,
        COMPACTION,
        BACKUP
    }

    /** Disk and resident memory of the store that needs most, at the end of a window. */
    private record Size(long diskBytes, long residentBytes) {}

    private final AshlarCluster cluster;
    private final GoLoadGenerator generator;
    private final GoLoadGenerator.Job job;
    private final int periodWindows;
    private final Map<Phase, Result> results = new EnumMap<>(Phase.class);
    private final List<Size> sizes = new ArrayList<>();
    private long periodRevision;
    private int windows;

    Updates(AshlarCluster cluster, GoLoadGenerator generator, int perSecond, int periodSeconds) {
        this.cluster = cluster;
        this.generator = generator;
        this.job = new GoLoadGenerator.Job(cluster, cluster.etcdMembers(), "churn", CLIENTS, perSecond);
        this.periodWindows = Math.ceilDiv(periodSeconds, WINDOW_S);
    }

    void runFor(int seconds) throws IOException, InterruptedException {
        while (windows * WINDOW_S < seconds) {
            if (windows % periodWindows == 0) {
                compact();
            }
            boolean isCompacting =
                    windows >= periodWindows && windows % periodWindows * COMPACTION_SHARE < periodWindows;
            sizes.add(window(isCompacting ? Phase.COMPACTION : Phase.QUIET));
        }
    }

    void runDuringBackup(BooleanSupplier isRunning) throws IOException, InterruptedException {
        while (isRunning.getAsBoolean()) {
            window(Phase.BACKUP);
        }
    }

    private Size window(Phase phase) throws IOException, InterruptedException {
        windows++;
        Result result = generator.run(job, 0, WINDOW_S);
        results.merge(phase, result, Result::plus);
        Size size = new Size(
                largest(store -> diskBytes(cluster.dir().resolve(store.name()))),
                largest(store -> ProcessStat.sample(List.of(store.pid())).rssBytes()));
        Scene.say("%5d s  %-10s p99 %7.1f ms  failed %d  disk %s MiB  memory %s MiB"
                .formatted(
                        windows * WINDOW_S,
                        phase,
                        result.p99Millis(),
                        result.failed(),
                        Numbers.mib(size.diskBytes()),
                        Numbers.mib(size.residentBytes())));
        return size;
    }

    /** The stores may have compacted further on their own, or for an attempt whose response came too late. */
    private void compact() throws IOException, InterruptedException {
        if (periodRevision > 0) {
            post("compaction", "{\"revision\":" + periodRevision + "}");
        }
        periodRevision = new ObjectMapper()
                .readTree(post("range", "{\"key\":\"YQ==\"}"))
                .at("/header/revision")
                .asLong();
    }

    private String post(String call, String json) throws InterruptedException {
        String url = "http://127.0.0.1:" + cluster.etcdMembers().getFirst().getPort() + "/v3/kv/" + call;
        AtomicReference<String> body = new AtomicReference<>();
        Waiting.until("a response to " + url, Duration.ofMinutes(1), () -> {
            HttpProbe.Answer response = HttpProbe.post(url, json);
            body.set(response.body());
            return response.status() == 200 || response.body().contains("has been compacted");
        });
        return body.get();
    }

    private long largest(ToLongFunction<LocalProcess> bytes) {
        return cluster.stores().stream().mapToLong(bytes).max().orElseThrow();
    }

    private static long diskBytes(Path directory) {
        try {
            return WorkDirectory.size(directory);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** The mean of the windows' 99th percentiles, in milliseconds. */
    String p99(Phase phase) {
        return results.containsKey(phase) ? Numbers.fixed(results.get(phase).p99Millis(), 1) : "–";
    }

    long failed() {
        return results.values().stream().mapToLong(Result::failed).sum();
    }

    String disk() {
        return byThirds(Size::diskBytes);
    }

    String memory() {
        return byThirds(Size::residentBytes);
    }

    /** The highest value in each third of {@link #runFor}, in MiB. */
    private String byThirds(ToLongFunction<Size> bytes) {
        return sizes.size() < PARTS
                ? "–"
                : IntStream.range(0, PARTS)
                        .mapToObj(part -> sizes.subList(part * sizes.size() / PARTS, (part + 1) * sizes.size() / PARTS))
                        .map(part ->
                                Numbers.mib(part.stream().mapToLong(bytes).max().orElseThrow()))
                        .collect(Collectors.joining(" / "));
    }
}
