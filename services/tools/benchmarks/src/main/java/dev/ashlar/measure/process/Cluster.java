package dev.ashlar.measure.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.launch.LocalProcess;

/** Processes on loopback that serve together, started for a measurement. Closing it kills them; their data stays. */
public interface Cluster extends AutoCloseable {
    /** All processes, in the order they were started. */
    List<LocalProcess> processes();

    /** Where their data is. */
    Path dir();

    /** The directory of their {@link BenchCertificates}; empty without TLS. */
    Optional<Path> tls();

    /** Heap that the servers with the data have allocated since their start, garbage included. */
    double allocatedBytes() throws IOException;

    /** The ids of all processes, for {@link ProcessStat}. */
    default List<Long> pids() {
        return processes().stream().map(LocalProcess::pid).toList();
    }

    @Override
    default void close() {
        processes().forEach(LocalProcess::close);
    }

    /** Throws with the process's last output when one of them has ended. */
    default void requireAlive() {
        for (LocalProcess process : processes()) {
            if (!process.isAlive()) {
                throw new IllegalStateException(process.name() + " has ended:\n" + process.logTail());
            }
        }
    }

    /** Kills the processes when this program ends in any way that runs hooks, e.g. Ctrl-C. */
    default void closeAtExit() {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(this::close));
    }
}
