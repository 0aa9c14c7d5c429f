package dev.ashlar.raft.engine;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.Command.Priority;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.raft.CommandCosts.Cost;
import dev.ashlar.raft.CommandCosts.Work;

import static org.assertj.core.api.Assertions.assertThat;

class CommandQueueTest {
    private static final int QUIET = 1;
    private static final int NOISY = 2;
    private static final Work HEAVY = new Work(50_000, 0, true);

    private record Measurement(List<Command> commands, boolean isSettled, CompletableFuture<List<Cost>> result) {}

    private final Queue<Measurement> measurements = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();
    private final CommandQueue queue = new CommandQueue(
            new CommandCosts() {
                @Override
                public boolean needsMeasuring(Command command) {
                    return command.toString().startsWith("delete");
                }

                @Override
                public CompletableFuture<List<Cost>> measure(List<Command> commands, boolean isSettled) {
                    Measurement measurement = new Measurement(commands, isSettled, new CompletableFuture<>());
                    measurements.add(measurement);
                    return measurement.result();
                }
            },
            Runnable::run);
    private long nowNanos;

    /** Hundreds of long commands in one entry would block the shard for minutes (S8). */
    @Test
    void aLongCommandIsTheLastOfItsEntry() {
        for (int number = 1; number <= 7; number++) {
            offer(QUIET, "put", number == 3 || number == 4 ? Limits.ENTRY_ROWS_MAX : 1);
        }

        assertThat(entries()).extracting(List::size).containsExactly(3, 1, 3);
    }

    @Test
    void tenantsThatComeAndGoAreForgotten() {
        for (int tenant = 0; tenant < 1_000; tenant++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            offer(tenant, "put", 1);
            assertThat(next()).containsExactly("put");
            queue.forgetUnusedTenants(nowNanos);
        }
        assertThat(queue.tenantCount()).isBetween(60, 120);

        queue.forgetUnusedTenants(nowNanos + TimeUnit.MINUTES.toNanos(1));

        assertThat(queue.tenantCount()).isZero();
    }

    @Test
    void aTenantWithACommandIsNotForgotten() {
        offer(1, "put", 1);

        queue.forgetUnusedTenants(nowNanos + TimeUnit.MINUTES.toNanos(2));

        assertThat(queue.tenantCount()).isOne();
    }

    @Test
    void theRowsOfAnEntryAreBoundedTogether() {
        for (int number = 1; number <= 5; number++) {
            offer(QUIET, "txn", Limits.ENTRY_ROWS_MAX / 2 + 1);
        }

        assertThat(entries()).extracting(List::size).containsExactly(2, 2, 1);
    }

    /** The parts must be applied together, so they share an entry; a full batch never takes only some of them. */
    @Test
    void aQuietTenantDoesNotWaitForTheBacklogOfAnother() {
        IntStream.range(0, 900).forEach(i -> offer(NOISY, "txn", 128));
        next();

        offer(QUIET, "put", 1);

        assertThat(next()).startsWith("put");
    }

    @Test
    void anEntryIsShorterWhenTenantsShareIt() {
        IntStream.range(0, 900).forEach(i -> offer(NOISY, "txn", 128));
        assertThat(next()).hasSize(Limits.ENTRY_ROWS_MAX / 128);

        offer(QUIET, "put", 1);

        assertThat(next()).hasSize(1 + EntryDraft.SHARED_ROWS_MAX / 128);
        assertThat(next()).hasSize(Limits.ENTRY_ROWS_MAX / 128);
    }

    @Test
    void tenantsShareTheMeasuredTimeAndNotTheNumberOfCommands() {
        for (int i = 0; i < 200; i++) {
            offer(NOISY, "slow", Limits.ENTRY_ROWS_MAX).nanos = 10_000_000;
            offer(QUIET, "fast", Limits.ENTRY_ROWS_MAX).nanos = 1_000_000;
        }

        assertThat(Collections.frequency(entries().subList(0, 110), List.of("slow")))
                .isBetween(9, 11);
    }

    @Test
    void keepAlivesGetTheFirstHalfOfAnEntryByTenantInTurn() {
        for (int i = 0; i < 1_000; i++) {
            offer(NOISY, "put", 1);
            offer(NOISY, "keep", 1);
        }
        offer(QUIET, "keep quiet", 1);

        List<String> entry = next();

        assertThat(entry).startsWith("keep", "keep quiet");
        assertThat(entry.indexOf("put")).isEqualTo(Limits.BATCH_COMMANDS_MAX / 2);
    }

