package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import dev.ashlar.common.disk.FileTree;

/** Plays seeded histories in parallel. It continues after a failure, and reports every failing seed at the end. */
final class SimSeries {
    private static final int PROGRESS_EVERY = 250;

    interface History {
        void play(long seed, Path directory) throws IOException;
    }

    private SimSeries() {}

    /** Each history gets an empty folder below {@code directory}. */
    static void play(long firstSeed, int count, Path directory, History history) {
        SortedMap<Long, Throwable> failures = new ConcurrentSkipListMap<>();
        AtomicInteger played = new AtomicInteger();
        try (ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            LongStream.range(firstSeed, firstSeed + count)
                    .forEach(seed -> threads.execute(() -> {
                        try {
                            Path place = Files.createTempDirectory(directory, "history");
                            history.play(seed, place);
                            FileTree.delete(place);
                        } catch (Throwable e) {
                            failures.put(seed, e);
                        }
                        int done = played.incrementAndGet();
                        if (done % PROGRESS_EVERY == 0) {
                            System.out.println(
                                    done + " of " + count + " histories, failed seeds: " + failures.keySet());
                        }
                    }));
        }
        if (!failures.isEmpty()) {
            StringBuilder report = new StringBuilder(failures.size() + " of " + count + " histories failed");
            failures.forEach((seed, e) -> report.append("\nseed " + seed + ": " + e.getMessage()));
            throw new AssertionError(report.toString(), failures.firstEntry().getValue());
        }
    }
}
