package dev.ashlar.backup.file;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SteadySyncTest {
    private static final byte[] HALF = new byte[SteadySync.SYNC_BYTES / 2];

    private final AtomicInteger syncs = new AtomicInteger();

    @Test
    void writesContinueDuringASync() throws IOException {
        Semaphore disk = new Semaphore(0);
        SteadySync file = new SteadySync(OutputStream.nullOutputStream(), () -> {
            disk.acquireUninterruptibly();
            syncs.incrementAndGet();
        });

        write(file, 3);

        assertThat(syncs).hasValue(0);
        disk.release(3);
        write(file, 4);
        file.awaitSync();
        assertThat(syncs).hasValue(3);
    }

    @Test
    void aSyncThatFailsOnceFailsTheRestOfTheFile() throws IOException {
        SteadySync file = new SteadySync(OutputStream.nullOutputStream(), () -> {
            if (syncs.incrementAndGet() == 1) {
                throw new IOException("No space left on device");
            }
        });

        write(file, 2);

        assertThatThrownBy(() -> write(file, 2)).hasMessage("No space left on device");
        assertThatThrownBy(file::awaitSync).hasMessage("No space left on device");
    }

    private static void write(SteadySync file, int halves) throws IOException {
        for (int i = 0; i < halves; i++) {
            file.write(HALF, 0, HALF.length);
        }
    }
}
