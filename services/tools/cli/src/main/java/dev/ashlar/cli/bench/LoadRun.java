package dev.ashlar.cli.bench;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

import picocli.CommandLine.Option;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.migrate.Grpc;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.common.Limits;

/** The options of {@code ashlar bench}, and the runs that they describe. */
public final class LoadRun {
    enum Api {
        ASHLAR,
        ETCD_GRPC,
        ETCD_JSON
    }

    enum Keys {
        UNIFORM,
        ZIPF
    }

    private static final int FILLING_CLIENTS = 32;
    /** Each client may need a socket for each server. */
    private static final int CLIENTS_MAX = 16_384;

    @Option(names = "--api", paramLabel = "API", description = "API to use: ashlar (default), etcd_grpc, etcd_json.")
    Api api = Api.ASHLAR;

    @Option(
            names = "--any",
            description = "Send to every endpoint in turn, which forwards writes, instead of to each shard's leader.")
    boolean any;

    @Option(names = "--gather", description = "Batch concurrent puts, as the Java client does by default.")
    boolean gather;

    @Option(
            names = "--workload",
            paramLabel = "WORD",
            split = ",",
            defaultValue = "put,get,mixed",
            description =
                    "put, get, mixed (95 reads, 5 writes), load (each key once), txn (three keys of one tag exist, three"
                            + " puts), lock (acquire and release); several run in turn.")
    List<Workload> workloads;

    @Option(
            names = {"-c", "--clients"},
            paramLabel = "N",
            split = ",",
            defaultValue = "16",
            description = "Operations in flight; several run in turn (default 16).")
    List<Integer> clients;

    @Option(
            names = "--pids",
            paramLabel = "PID",
            split = ",",
            description = "Server processes on this machine whose CPU and memory are measured.")
    List<Long> pids = new ArrayList<>();

    @Option(names = "--no-fill", description = "Do not write every key once first.")
    boolean noFill;

    @Option(names = "--value-bytes", paramLabel = "BYTES", description = "Size of values (default 256).")
    int valueBytes = 256;

    @Option(names = "--key-bytes", paramLabel = "BYTES", description = "Size of keys (default 24).")
    int keyBytes = 24;

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys (default 20000).")
    int keys = 20_000;

    @Option(names = "--choice", paramLabel = "WORD", description = "How keys are drawn: uniform (default), zipf.")
    Keys choice = Keys.UNIFORM;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Time before counting (default 5).")
    int warmUpSeconds = 5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Time counted (default 10).")
    int seconds = 10;

    /** Runs each workload with each number of clients, and prints a table. A run without a success ends the command. */
    public void run(Session session) throws InterruptedException {
        Payload payload = checkedPayload();
        KeyChoice keyChoice = choice == Keys.ZIPF ? new KeyChoice.Zipf(keys) : new KeyChoice.Uniform(keys);
        Duration timeout = Duration.ofMillis(session.timeoutMs());
        List<LoadResult> results = new ArrayList<>();
        try (LoadGenerator generator =
                new LoadGenerator(onFailure -> targets(session, onFailure), payload, keyChoice, timeout, pids)) {
            if (!noFill) {
                results.add(generator.run(Workload.LOAD, FILLING_CLIENTS, Duration.ZERO, Duration.ZERO));
            }
            for (Workload workload : workloads) {
                for (int count : clients) {
                    LoadResult result = generator.run(
                            workload, count, Duration.ofSeconds(warmUpSeconds), Duration.ofSeconds(seconds));
                    results.add(result);
                    if (result.operations() == 0
                            && result.counts().lastFailure().isPresent()) {
                        throw result.counts().lastFailure().get().endsCommand("no " + workload.word() + " succeeded");
                    }
                }
            }
        } finally {
            if (!results.isEmpty()) {
                String target = api.name().toLowerCase(Locale.ROOT).replace('_', '-');
                session.terminal().out().print(LoadResult.table(target, results));
            }
        }
    }

    private Payload checkedPayload() {
        boolean hasTxn = workloads.contains(Workload.TXN);
        boolean hasLock = workloads.contains(Workload.LOCK);
        for (int count : clients) {
            require(count >= 1 && count <= CLIENTS_MAX, "--clients takes 1 to " + CLIENTS_MAX + ", not " + count);
            require(!hasLock || count <= keys, count + " clients cannot have a lock each of " + keys + " keys");
        }
        require(seconds >= 1 && warmUpSeconds >= 0, "--seconds must be positive, and --warm-up not negative");
        require(
                valueBytes >= 0 && valueBytes <= Limits.STORED_VALUE_BYTES_MAX,
                "--value-bytes takes 0 to " + Limits.STORED_VALUE_BYTES_MAX);
        require(api != Api.ETCD_JSON || !(hasTxn || hasLock), "etcd_json has neither the workload txn nor lock");
        require(!gather || (api == Api.ASHLAR && !any), "--gather needs --api ashlar, and excludes --any");
        try {
            return new Payload(keys, keyBytes, valueBytes, hasTxn);
        } catch (IllegalArgumentException tooShort) {
            throw wrong(tooShort.getMessage());
        }
    }

    private static void require(boolean valid, String otherwise) {
        if (!valid) {
            throw wrong(otherwise);
        }
    }

    private static CliException wrong(String reason) {
        return new CliException(ExitCode.USAGE, reason + "; nothing was sent");
    }

    /** Returns one target that finds the leaders, or else one target for each endpoint. */
    private List<Target> targets(Session session, Runnable onFailedAttempt) {
        List<URI> endpoints = new ArrayList<>(session.endpoints());
        List<Target> targets = new ArrayList<>();
        int count = api == Api.ASHLAR && !any ? 1 : endpoints.size();
        while (targets.size() < count) {
            Connection connection = session.connection(endpoints);
            targets.add(
                    switch (api) {
                        case ASHLAR ->
                            new AshlarTarget(AshlarClient.builder()
                                    .connection(connection)
                                    .toLeaders(!any)
                                    .gather(gather)
                                    .patient(false)
                                    .onFailedAttempt(onFailedAttempt)
                                    .build());
                        case ETCD_GRPC ->
                            new EtcdGrpcTarget(
                                    Grpc.withoutRetries(endpoints.getFirst(), session.caFile(), connection.timeout()),
                                    connection.tokenSource().isPresent()
                                            ? connection.tokenSource().get()::current
                                            : () -> connection.token().orElse(""));
                        case ETCD_JSON -> new EtcdJsonTarget(ApiClient.impatient(connection));
                    });
            Collections.rotate(endpoints, -1);
        }
        return targets;
    }
}
