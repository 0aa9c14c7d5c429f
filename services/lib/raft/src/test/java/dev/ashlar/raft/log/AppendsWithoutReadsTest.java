package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The kernel reads a page before it changes a part of it, unless the page is cached. */
class AppendsWithoutReadsTest {
    private static final int PAGE_BYTES = 4 << 10;

    /** The segment ends within a page. */
    private static final LogOptions OPTIONS = new LogOptions((64 << 10) + 1_000, 1 << 20, 0);

    @TempDir
    Path dir;

    @Test
    void appendsToSegmentsThatHaveLeftTheCacheReadNoPage() throws IOException {
        ColdDisk disk = new ColdDisk();
        Random random = new Random(1);

        try (SharedLog log = SharedLog.open(dir, OPTIONS, disk)) {
            log.writeGroup(1, LogModel.local(1), true, List.of(), List.of());
            for (int index = 1; index <= 2_000; index++) {
                log.append(1, index, 1, (byte) 0, new byte[random.nextInt(index % 10 == 0 ? 10_000 : 200)]);
                log.seal().run();
                log.probe().run();
            }
        }

        assertThat(disk.reads).isEmpty();
        assertThat(disk.cached).hasSizeGreaterThan(300);
        assertThat(disk.overwrittenRecords).isEmpty();
        assertThat(SharedLog.replicas(dir)).containsOnlyKeys(1);
    }

    /** A disk that caches only the first page of a new segment, which has its header. */
    private static final class ColdDisk extends Disk {
        private record Page(Path file, long number) {}

        final Set<Page> cached = new HashSet<>();
        final List<Page> reads = new ArrayList<>();
        final List<Page> overwrittenRecords = new ArrayList<>();

        @Override
        void write(Path file, FileChannel channel, ByteBuffer bytes, long at) throws IOException {
            if (file.toString().endsWith(".wal")) {
                long end = at + bytes.remaining();
                for (long from = at - at % PAGE_BYTES; from < end; from += PAGE_BYTES) {
                    Page page = new Page(file, from / PAGE_BYTES);
                    boolean isWhole = at <= from && end >= Math.min(from + PAGE_BYTES, channel.size());
                    if (cached.add(page) && from > 0 && !isWhole) {
                        reads.add(page);
                    }
                }
                ByteBuffer old = ByteBuffer.allocate(bytes.remaining());
                channel.read(old, at);
                for (int i = 0; i < old.capacity(); i++) {
                    if (old.get(i) != 0 && old.get(i) != bytes.get(bytes.position() + i)) {
                        overwrittenRecords.add(new Page(file, (at + i) / PAGE_BYTES));
                    }
                }
            }
            super.write(file, channel, bytes, at);
        }

        @Override
        void force(Path file, FileChannel channel, boolean metadata) {}

        @Override
        void forceDirectory(Path directory) {}
    }
}
