package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import dev.ashlar.client.HeldLock;
import dev.ashlar.client.error.AshlarException;

/**
 * Runs a command while a lock is held, and not longer.
 *
 * <ol>
 *   <li>{@link HeldLock#keep} renews the lock.
 *   <li>The command is told to end (SIGTERM) when the lock was lost, when only a third of its time is left, by the
 *       clock of this process, or when this process is told to end. A call that hangs holds none of that up.
 *   <li>What then still runs after a sixth of the lock's time is ended by force: before another can hold the lock.
 *   <li>The lock is released when the command has ended.
 * </ol>
 *
 * <p>After a {@code kill -9} of this process nobody tells the command: that is what the fencing token is for.
 */
final class CommandUnderLock {
    private final HeldLock lock;
    private final Duration third;
    private final PrintStream err;
    /** Why the command has to end; empty when it has ended by itself. */
    private final CompletableFuture<String> over = new CompletableFuture<>();

    private final CountDownLatch released = new CountDownLatch(1);

    CommandUnderLock(HeldLock lock, PrintStream err) {
        this.lock = lock;
        this.third = lock.ttl().dividedBy(3);
        this.err = err;
    }

    /** Returns the command's exit code. Throws when it cannot be started; the lock is released then, too. */
    int run(List<String> command) throws IOException, InterruptedException {
        Thread atEnd = new Thread(this::endWithThisProcess, "end");
        Runtime.getRuntime().addShutdownHook(atEnd);
        try {
            return await(start(command));
        } finally {
            released.countDown();
            try {
                Runtime.getRuntime().removeShutdownHook(atEnd);
            } catch (IllegalStateException ending) {
                // It is at work.
            }
        }
    }

    private Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        CallerLocale.restore(builder.environment());
        builder.environment().put("ASHLAR_FENCING", lock.fence().header());
        lock.key().ifPresent(key -> {
            builder.environment().put("ASHLAR_IF_REVISION", key + "=" + lock.fencingToken());
            builder.environment()
                    .put("ASHLAR_IF_VALUE", key + "=" + lock.keyText().orElseThrow());
        });
        try {
            return builder.start();
        } catch (IOException e) {
            release();
            throw e;
        }
    }

    private int await(Process process) throws InterruptedException {
        var unused = process.onExit().thenRun(() -> over.complete(""));
        lock.keep(() -> over.complete("the lock was lost"));
        String why = untilOver();
        if (!why.isEmpty()) {
            err.println("ashlar: " + why + ", the command is told to end");
            end(process);
        }
        int exit = process.waitFor();
        release();
        return exit;
    }

    private String untilOver() throws InterruptedException {
        for (Duration spare = spare(); spare.isPositive(); spare = spare()) {
            try {
                return over.get(spare.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException perhapsRenewed) {
                // The lock says.
            } catch (ExecutionException never) {
                throw new IllegalStateException(never);
            }
        }
        return "the lock could not be renewed in time";
    }

    private Duration spare() {
        return lock.left().minus(third);
    }

    /** With all that it has started: a shell that ends does not take its children along. */
    private void end(Process process) throws InterruptedException {
        List<ProcessHandle> all = family(Stream.of(process.toHandle()));
        all.forEach(ProcessHandle::destroy);
        try {
            CompletableFuture.allOf(all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
                    .get(third.toMillis() / 2, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException late) {
            family(all.stream()).forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static List<ProcessHandle> family(Stream<ProcessHandle> heads) {
        return heads.flatMap(head -> Stream.concat(Stream.of(head), head.descendants()))
                .toList();
    }

    private void release() {
        try {
            lock.release();
        } catch (AshlarException unanswered) {
            err.println("ashlar: the lock was not released, and expires with its TTL: " + unanswered.getMessage());
        }
    }

    private void endWithThisProcess() {
        over.complete("interrupted");
        try {
            released.await();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
