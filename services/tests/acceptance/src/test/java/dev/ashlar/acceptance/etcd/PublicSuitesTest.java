package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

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

    @Test
    void followerAnswersAsTheOriginal() throws IOException, InterruptedException {
        try (EtcdCluster etcd = start("etcd-suites")) {
            ServerProcess leader = etcd.cluster().leaderOf("any");
            Process suites = run(other(etcd, leader), "etcd-suites.log");

            assertThat(suites.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).isTrue();

            check(suites, "etcd-suites.log");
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

            check(suites, "etcd-suites-moves.log");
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
        List<String> command = new ArrayList<>(List.of(System.getenv(PROGRAM)));
        command.addAll(List.of(SUITES.split(",")));
        ProcessBuilder suites = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", output).toFile());
        suites.environment().put("ENDPOINT", EtcdCluster.url(store));
        return suites.start();
    }

    private static void check(Process suites, String output) throws IOException {
        String failures = String.join(
                "\n",
                Files.readAllLines(Path.of("target", output)).stream()
                        .filter(line -> !line.startsWith("pass "))
                        .toList());
        assertThat(suites.exitValue()).as(failures).isZero();
    }
}
