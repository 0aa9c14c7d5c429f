package dev.ashlar.raft.engine;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collector of the exceptions that MicroRaft catches, which appear only in its log. */
final class SwallowedExceptions extends Handler {
    private static final Logger LIBRARY = Logger.getLogger("io.microraft");
    private static final ScopedValue<List<Throwable>> FOUND = ScopedValue.newInstance();

    static {
        LIBRARY.setLevel(Level.SEVERE);
        LIBRARY.setUseParentHandlers(false);
        LIBRARY.addHandler(new SwallowedExceptions());
    }

    private SwallowedExceptions() {}

    /** Runs a turn, and adds the exceptions of this thread to a list. */
    static long collect(List<Throwable> found, LongSupplier turn) {
        return ScopedValue.where(FOUND, found).call(turn::getAsLong);
    }

    @Override
    public void publish(LogRecord record) {
        if (record.getThrown() != null && FOUND.isBound()) {
            FOUND.get().add(record.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