    @Test
    void keepAlivesDoNotKeepTheLargestCommandOut() {
        offer(QUIET, "keep", 1);
        queue.offer(new Named(NOISY, "large", 1, Limits.STORED_VALUE_BYTES_MAX), nowNanos);

        assertThat(next()).containsExactly("keep", "large");
    }

    @Test
    void anExpiryOvertakesOnlyCommandsThatAreNotMeasuredYet() {
        offer(NOISY, "delete", 1);
        take();
        offer(NOISY, "put", 1);
        offer(NOISY, "expire", 1);
        offer(NOISY, "keep", 1);
        offer(QUIET, "other", 1);

        assertThat(next()).containsExactly("keep", "other");
        measured(new Work(1, 0, false));
        assertThat(next()).containsExactly("delete", "expire", "put");
    }

    /** Regression: 64 leases of long keys shared an entry, whose rows did not fit the heap. */
    @Test
    void theMemoryOfAnEntryIsBoundedTogether() {
        IntStream.range(0, 3).forEach(i -> offer(NOISY, "delete", 1));
        take();

        Work lease = new Work(30, Limits.ENTRY_MEMORY_BYTES_MAX / 2, false);
        measured(lease, lease, lease);

        assertThat(entries()).extracting(List::size).containsExactly(2, 1);
    }

    @Test
    void aHeavyCommandIsAloneInFlightAndLightOnesGoBeforeTheNext() {
        offer(QUIET, "put", 1);
        offer(NOISY, "delete", 1);
        offer(NOISY + 1, "delete", 1);
        EntryDraft light = take();
        measured(HEAVY);
        measured(HEAVY);

        assertThat(take().isEmpty()).isTrue();
        queue.completed(light);
        EntryDraft heavy = take();
        offer(QUIET, "put", 1);
        IntStream.range(0, 600).forEach(i -> offer(QUIET, "keep", 1));

        assertThat(heavy.chosen()).hasSize(1);
        assertThat(queue.mayPropose()).isFalse();
        queue.completed(heavy);
        assertThat(next()).contains("put", "keep");
        assertThat(next()).containsOnly("keep");
        offer(QUIET, "keep", 1);
        assertThat(next()).containsExactly("delete");
    }

    @Test
    void aTrickleOfLightCommandsDoesNotStarveAHeavyOne() {
        offer(NOISY, "compare", Limits.ENTRY_ROWS_MAX).nanos = 1_000_000_000;
        next();
        offer(NOISY, "compare", Limits.ENTRY_ROWS_MAX);

        do {
            nowNanos += 5_000_000;
            offer(QUIET, "put", 1);
        } while (next().contains("put") && failures.isEmpty());

        assertThat(TimeUnit.NANOSECONDS.toMillis(nowNanos)).isBetween(1_000L, 4_000L);
    }

    @Test
    void aLightCommandThatNeedsMeasuringGoesBeforeTheNextHeavyOne() {
        IntStream.range(0, 3).forEach(i -> offer(NOISY, "compare", Limits.ENTRY_ROWS_MAX).nanos = 100_000_000);
        next();
        EntryDraft heavy = take();
        offer(QUIET, "delete", 1);

        queue.completed(heavy);

        assertThat(next()).isEmpty();
        measured(new Work(1, 0, false));
        assertThat(entries()).containsExactly(List.of("delete"), List.of("compare"));
    }

    @Test
    void aRangeIsHeavyWhenTheLastOneOfItsTenantWasSlow() {
        offer(NOISY, "compare", Limits.ENTRY_ROWS_MAX).nanos = 100_000_000;
        next();
        offer(NOISY, "compare", Limits.ENTRY_ROWS_MAX);

        take();

        assertThat(queue.mayPropose()).isFalse();
    }

    @Test
    void aLargeDeletionIsMeasuredAgainWhenItsTenantHasNothingInFlight() {
        offer(NOISY, "put", 1);
        offer(NOISY, "delete", 1);
        offer(NOISY, "last", 1);
        EntryDraft put = take();
        assertThat(measured().isSettled()).isFalse();
        take();
        assertThat(measurements).isEmpty();

        queue.completed(put);
        take();

        assertThat(measured(new CommandCosts.Refused(() -> failures.add("too large")))
                        .isSettled())
                .isTrue();
        assertThat(failures).containsExactly("too large");
        assertThat(entries()).containsExactly(List.of("last"));
    }

    @Test
    void aNewLeaderMeasuresNothingBeforeItHasAppliedTheEarlierTerms() {
        offer(NOISY, "delete", 1);

        assertThat(queue.take(nowNanos, false).isEmpty()).isTrue();
        assertThat(measurements).isEmpty();
    }

