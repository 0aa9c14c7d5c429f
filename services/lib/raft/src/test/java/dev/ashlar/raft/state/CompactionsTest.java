package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RateLimiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
class CompactionsTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void rowsThatWereDeletedBeforeARestartLeaveTheDisk() throws Exception {
        try (StateFixture fixture = new StateFixture()) {
            try (Register register = fixture.open("state")) {
                fill(register, 1_500);
                compact(register).get();
                StateFixture.turn(
                        register,
                        1_501,
                        IntStream.rangeClosed(2, 1_500).mapToObj(i -> i + "=").toArray(String[]::new));
            }
            try (Register register = fixture.open("state")) {
                register.database().compactions().requestCheck().get(2, TimeUnit.MINUTES);

                assertThat(register.fileBytes()).isLessThan(1 << 20);
                assertThat(register.raw("1")).isPresent();
            }
        }
    }

    @Test
    void scansCauseACompactionOnlyWhenTheyHaveCostAboutAsMuch() throws Exception {
        try (StateFixture fixture = new StateFixture();
                Register register = fixture.open("state")) {
            fill(register, 200);
            compact(register).get();
            StateFixture.turn(
                    register,
                    201,
                    IntStream.rangeClosed(2, 200).mapToObj(i -> i + "=").toArray(String[]::new));

            scan(register, 20_000);
            assertThat(register.fileBytes()).isGreaterThan(7 << 20);

            scan(register, 30_000);
            assertThat(register.fileBytes()).isLessThan(1 << 20);
        }
    }

    /** Reports a scan, and waits for the compaction that it may have requested. */
    private static void scan(Register register, long tombstones) throws Exception {
        Compactions compactions = register.database().compactions();
        var unused = register.database().walk(_ -> {
            compactions.scanned(Register.bytes("a"), Register.bytes("z"), 1, tombstones);
            return true;
        });
        compactions.requestCheck().get(2, TimeUnit.MINUTES);
    }

    @Test
    void aSnapshotThatIsAboutToBeInstalledCancelsACompaction(@TempDir Path directory) throws Exception {
        // At this rate the compaction takes seconds, first for its flush and then for itself.
        try (RocksResources resources = new RocksResources(new RocksResources.Budget(8 << 20, 64 << 20, 1));
                RateLimiter slow = new RateLimiter(1 << 20);
                Register register = open(resources, slow, directory.resolve("state"))) {
            fill(register, 60);
            CompletableFuture<Void> compaction = compact(register);
            await(() ->
                    register.live().callShort(db -> db.getLongProperty("rocksdb.num-entries-active-mem-table")) == 0);

            await(register::isReadyToInstall);

            assertThatThrownBy(compaction::get).hasMessageContaining("the state is being closed or replaced");
            StateFixture.turn(register, 61, "a=x");
            assertThat(register.value("a")).isEqualTo("x");
        }
    }

    private static Register open(RocksResources resources, RateLimiter limiter, Path directory) throws IOException {
        resources.options().setRateLimiter(limiter);
        return new Register(resources, directory);
    }

    @Test
    void afterABurstCompactionsGetATenthOfTheTime() {
        long longAgo = -1_000 * SECOND;

        assertThat(Compactor.next(10, longAgo, 0, 5 * SECOND)).isNegative();
        assertThat(Compactor.next(10, longAgo, 0, 15 * SECOND)).isEqualTo(50 * SECOND);
        assertThat(Compactor.next(10, 0, 0, SECOND)).isEqualTo(10 * SECOND);
    }

    @Test
    void anExplicitCompactionDoesNotWaitForThePause() throws Exception {
        Compactor paused = new Compactor(System.nanoTime() + TimeUnit.DAYS.toNanos(1), System.nanoTime());
        try (StateFixture fixture = new StateFixture();
                Register register = fixture.open("state")) {
            fill(register, 2);
            Compactions compactions = new Compactions(register.live(), paused, fixture.root, register::regions);
            compactions.start();
            CompletableFuture<Void> throttled = compactions.request(Register.bytes("a"), Register.bytes("z"));

            compactions.requestNow(Register.bytes("a"), Register.bytes("z")).get(2, TimeUnit.MINUTES);

            assertThat(register.fileBytes()).isPositive();
            assertThat(throttled).isNotDone();
        } finally {
            paused.close();
        }
    }

    /** Regression: a client that repeated its defragmentation kept the thread and the disk busy. */
    @Test
    void explicitCompactionsHavePausesOfTheirOwn() throws Exception {
        Compactor paused = new Compactor(System.nanoTime(), System.nanoTime() + TimeUnit.DAYS.toNanos(1));
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        CompletableFuture<Void> background = new CompletableFuture<>();
        try {
            paused.executeAwaited(() -> awaited.complete(null));
            paused.execute(() -> background.complete(null));

            background.get(2, TimeUnit.MINUTES);

            assertThat(awaited).isNotDone();
        } finally {
            paused.close();
        }
    }

    private static CompletableFuture<Void> compact(Register register) {
        return register.database().compactions().request(Register.bytes("a"), Register.bytes("z"));
    }

    /** Writes rows of 50,000 bytes that LZ4 cannot compress. */
    private static void fill(Register register, int rows) throws IOException {
        byte[] bytes = new byte[37_500];
        new Random(1).nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        for (int i = 1; i <= rows; i++) {
            StateFixture.turn(register, i, i + "=" + value);
        }
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(2, TimeUnit.MINUTES).until(condition);
    }
}
