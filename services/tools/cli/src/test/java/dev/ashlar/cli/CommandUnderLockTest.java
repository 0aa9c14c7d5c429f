package dev.ashlar.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What {@code ashlar lock NAME -- COMMAND} promises: nobody else runs under the lock while the command does. */
@Timeout(120)
@Tag("slow")
class CommandUnderLockTest {
    /** Starts another process, tells its pid, and waits for it. */
    private static final String WORK = "exec > /dev/null 2>&1 < /dev/null; sleep 600 & echo $! > '%s'; wait";

    @TempDir
    Path folder;

    private final LockingStore store = new LockingStore();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void close() throws IOException {
        worker().ifPresent(ProcessHandle::destroyForcibly);
        store.close();
        threads.shutdownNow();
    }

    private CompletableFuture<Ran> start(String ttl, String script) {
        return CompletableFuture.supplyAsync(
                () -> Ran.ashlar("lock", "l", "-e", store.url(), "--ttl", ttl, "--", "sh", "-c", script), threads);
    }

    /** Returns when the command runs; it succeeds when there is a file {@link #end}. */
    private CompletableFuture<Ran> startUntilEnd() {
        Path begun = folder.resolve("begun");
        CompletableFuture<Ran> run =
                start("30s", "echo > '" + begun + "'; until [ -e '" + end() + "' ]; do sleep 0.05; done");
        await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(begun));
        return run;
    }

    private Path end() {
        return folder.resolve("end");
    }

    private Path told() {
        return folder.resolve("told");
    }

    private String work() {
        return WORK.formatted(told());
    }

    /** What the command has started, while it runs; one that has ended and is not reaped has no program any more. */
    private Optional<ProcessHandle> worker() throws IOException {
        String text = Files.exists(told()) ? Files.readString(told()) : "";
        return Optional.of(text)
                .filter(pid -> pid.endsWith("\n"))
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())))
                .filter(process -> process.info().command().isPresent());
    }

    private void awaitWork() {
        await().atMost(Duration.ofSeconds(60)).until(() -> worker().isPresent());
    }

    private void awaitNoWork() {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> worker().isEmpty());
    }

    /** Regression: two containers with the same host name and process id held one lock under one token. */
    @Test
    void twoOfOneHostAndProcessIdDoNotShareALock() throws Exception {
        CompletableFuture<Ran> first = startUntilEnd();
        Ran second = Ran.ashlar("lock", "l", "-e", store.url(), "--", "true");
        Files.createFile(end());
        assertThat(second.exit()).isEqualTo(ExitCode.REFUSED.number());
        assertThat(first.get(60, TimeUnit.SECONDS).exit()).isZero();
        assertThat(store.owner()).isEmpty();
    }

    @Test
    void twoRunsWithOneOwnerExcludeEachOther() throws IOException {
        Path begun = folder.resolve("begun");
        String script = "echo > '" + begun + "'; until [ -e '" + end() + "' ]; do sleep 0.05; done";
        CompletableFuture<Ran> first = CompletableFuture.supplyAsync(
                () -> Ran.ashlar("lock", "l", "--owner", "cron", "-e", store.url(), "--", "sh", "-c", script), threads);
        await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(begun));

        Ran second = Ran.ashlar("lock", "l", "--owner", "cron", "-e", store.url(), "--", "true");
        Files.createFile(end());

        assertThat(second.exit()).isEqualTo(ExitCode.REFUSED.number());
        assertThat(second.err()).contains("held by 'cron/");
        assertThat(first.join().exit()).isZero();
    }

    /** Regression: with a short TTL, the first store used up the whole time of each renewal. */
    @Test
    void aShortLockIsHeldWhileTheFirstStoreIsFrozen() {
        try (LockingStore frozen = new LockingStore()) {
            frozen.fallSilent();

            Ran ran = Ran.ashlar(
                    "lock",
                    "l",
                    "-e",
                    frozen.url() + "," + store.url(),
                    "--ttl",
                    "6s",
                    "--timeout",
                    "5s",
                    "--",
                    "true");

            assertThat(ran.exit()).as(ran.err()).isZero();
            assertThat(store.owner()).isEmpty();
        }
    }

    /** Regression: the command ran on after its lock had expired and another process held it. */
    @Test
    void itEndsBeforeTheLockDoesWhenNoStoreAnswers() throws Exception {
        Duration ttl = Duration.ofSeconds(9);
        CompletableFuture<Ran> run = start(ttl.toSeconds() + "s", work());
        awaitWork();
        store.fallSilent();
        // Not the end of the whole call, which still tries to release the lock.
        awaitNoWork();
        assertThat(Duration.ofNanos(System.nanoTime() - store.grantedNanos())).isLessThan(ttl);
        Ran ran = run.get(60, TimeUnit.SECONDS);
        assertThat(ran.exit()).isEqualTo(128 + 15);
        assertThat(ran.err()).contains("told to end");
    }

    /** Regression: the command ran on after its lock had expired, and a lock acquired meanwhile was never released. */
    @Test
    void itIsEndedByForceWhenItDoesNotListen() throws Exception {
        CompletableFuture<Ran> run = start("6s", "trap '' TERM; " + work());
        awaitWork();
        store.forget();
        assertThat(run.get(60, TimeUnit.SECONDS).exit()).isEqualTo(128 + 9);
        awaitNoWork();
        // The renewal is fenced, so it has not acquired the lock again.
        assertThat(store.owner()).isEmpty();
    }

    @Test
    void aCommandThatEndsGracefullyAfterTheLossIsNoSuccess() throws Exception {
        CompletableFuture<Ran> run = start("6s", "trap 'exit 0' TERM; " + work());
        awaitWork();

        store.forget();

        assertThat(run.get(60, TimeUnit.SECONDS).exit()).isEqualTo(ExitCode.REFUSED.number());
    }

    /** Regression: a killed {@code ashlar lock} left its command running while another process acquired the lock. */
    @Test
    void itEndsWithTheProcessThatHoldsTheLock() throws Exception {
        Process ashlar = new ProcessBuilder(Stream.concat(
                                Stream.of(
                                        Path.of(System.getProperty("java.home"), "bin", "java")
                                                .toString(),
                                        "-XX:TieredStopAtLevel=1",
                                        "-cp",
                                        System.getProperty("java.class.path"),
                                        Main.class.getName()),
                                Stream.of("lock", "l", "-e", store.url(), "--", "sh", "-c", work()))
                        .toList())
                .redirectErrorStream(true)
                .redirectOutput(new File(folder.toFile(), "output"))
                .start();
        try {
            awaitWork();
            ashlar.destroy();
            assertThat(ashlar.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            ashlar.destroyForcibly();
        }
        assertThat(worker()).isEmpty();
        assertThat(store.owner()).isEmpty();
        assertThat(Files.readString(folder.resolve("output"))).contains("told to end");
    }

    /**
     * Regression: a command that had succeeded counted as failed when its lock could not be released, and a scheduler
     * ran it again.
     */
    @Test
    void whatItDidCountsWhenTheLockCannotBeReleased() throws Exception {
        CompletableFuture<Ran> run = startUntilEnd();
        store.close();
        Files.createFile(end());
        Ran ran = run.get(60, TimeUnit.SECONDS);
        assertThat(ran.exit()).isZero();
        assertThat(ran.err()).contains("not released");
    }
}
