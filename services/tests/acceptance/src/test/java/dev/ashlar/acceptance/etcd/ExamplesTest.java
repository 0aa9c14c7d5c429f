package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The programs of docs/examples, while stores are killed and frozen. */
@Tag("faults")
class ExamplesTest {
    private static final String KEYSPACE = "examples";
    private static final String TTL_S = "4";

    /** More than a page of a list. */
    private static final int SETTINGS = 120;

    @TempDir
    private Path logs;

    private final List<LocalProcess> programs = new ArrayList<>();
    private final AtomicInteger version = new AtomicInteger();
    private LocalCluster cluster;

    @BeforeEach
    void start() {
        cluster = LocalCluster.start("examples", ClusterSize.ONE_COORDINATOR);
        cluster.await("the keyspace", () -> http().send("PUT", "", "").startsWith("200"));
        cluster.stores()
                .forEach(store -> cluster.await("the keyspace at each store", () -> new KeyspaceHttp(store, KEYSPACE)
                        .send("GET", "/kv", "")
                        .startsWith("200")));
    }

    @AfterEach
    void stop() {
        programs.forEach(LocalProcess::kill);
        cluster.close();
    }

    @Test
    void theExamplesStayCorrect() throws Exception {
        String beginning;
        try (KeyspaceHttp.Watch watch = http().watch("")) {
            beginning = watch.next(1).getFirst().cursor();
        }
        List<LocalProcess> candidates = List.of(run("election.py", "a", TTL_S), run("election.py", "b", TTL_S));
        run("registry.py", "shop", "a:80", TTL_S);
        LocalProcess crashing = run("registry.py", "shop", "b:80", TTL_S);
        // Only a revocation can end this registration during the test.
        LocalProcess leaving = run("registry.py", "shop", "c:80", "3600");
        awaitRegistered("a:80", "b:80", "c:80");
        List<LocalProcess> caches = new ArrayList<>();
        try (ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor()) {
            writer.scheduleWithFixedDelay(this::writeSettings, 0, 100, TimeUnit.MILLISECONDS);
            addCacheAndAwaitAll(caches);

            // The programs use the first store until it fails.
            ServerProcess killed = cluster.stores().getFirst();
            killed.kill();
            crashing.kill();
            addCacheAndAwaitAll(caches);
            restartWithoutCoordinator(killed);

            ServerProcess frozen = cluster.leaderOf("any");
            frozen.freeze();
            pauseLeaderBeyondItsLease(candidates);
            frozen.thaw();
            addCacheAndAwaitAll(caches);
        }

        awaitRegistered("a:80", "c:80");
        assertThat(leaving.stop(60)).isZero();
        awaitRegistered("a:80");
        caches.forEach(cache -> assertThat(versionsIn(cache)).isSorted());
        assertOnlyLeadersWrote(beginning);
    }