    @Test
    void aFullQueueRefusesTheNewestCommandOfItsLargestTenant() {
        IntStream.range(0, Limits.SHARD_QUEUE_COMMANDS_MAX).forEach(i -> offer(NOISY, "put" + i, 1));

        offer(NOISY, "more", 1);
        offer(QUIET, "quiet", 1);
        offer(NOISY, "keep", 1);

        assertThat(failures).containsExactly("more OVERLOADED", "put8191 OVERLOADED", "put8190 OVERLOADED");
        assertThat(next()).contains("quiet", "keep");
    }

    @Test
    void aCommandPastItsDeadlineIsDropped() {
        offer(NOISY, "late", 1);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS + 1);
        offer(NOISY, "put", 1);

        assertThat(next()).containsExactly("put");
        assertThat(failures).containsExactly("late OVERLOADED");
    }

    @Test
    void everyCommandHasOneOutcomeWhateverHappensInBetween() {
        Random random = new Random(1);
        List<String> offered = new ArrayList<>();
        List<String> outcomes = new ArrayList<>();
        Queue<EntryDraft> inFlight = new ArrayDeque<>();

        for (int step = 0; step < 60_000; step++) {
            int action = random.nextInt(100);
            if (action < 20 && step < 40_000) {
                offered.add(List.of("put", "keep", "expire", "delete").get(random.nextInt(4)) + step);
                offer(random.nextInt(4), offered.getLast(), random.nextInt(3_000)).nanos = random.nextInt(30_000_000);
            } else if (action == 20 && step < 30_000) {
                queue.failAll(Command.Failure.NOT_LEADER);
            } else if (action < 40 && !measurements.isEmpty()) {
                Command first = measurements.element().commands().getFirst();
                switch (random.nextInt(measurements.element().isSettled() ? 3 : 4)) {
                    case 0 -> measured(new Work(1, 0, random.nextBoolean()));
                    case 1 -> measured(new CommandCosts.Refused(() -> outcomes.add(first.toString())));
                    case 2 -> measurements.remove().result().completeExceptionally(new IOException("closed"));
                    default -> measured();
                }
            } else if (action < 70 && !inFlight.isEmpty()) {
                outcomes.addAll(names(inFlight.element()));
                queue.completed(inFlight.remove());
            } else if (queue.mayPropose()) {
                Optional.of(take()).filter(entry -> !entry.isEmpty()).ifPresent(inFlight::add);
            }
        }

        failures.forEach(failure -> outcomes.add(failure.substring(0, failure.indexOf(' '))));
        assertThat(outcomes.stream().sorted().toList())
                .isEqualTo(offered.stream().sorted().toList());
    }

    private Named offer(int tenant, String name, int rows) {
        Named command = new Named(tenant, name, rows, 1);
        queue.offer(command, nowNanos);
        return command;
    }

    private Measurement measured(Cost... costs) {
        Measurement oldest = measurements.remove();
        oldest.result().complete(List.of(costs));
        return oldest;
    }

    private EntryDraft take() {
        return queue.take(nowNanos, true);
    }

    /** Takes an entry and completes it. */
    private List<String> next() {
        EntryDraft entry = take();
        if (!entry.isEmpty()) {
            queue.completed(entry);
        }
        return names(entry);
    }

    private static List<String> names(EntryDraft entry) {
        return entry.batch().origins().stream().map(Command::toString).toList();
    }

    private List<List<String>> entries() {
        return Stream.generate(this::next).takeWhile(entry -> !entry.isEmpty()).toList();
    }

    /** A command whose name begins with its kind. */
    private final class Named implements Command {
        private final int tenant;
        private final String name;
        private final int rows;
        private final byte[] bytes;
        long nanos;

        Named(int tenant, String name, int rows, int bytes) {
            this.tenant = tenant;
            this.name = name;
            this.rows = rows;
            this.bytes = new byte[bytes];
        }

        @Override
        public byte[] bytes() {
            return bytes;
        }

        @Override
        public int rows() {
            return rows;
        }

        @Override
        public int tenant() {
            return tenant;
        }

        @Override
        public Priority priority() {
            return name.startsWith("keep")
                    ? Priority.KEEP_ALIVE
                    : name.startsWith("expire") ? Priority.EXPIRY : Priority.NORMAL;
        }

        @Override
        public long appliedNanos() {
            return nanos;
        }

        @Override
        public void failed(Failure failure) {
            failures.add(name + " " + failure);
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
