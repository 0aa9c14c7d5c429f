package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    private record Cases(long passed, long skipped) {}

    /**
     * The cases of each suite, without those of the known failures and of {@link #SKIPS_ITSELF}. Most skipped cases of {@code
     * original} need a server that the test starts itself.
     */
    private static final Map<String, Cases> CASES = Map.of(
            "clients", new Cases(126, 0),
            "gateway", new Cases(37, 0),
            "etcdctl", new Cases(24, 0),
            "kubernetes", new Cases(903, 4),
            "original", new Cases(397, 268));

    /** This test skips itself if an event arrives before the connection is cut. */
    private static final String SKIPS_ITSELF = "watch/TestWatchResumeAfterDisconnect";

    /**
     * A test of the suite {@code original} that may fail for a known reason.
     *
     * @param message what the suite prints when the test fails for that reason
     * @param passesOnOneStore whether the reason does not apply to a single store, where the test must then pass
     */
    private record KnownFailure(String test, String message, boolean passesOnOneStore) {
        boolean isIn(String line) {
            return line.matches("\\w+ " + test + "[/ ].*");
        }
    }

    private static final KnownFailure ONE_MEMBER =
            new KnownFailure("common/TestMemberList", "should have 1 item(s), but has 3", true);

    /**
     * A change of the leader extends a lease, also in etcd. This test waits longer when it sees such a change, which it cannot
     * on a server that it has not started.
     */
    private static final KnownFailure ONE_LEADER =
            new KnownFailure("common/TestLeaseGrantTimeToLiveExpired", "expected: -1", true);

    /**
     * The suite ends a test after 60 s, and these eight cases take 42 s on etcd. Each cuts its connection right after a write.
     * Here the first keep-alive is a write too, and a client that has missed its response waits 4 s longer.
     * docs/etcd.md lists that write as a difference.
     */
    private static final KnownFailure TIME_LIMIT = new KnownFailure(
            "lease/TestLeasingSessionExpireCancel", "fail lease/TestLeasingSessionExpireCancel (60.", false);

    /**
     * These tests cut their own connections, and mean to ignore the reset. They expect "read: connection reset by peer", but
     * their version of gRPC omits "read: ", so they also fail on etcd in some runs. Such a run proves nothing, and is repeated.
     */
    private static final List<String> MISS_RESETS = List.of(
            "integration/TestRevisionMonotonicWithRestarts", "integration/TestRevisionMonotonicWithLeaderRestarts");

    private static final String RESET = "error reading from server: connection reset by peer";
    private static final int REPETITIONS_MAX = 10;

    /** Waits for the end of the suites, and meanwhile does what the test is about. */
    private interface Waiting {
        void until(Process suites) throws InterruptedException;
    }

    @Test
    void followerAnswersAsTheOriginal() throws IOException, InterruptedException {
        try (EtcdCluster etcd = start("etcd-suites")) {
            ServerProcess follower = other(etcd, etcd.cluster().leaderOf("any"));

            judge(follower, Process::waitFor, "etcd-suites.log", List.of(ONE_MEMBER, TIME_LIMIT));
        }
    }

    /** Clients notice nothing when another store takes over, as in a rollout. */
    @Test
    void leaderMayChangeAtAnyTime() throws IOException, InterruptedException {
        try (EtcdCluster etcd = start("etcd-suites-moves")) {
            Waiting moving = suites -> {
                int moves = 0;
                while (!suites.waitFor(MOVE_EVERY_S, TimeUnit.SECONDS)) {
                    etcd.lead(other(etcd, etcd.cluster().leaderOf("any")));
                    moves++;
                }
                assertThat(moves).as("changes of the leader").isPositive();
            };

            judge(
                    etcd.cluster().stores().getFirst(),
                    moving,
                    "etcd-suites-moves.log",
                    List.of(ONE_MEMBER, TIME_LIMIT, ONE_LEADER));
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

    private static void judge(ServerProcess store, Waiting waiting, String output, List<KnownFailure> known)
            throws IOException, InterruptedException {
        Process suites = startLimited(suites(store, SUITES, output));
        waiting.until(suites);
        List<String> lines = Files.readAllLines(Path.of("target", output));
        List<String> repeated =
                MISS_RESETS.stream().filter(test -> failedByReset(test, lines)).toList();
        for (String test : repeated) {
            passesWhenRepeated(test, store, waiting);
        }
        check(suites, lines, known, repeated);
    }

    /** Whether the test has failed, and each error in its output is a reset. */
    private static boolean failedByReset(String test, List<String> lines) {
        List<String> output = lines.stream()
                .dropWhile(line -> !line.startsWith("fail " + test + " "))
                .skip(1)
                .takeWhile(line -> line.startsWith(" "))
                .map(String::strip)
                .toList();
        List<Integer> errors = IntStream.range(0, output.size())
                .filter(i -> output.get(i).startsWith("Error:"))
                .boxed()
                .toList();
        return !errors.isEmpty()
                && errors.stream()
                        .allMatch(
                                i -> i + 1 < output.size() && output.get(i + 1).endsWith(RESET));
    }

    private static void passesWhenRepeated(String test, ServerProcess store, Waiting waiting)
            throws IOException, InterruptedException {
        String output = "etcd-suites-repeated.log";
        List<String> lines;
        int repetitions = 0;
        do {
            waiting.until(startLimited(only(test, store, output)));
            lines = Files.readAllLines(Path.of("target", output));
            repetitions++;
        } while (failedByReset(test, lines) && repetitions < REPETITIONS_MAX);
        assertThat(lines).as("repetition %d", repetitions).anyMatch(line -> line.startsWith("pass " + test + " "));
    }

    /** Starts a process that is killed, with its descendants, after {@value #MINUTES_MAX} minutes. */
    private static Process startLimited(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        process.onExit().orTimeout(MINUTES_MAX, TimeUnit.MINUTES).exceptionally(_ -> {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            return process;
        });
        return process;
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

    /** One test of the suite {@code original}. */
    private static ProcessBuilder only(String test, ServerProcess store, String output) {
        ProcessBuilder one = suites(store, "original", output);
        one.environment().put("ONLY", "^" + test + "$");
        return one;
    }

    /** Every suite must have ended, with no other failures than the known ones and those of tests that passed when repeated. */
    private static void check(Process suites, List<String> lines, List<KnownFailure> known, List<String> repeated)
            throws IOException, InterruptedException {
        String notPassed =
                lines.stream().filter(line -> !line.startsWith("pass ")).collect(Collectors.joining("\n"));
        checkNoCaseIsMissing(lines, notPassed, repeated);
        List<String> failed =
                lines.stream().filter(line -> line.startsWith("fail ")).toList();
        List<KnownFailure> seen = known.stream()
                .filter(each -> failed.stream().anyMatch(each::isIn))
                .toList();
        if (failed.isEmpty() || seen.size() + repeated.size() < failed.size()) {
            assertThat(suites.exitValue()).as(notPassed).isZero();
            return;
        }
        assertThat(lines)
                .as(notPassed)
                .filteredOn(line -> line.matches("\\d+ passed, (0|" + failed.size() + ") failed, \\d+ skipped"))
                .hasSameSizeAs(SUITES.split(","));
        for (KnownFailure each : seen) {
            assertThat(notPassed).contains(each.message());
            if (each.passesOnOneStore()) {
                passesOnOneStore(each);
            }
        }
    }

    /** The suites skip a case when the server does not know its call, and still succeed. */
    private static void checkNoCaseIsMissing(List<String> lines, String notPassed, List<String> repeated) {
        List<Cases> counted = new ArrayList<>();
        int from = 0;
        for (int to = 0; to < lines.size(); to++) {
            if (lines.get(to).matches("\\d+ passed, \\d+ failed, \\d+ skipped")) {
                List<String> suite = lines.subList(from, to);
                long passedLater = repeated.stream()
                        .mapToLong(test -> count(suite, "fail " + test + " "))
                        .sum();
                counted.add(new Cases(count(suite, "pass ") + passedLater, count(suite, "skip ")));
                from = to;
            }
        }
        assertThat(counted)
                .as(notPassed)
                .isEqualTo(Stream.of(SUITES.split(",")).map(CASES::get).toList());
        assertThat(lines).noneMatch(line -> line.matches("skip \\S+: the server has no RangeStream"));
    }

    private static long count(List<String> lines, String outcome) {
        return lines.stream()
                .filter(line -> line.startsWith(outcome) && !line.startsWith(outcome + SKIPS_ITSELF))
                .filter(line -> Stream.of(ONE_MEMBER, ONE_LEADER, TIME_LIMIT).noneMatch(known -> known.isIn(line)))
                .count();
    }

    private static void passesOnOneStore(KnownFailure failure) throws IOException, InterruptedException {
        String output = "etcd-suites-one.log";
        try (EtcdCluster etcd = EtcdCluster.start("etcd-suites-one", 1).finalized()) {
            startLimited(only(failure.test(), etcd.cluster().stores().getFirst(), output))
                    .waitFor();
            assertThat(Files.readString(Path.of("target", output))).containsPattern("\\n[1-9]\\d* passed, 0 failed");
        }
    }
}
