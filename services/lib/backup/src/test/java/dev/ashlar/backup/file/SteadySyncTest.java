package dev.ashlar.backup.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SteadySyncTest {
    private static final byte[] CHUNK = new byte[SteadySync.SYNC_BYTES];

    private final ByteArrayOutputStream file = new ByteArrayOutputStream();

    @Test
    void writesContinueDuringASync() throws IOException {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();

        try (SteadySync out = new SteadySync(file, synced::join)) {
            out.write(CHUNK);
            out.write(CHUNK);
            synced.complete(true);
        }

        assertThat(file.size()).isEqualTo(2 * CHUNK.length);
    }

    @Test
    void aLaterSyncNeverHidesAFailedOne() throws IOException {
        AtomicInteger syncs = new AtomicInteger();
        SteadySync out = new SteadySync(file, () -> {
            if (syncs.incrementAndGet() == 1) {
                throw new IOException("No space left on device");
            }
        });

        out.write(CHUNK);

        assertThatIOException().isThrownBy(out::flush).withMessage("No space left on device");
        assertThatIOException().isThrownBy(() -> out.write(CHUNK));
        assertThatIOException().isThrownBy(out::close);
    }
}
