package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Suites that judge any server with etcd's API, by public tests and by recorded answers of the original. {@code ETCD_SUITES}
 * is a program that takes the names of suites, and the server in {@code ENDPOINT}. {@code -Dashlar.etcd.suites} has the names,
 * with commas.
 */
@Tag("suites")
class PublicSuitesTest {
    private static final String PROGRAM = "ETCD_SUITES";
    private static final String SUITES = System.getProperty("ashlar.etcd.suites", "clients,gateway,etcdctl");
    private static final long MINUTES_MAX = 60;
    /** Time between two changes of the leader. */
    private static final long MOVE_EVERY_S = 3;

    /**
     * A test of the suite {@code original} that may fail for a known reason. It must then pass alone, on one store.
     *
     * @param message what the suite prints when the test fails for that reason
     */
    private record Repeatable(String test, String message, int attempts) {
        boolean isIn(String line) {
            return line.matches("\\w+ " + test + "[/ ].*");
        }
    }

    private static final Repeatable ONE_MEMBER =
            new Repeatable("common/TestMemberList", "should have 1 item(s), but has 3", 1);

    /**
     * A change of the leader extends a lease, also in etcd. This test waits longer when it sees such a change, which it cannot
     * on a server that it has not started.
     */
    private static final Repeatable ONE_LEADER =
            new Repeatable("common/TestLeaseGrantTimeToLiveExpired", "expected: -1", 1);

    /**
     * The suite ends a test after 60 s, and these eight cases take 42 s on etcd. Each cuts its connection right after a write.
     * Here the first keep-alive is a write too, and a client that has missed its response waits 4 s longer.
     */
    private static final Repeatable TIME_LIMIT =
            new Repeatable("lease/TestLeasingSessionExpireCancel", "fail lease/TestLeasingSessionExpireCancel (60.", 6);

    @Test
    void followerAnswersAsTheOriginal() throws IOException, InterruptedException {
        try (EtcdCluster etcd = start("etcd-suites")) {
            ServerProcess leader = etcd.cluster().leaderOf("any");
            Process suites = run(other(etcd, leader), "etcd-suites.log");

            assertThat(suites.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).isTrue();

            check(suites, "etcd-suites.log", List.of(ONE_MEMBER, TIME_LIMIT));
        }
    }

    /** Clients notice nothing when another store takes over, as in a rollout. */
    @Test
    void leaderMayChangeAtAnyTime() throws IOException, InterruptedException {
        try (EtcdCluster etcd = start("etcd-suites-moves")) {
            Process suites = run(etcd.cluster().stores().getFirst(), "etcd-suites-moves.log");
            int moves = 0;

            while (!suites.waitFor(MOVE_EVERY_S, TimeUnit.SECONDS)) {
                etcd.lead(other(etcd, etcd.cluster().leaderOf("any")));
                moves++;
            }

            check(suites, "etcd-suites-moves.log", List.of(ONE_MEMBER, TIME_LIMIT, ONE_LEADER));
            assertThat(moves).isPositive();
        }
    }

    private static EtcdCluster start(String name) {
        Assumptions.assumeTrue(
                System.getenv(PROGRAM) != null,
                () -> "SKIPPED: " + PROGRAM + " is not set to a program that judges servers with etcd's API");
        return EtcdCluster.start(name).finalized();
    }

    /** The store after this one. */
    private static ServerProcess other(EtcdCluster etcd, ServerProcess store) {
        List<ServerProcess> stores = etcd.cluster().stores();
        return stores.get((stores.indexOf(store) + 1) % stores.size());
    }

    private static Process run(ServerProcess store, String output) throws IOException {
        return suites(store, SUITES, output).start();
    }

    private static ProcessBuilder suites(ServerProcess store, String names, String output) {
        List<String> command = new ArrayList<>(List.of(System.getenv(PROGRAM)));
        command.addAll(List.of(names.split(",")));
        ProcessBuilder suites = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", output).toFile());
        suites.environment().put("ENDPOINT", EtcdCluster.url(store));
        return suites;
    }

    /** All tests must pass, those of {@code repeatable} at least when they are repeated on one store. */
    private static void check(Process suites, String output, List<Repeatable> repeatable)
            throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(Path.of("target", output));
        String notPassed =
                lines.stream().filter(line -> !line.startsWith("pass ")).collect(Collectors.joining("\n"));
        List<String> failed =
                lines.stream().filter(line -> line.startsWith("fail ")).toList();
        List<Repeatable> repeated = repeatable.stream()
                .filter(each -> failed.stream().anyMatch(each::isIn))
                .toList();
        if (repeated.isEmpty() || repeated.size() < failed.size()) {
            assertThat(suites.exitValue()).as(notPassed).isZero();
            return;
        }
        assertThat(lines)
                .as(notPassed)
                .filteredOn(line -> line.matches("\\d+ passed, (0|" + failed.size() + ") failed, \\d+ skipped"))
                .hasSameSizeAs(SUITES.split(","));
        for (Repeatable each : repeated) {
            assertThat(notPassed).contains(each.message());
            passesOnOneStore(each);
        }
    }

    private static void passesOnOneStore(Repeatable repeated) throws IOException, InterruptedException {
        String output = "etcd-suites-one.log";
        try (EtcdCluster etcd = EtcdCluster.start("etcd-suites-one", 1).finalized()) {
            ProcessBuilder one = suites(etcd.cluster().stores().getFirst(), "original", output);
            one.environment().put("ONLY", "^" + repeated.test() + "$");
            String text = repeated.message();
            for (int i = 0; i < repeated.attempts() && text.contains(repeated.message()); i++) {
                assertThat(one.start().waitFor(MINUTES_MAX, TimeUnit.MINUTES)).isTrue();
                text = Files.readString(Path.of("target", output));
            }

            assertThat(text).containsPattern("\\n[1-9]\\d* passed, 0 failed");
        }
    }
}
