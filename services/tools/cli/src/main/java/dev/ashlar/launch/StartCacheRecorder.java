package dev.ashlar.launch;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The step of {@code make build} that records the JVM's ahead-of-time cache ({@link StartCache}) for each service. It
 * starts a cluster of one store and one coordinator, writes and reads a key, and stops it. Everything works without the
 * caches, so a failure is reported and does not fail the build.
 */
public final class StartCacheRecorder {
    private static final int SECONDS_MAX = 180;
    private static final int POLL_INTERVAL_MS = 100;
    private static final int PORTS_EACH = 3;

    private final List<StartCache> caches;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<LocalProcess> processes = new ArrayList<>();

    private StartCacheRecorder(List<StartCache> caches) {
        this.caches = caches;
    }

    /**
     * Records the JVM's ahead-of-time caches for the store and the coordinator. Does nothing if both caches are newer
     * than their jars.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Programs programs = Programs.find();
        List<StartCache> caches = Stream.of(Service.values())
                .map(service -> new StartCache(service, programs.jar(service)))
                .toList();
        if (caches.stream().allMatch(StartCache::isFresh)) {
            return;
        }
        System.out.println("Recording the caches with which the JVMs start quickly (some seconds)");
        Path directory = Files.createTempDirectory(caches.getFirst().file().getParent(), "recording");
        StartCacheRecorder recorder = new StartCacheRecorder(caches);
        try {
            recorder.record(directory);
        } catch (IOException failed) {
            System.err.println("No caches were made, so the services start more slowly: " + failed.getMessage());
        } finally {
            recorder.processes.forEach(LocalProcess::kill);
            delete(directory);
        }
    }

    private void record(Path directory) throws IOException, InterruptedException {
        Map<Service, Ports> ports = freePorts();
        ClusterPlan plan = new ClusterPlan(1, 1, 1, directory, (service, _) -> ports.get(service));
        for (StartCache cache : caches) {
            start(cache, plan);
        }
        URI key = URI.create(ports.get(Service.STORE).url() + "/v1/kv/key");
        for (Ports each : ports.values()) {
            awaitSuccess(HttpRequest.newBuilder(URI.create(each.readyUrl())));
            awaitSuccess(HttpRequest.newBuilder(URI.create(each.url() + "/v1/cluster")));
        }
        awaitSuccess(HttpRequest.newBuilder(key).PUT(BodyPublishers.ofString("value")));
        awaitSuccess(HttpRequest.newBuilder(key));
        processes.forEach(LocalProcess::askToStop);
        processes.forEach(process -> process.awaitExit(SECONDS_MAX));
        for (StartCache cache : caches) {
            Files.move(output(cache, plan), cache.file(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static Path output(StartCache cache, ClusterPlan plan) {
        return plan.data().resolve(cache.service().word() + ".aot");
    }

    private void start(StartCache cache, ClusterPlan plan) {
        Service service = cache.service();
        List<String> command = Programs.javaWithOptions(Programs.java(), service, List.of());
        command.addAll(cache.recordingArguments(output(cache, plan)));
        Map<String, String> environment = plan.environment(service, 0);
        environment.put("ASHLAR_STOP_TIMEOUT_MS", "0");
        LocalProcess process = new LocalProcess(
                service.word(), command, environment, plan.data().resolve(service.word() + ".log"));
        processes.add(process);
        process.start();
    }

    /**
     * Repeats an HTTP request to the temporary cluster until it returns a 2xx status. Fails after {@link #SECONDS_MAX}
     * seconds, or if one of the cluster's processes exits.
     */
    private void awaitSuccess(HttpRequest.Builder builder) throws IOException, InterruptedException {
        HttpRequest request = builder.timeout(Duration.ofSeconds(SECONDS_MAX)).build();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (!succeeds(request)) {
            for (LocalProcess process : processes) {
                if (!process.isAlive()) {
                    throw new IOException("the " + process.name() + " has ended:\n" + process.logTail());
                }
            }
            if (System.nanoTime() - endNanos > 0) {
                throw new IOException(request + " did not succeed within " + SECONDS_MAX + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        }
    }

    private boolean succeeds(HttpRequest request) throws InterruptedException {
        try {
            return http.send(request, BodyHandlers.discarding()).statusCode() / 100 == 2;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Finds currently free ports for each service. */
    private static Map<Service, Ports> freePorts() throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            Map<Service, Ports> ports = new EnumMap<>(Service.class);
            for (Service service : Service.values()) {
                int[] numbers = new int[PORTS_EACH];
                for (int n = 0; n < PORTS_EACH; n++) {
                    held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
                    numbers[n] = held.getLast().getLocalPort();
                }
                ports.put(service, new Ports(numbers[0], numbers[1], numbers[2]));
            }
            return ports;
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
