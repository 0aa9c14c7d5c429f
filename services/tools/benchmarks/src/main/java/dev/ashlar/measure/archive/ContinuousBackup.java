package dev.ashlar.measure.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;
import dev.ashlar.measure.figure.Scene;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.BenchCertificates;
import dev.ashlar.measure.process.GoLoadGenerator;
import dev.ashlar.measure.process.Result;
import dev.ashlar.measure.process.Waiting;

/**
 * {@code archive}: what continuous backup loses and costs. Two clusters with TLS get the same updates at the same time,
 * so that the noise of the machine affects both alike. One of them has the log reserve and an archiver. At the end that
 * cluster and its archiver are killed, and the latest time is recovered.
 */
@Command(
        name = "archive",
        mixinStandardHelpOptions = true,
        description = "Measure the loss, the cost and the replay rate of continuous backup.")
public final class ContinuousBackup implements Callable<Integer> {
    private static final int VALUE_BYTES = 2_048;
    private static final int CLIENTS = 32;

    /** 40 % of the limits in the manifests, as in the images. */
    private static final String ARCHIVER_HEAP = "-Xmx102m";

    private static final String RECOVERY_HEAP = "-Xmx307m";

    /** The end of the recoverable period lies this much after the last poll. */
    private static final long PRECISION_MS = 2_000;

    private static final Pattern STATE_OF = Pattern.compile("the state of (\\S+),");

    @Option(names = "--seconds", defaultValue = "300", description = "length of the load (default ${DEFAULT-VALUE})")
    int seconds;

    @Option(names = "--rate", defaultValue = "300", description = "updates a second (default ${DEFAULT-VALUE})")
    int rate;

    @Option(names = "--keys", defaultValue = "50000", description = "keys of 2 KiB (default ${DEFAULT-VALUE})")
    int keys;

    @Mixin
    Scene scene;

    private long unarchivedMsMax;

    @Override
    public Integer call() throws IOException, InterruptedException {
        AshlarCluster.Options options =
                scene.options().withShards(1).withEtcdApi().ofExecutables();
        Optional<Path> tls = Optional.of(BenchCertificates.create(options.dir().resolve("tls")));
        GoLoadGenerator generator =
                new GoLoadGenerator(GoLoadGenerator.build(scene.home(), options.dir()), keys, 24, VALUE_BYTES);
        try (LocalS3 s3 = LocalS3.start(options.dir().resolve("s3"), options.basePort() + 400);
                AshlarCluster plain = AshlarCluster.start(options.beside("plain", 0), tls);
                AshlarCluster archived = AshlarCluster.start(
                        options.beside("archived", 200), tls, Map.of("ASHLAR_LOG_RESERVE", "true"))) {
            Scene.say("writing " + keys + " keys to both clusters");
            generator.fill(plain, plain.etcdMembers());
            generator.fill(archived, archived.etcdMembers());
            Map<String, String> environment = new HashMap<>(LocalS3.credentials());
            environment.putAll(Map.of(
                    "ASHLAR_S3_URL", s3.bucketUrl(),
                    "ASHLAR_STORE_URL",
                            "https://127.0.0.1:" + archived.members().getFirst().getPort(),
                    "ASHLAR_CA_FILE", tls.get().resolve("ca.crt").toString(),
                    "ASHLAR_MANAGEMENT_HOST", "127.0.0.1",
                    "ASHLAR_MANAGEMENT_PORT", Integer.toString(options.basePort() + 410)));
            try (LocalProcess archiver = program(options, environment, ARCHIVER_HEAP, "archive")) {
                Waiting.until("the first base", Duration.ofMinutes(5), () -> endMs(archiver) > 0);
                measure(generator, plain, archived, archiver, options);
            }
        }
        return 0;
    }

