package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

import dev.ashlar.backup.archive.Times;

/** The log of one thread of the archiver. A lasting failure is written once a minute. */
final class Notes {
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> out;
    private final String task;
    private final LongAdder failures = new LongAdder();
    private OptionalLong failureWrittenNanos = OptionalLong.empty();

    /** @param task what the thread does, such as {@code polling} */
    Notes(Consumer<String> out, String task) {
        this.out = out;
        this.task = task;
    }

    void say(String line) {
        out.accept(Times.text(System.currentTimeMillis()) + " archive: " + line.replaceAll("\\p{Cntrl}", " "));
    }

    void failed(IOException failure) {
        failures.increment();
        long now = System.nanoTime();
        if (failureWrittenNanos.isEmpty() || now - failureWrittenNanos.getAsLong() >= REPEAT_NANOS) {
            failureWrittenNanos = OptionalLong.of(now);
            say(task + " has failed, and is retried: " + failure.getMessage());
        }
    }

    void succeeded() {
        if (failureWrittenNanos.isPresent()) {
            failureWrittenNanos = OptionalLong.empty();
            say(task + " works again");
        }
    }

    String task() {
        return task;
    }

    /** Any thread. */
    long failures() {
        return failures.sum();
    }
}
