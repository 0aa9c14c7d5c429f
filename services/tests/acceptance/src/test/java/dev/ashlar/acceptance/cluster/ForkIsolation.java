package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Isolated;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Extends JUnit's {@link Isolated} to Surefire's forks, so that a load test has the machine to itself. Every test class
 * holds a file lock while it runs: an exclusive one if it is isolated, else a shared one.
 */
public final class ForkIsolation implements BeforeAllCallback {
    private static final Path FILE = Path.of("target", "forks.lock");

    /** The byte that a class locks while it waits, so that later classes cannot overtake an isolated one. */
    private static final int WAITING = 0;

    private static final int RUNNING = 1;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (!context.getEnclosingTestClasses().isEmpty()) {
            return;
        }
        FileChannel file = FileChannel.open(FILE, CREATE, READ, WRITE);
        // JUnit closes the file after the class, which releases the lock.
        context.getStore(ExtensionContext.Namespace.create(ForkIsolation.class)).put(FILE, file);
        try (FileLock _ = file.lock(WAITING, 1, false)) {
            file.lock(RUNNING, 1, !context.getRequiredTestClass().isAnnotationPresent(Isolated.class));
        }
    }
}