    private void measure(
            GoLoadGenerator generator,
            AshlarCluster plain,
            AshlarCluster archived,
            LocalProcess archiver,
            AshlarCluster.Options options)
            throws IOException, InterruptedException {
        List<List<Long>> pids = List.of(storePids(plain), storePids(archived), List.of(archiver.pid()));
        List<ProcessStat.Sample> before = pids.stream().map(ProcessStat::sample).toList();
        List<CompletableFuture<Result>> loads = Stream.of(plain, archived)
                .map(cluster -> load(generator, cluster))
                .toList();
        for (long tick = 0; !loads.stream().allMatch(CompletableFuture::isDone); tick++) {
            unarchivedMsMax = Math.max(unarchivedMsMax, System.currentTimeMillis() - (endMs(archiver) - PRECISION_MS));
            if (tick % 150 == 0) {
                Scene.say("%d of %d s; at most %d ms were not in the bucket"
                        .formatted(tick / 5, seconds, unarchivedMsMax));
            }
            Thread.sleep(200);
        }
        List<ProcessStat.Usage> used = IntStream.range(0, pids.size())
                .mapToObj(i -> ProcessStat.sample(pids.get(i)).since(before.get(i)))
                .toList();
        long killedMs = System.currentTimeMillis();
        archiver.kill();
        archived.processes().forEach(LocalProcess::kill);
        plain.processes().forEach(LocalProcess::kill);

        long startNanos = System.nanoTime();
        Path file = options.dir().resolve("recovered.backup").toAbsolutePath();
        try (LocalProcess recovery =
                program(options, archiver.environment(), RECOVERY_HEAP, "recover", "--at", "latest", file.toString())) {
            int exit = recovery.awaitExit(Math.max(60, seconds));
            double recoveryS = (System.nanoTime() - startNanos) / 1e9;
            Matcher state = STATE_OF.matcher(Files.readString(recovery.log()));
            if (exit != 0 || !state.find()) {
                throw new IllegalStateException("the recovery has failed: " + recovery.logTail());
            }
            publish(
                    loads.stream().map(CompletableFuture::join).toList(),
                    used,
                    killedMs - Instant.parse(state.group(1)).toEpochMilli(),
                    recoveryS);
        }
    }

    private void publish(List<Result> loads, List<ProcessStat.Usage> used, long lostMs, double recoveryS)
            throws IOException {
        double withoutMs = 1e3 * used.get(0).cpuSeconds() / (loads.get(0).perSecond() * seconds);
        double withMs = 1e3 * used.get(1).cpuSeconds() / (loads.get(1).perSecond() * seconds);
        String table = String.format(
                Locale.ROOT,
                """
                | %d updates of 2 KiB a second for %d s, on %,d keys | measured |
                |---|--:|
                | longest time that was not in the bucket | %.1f s |
                | lost when stores and archiver were killed | %.1f s |
                | CPU of the stores for an update, without an archiver | %.3f ms |
                | the same with an archiver | %.3f ms, %+.1f %% |
                | p99 of the updates, without and with | %.1f ms, %.1f ms |
                | failed updates | %d |
                | CPU of the archiver | %.1f %% of a core |
                | peak memory of the archiver | %s MiB |
                | recovery, with base, export and verification | %.1f s |
                | its speed against the writes | %.0f times |
                """,
                Math.round(loads.get(1).perSecond()),
                seconds,
                keys,
                unarchivedMsMax / 1e3,
                lostMs / 1e3,
                withoutMs,
                withMs,
                100 * (withMs / withoutMs - 1),
                loads.get(0).p99Millis(),
                loads.get(1).p99Millis(),
                loads.get(0).failed() + loads.get(1).failed(),
                100 * used.get(2).cpuSeconds() / seconds,
                Numbers.mib(used.get(2).peakRssBytes()),
                recoveryS,
                (seconds - lostMs / 1e3) / recoveryS);
        scene.publish(scene.json("archive").put("shards", 1), table.strip());
    }

    private CompletableFuture<Result> load(GoLoadGenerator generator, AshlarCluster cluster) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                result.complete(generator.run(
                        new GoLoadGenerator.Job(cluster, cluster.etcdMembers(), "put", CLIENTS, rate), 0, seconds));
            } catch (IOException | InterruptedException | RuntimeException failed) {
                result.completeExceptionally(failed);
            }
        });
        return result;
    }

    private static List<Long> storePids(AshlarCluster cluster) {
        return cluster.stores().stream().map(LocalProcess::pid).toList();
    }

    /** Starts the store's executable with a command. */
    private static LocalProcess program(
            AshlarCluster.Options options, Map<String, String> environment, String heap, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                new Programs(options.home().toAbsolutePath())
                        .executable(Service.STORE)
                        .toString(),
                heap));
        command.addAll(List.of(arguments));
        LocalProcess process = new LocalProcess(
                arguments[0], command, environment, options.dir().resolve(arguments[0] + ".log"));
        process.start();
        return process;
    }

    /** The end of the recoverable period, rounded down to a second; 0 without one. */
    private static long endMs(LocalProcess archiver) {
        if (!archiver.isAlive()) {
            throw new IllegalStateException("the archiver has ended: " + archiver.logTail());
        }
        String name = "ashlar_archive_end_timestamp_seconds ";
        return HttpProbe.get("http://127.0.0.1:" + archiver.environment().get("ASHLAR_MANAGEMENT_PORT") + "/q/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> 1_000 * Long.parseLong(line.substring(name.length())))
                .sum();
    }
}
