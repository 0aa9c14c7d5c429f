package dev.ashlar.store.membership;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

class DiskTaskTest {
    private final List<String> done = new CopyOnWriteArrayList<>();

    @Test
    void theCallerWaitsForAFastDiskAndLearnsOfABug() throws InterruptedException {
        try (DiskTask task = new DiskTask("test", Duration.ofDays(1))) {
            task.run(() -> done.add("written"));

            assertThat(done).containsExactly("written");
            assertThatThrownBy(() -> task.run(() -> done.remove(7)))
                    .hasCauseInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> task.run(done::clear)).hasCauseInstanceOf(IndexOutOfBoundsException.class);
        }
    }

    @Test
    void aHangingDiskNeitherHoldsTheCallerNorQueuesWork() throws InterruptedException {
        Semaphore disk = new Semaphore(0);
        try (DiskTask task = new DiskTask("test", Duration.ofMillis(1))) {
            task.run(disk::acquireUninterruptibly);
            task.run(() -> done.add("skipped"));

            disk.release();

            await().until(() -> {
                task.run(() -> done.add("written"));
                return !done.isEmpty();
            });
            assertThat(done).containsOnly("written");
        }
    }
}