    /** Each transaction checks the version before it, so that a delayed one cannot follow a newer one. */
    private void writeSettings() {
        int before = version.get();
        String condition = before == 0 ? "\"absent\":true" : "\"text\":\"" + before + "\"";
        String puts = IntStream.range(0, SETTINGS)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"config/%d\",\"text\":\"%d\"}".formatted(i, before + 1))
                .collect(Collectors.joining(","));
        String response = http().begin(
                        "POST", "/txn", "{\"if\":[{\"key\":\"config/0\"," + condition + "}],\"then\":[" + puts + "]}")
                .orTimeout(10, TimeUnit.SECONDS)
                .exceptionally(Throwable::toString)
                .join();
        if (response.startsWith("200")) {
            version.incrementAndGet();
        }
    }

    private void addCacheAndAwaitAll(List<LocalProcess> caches) {
        caches.add(run("config_cache.py", "config/"));
        int wanted = version.get() + 3;
        for (LocalProcess cache : caches) {
            cluster.await(cache.name() + " to follow", () -> versionsIn(cache).stream()
                    .anyMatch(seen -> seen >= wanted));
        }
    }

    /** The versions that a cache has shown. Fails if it has shown a part of one. */
    private static List<Integer> versionsIn(LocalProcess cache) {
        assertThat(cache.isAlive()).as(cache::logTail).isTrue();
        List<Integer> versions = new ArrayList<>();
        for (String line : output(cache)) {
            JsonNode state = Http.parse(line);
            if (!state.isEmpty()) {
                assertThat(state).hasSize(SETTINGS).containsOnly(state.get("config/0"));
            }
            versions.add(state.path("config/0").asInt());
        }
        return versions;
    }

    /** Regression: until it had registered, a store refused keyspaces with a final 409. */
    private void restartWithoutCoordinator(ServerProcess store) {
        ServerProcess coordinator = cluster.coordinators().getFirst();
        coordinator.freeze();
        store.start();
        cluster.await("the store to serve the keyspace", () -> {
            String response = new KeyspaceHttp(store, KEYSPACE)
                    .begin("GET", "/kv/config/0", "")
                    .exceptionally(Throwable::toString)
                    .join();
            assertThat(response).doesNotStartWith("409");
            return response.startsWith("200");
        });
        coordinator.thaw();
        cluster.awaitReady(store);
    }

    private void pauseLeaderBeyondItsLease(List<LocalProcess> candidates) throws Exception {
        cluster.await("a leader", () -> candidates.stream().anyMatch(candidate -> lastTerm(candidate) > 0));
        LocalProcess leader = candidates.stream()
                .max(Comparator.comparingLong(ExamplesTest::lastTerm))
                .orElseThrow();
        LocalProcess other = candidates.get(1 - candidates.indexOf(leader));
        signal("STOP", leader);
        long term = lastTerm(leader);
        cluster.await(
                "a write of the next leader",
                () -> lastTerm(other) > term
                        && http().send("GET", "/kv/job/state", "").equals("200 written in term " + lastTerm(other)));
        signal("CONT", leader);
        cluster.await(
                "the former leader's write to be refused", () -> output(leader).contains("deposed in term " + term));
    }

    private static long lastTerm(LocalProcess candidate) {
        assertThat(candidate.isAlive()).as(candidate::logTail).isTrue();
        return output(candidate).stream()
                .mapToLong(line -> Long.parseLong(line.replaceFirst(".* term ", "")))
                .max()
                .orElse(0);
    }

    private void assertOnlyLeadersWrote(String beginning) {
        assertThat(http().send("PUT", "/kv/job/end", "", "Idempotency-Key", "end"))
                .startsWith("201");
        Set<Long> terms = new HashSet<>();
        try (KeyspaceHttp.Watch watch = http().watch("?prefix=job/&from=" + beginning)) {
            long term = 0;
            for (String key = ""; !key.equals("job/end"); ) {
                JsonNode event = Http.parse(watch.next(1).getFirst().text().split(" ", 2)[1]);
                key = event.path("key").asText();
                if (key.equals("job/leader")) {
                    term = event.has("value") ? event.path("revision").asLong() : 0;
                } else if (key.equals("job/state")) {
                    assertThat(event.path("value").asText()).isEqualTo(EtcdCluster.base64("written in term " + term));
                    terms.add(term);
                }
            }
        }
        assertThat(terms).hasSizeGreaterThan(1);
    }

    private void awaitRegistered(String... addresses) {
        cluster.await("the registry to list " + List.of(addresses), () -> {
            LocalProcess list = run("registry.py", "shop");
            assertThat(list.awaitExit(120)).as(list::logTail).isZero();
            return output(list).equals(List.of(addresses));
        });
    }

    private KeyspaceHttp http() {
        return new KeyspaceHttp(cluster.runningStores().getLast(), KEYSPACE);
    }

    private LocalProcess run(String example, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "python3",
                "-B",
                LocalCluster.home().resolve("docs/examples").resolve(example).toString()));
        command.addAll(List.of(arguments));
        String endpoints =
                cluster.stores().stream().map(store -> store.ports().url()).collect(Collectors.joining(","));
        LocalProcess program = new LocalProcess(
                example,
                command,
                Map.of("ASHLAR_ENDPOINT", endpoints, "ASHLAR_KEYSPACE", KEYSPACE, "no_proxy", "*"),
                logs.resolve(programs.size() + ".log"));
        programs.add(program);
        program.start();
        return program;
    }

    /** The whole lines that a program has printed, without its reports of retries. */
    private static List<String> output(LocalProcess program) {
        try {
            String text = Files.readString(program.log());
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("retrying"))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static void signal(String name, LocalProcess program) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + program.pid())
                        .start()
                        .waitFor())
                .isZero();
    }
}
