package dev.ashlar.access.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.ashlar.common.Limits;

/**
 * The file descriptors of this process.
 *
 * @param limit the maximum number of open descriptors
 * @param open the current number
 */
record Descriptors(long limit, long open) {
    /** Fallback for a system that does not report its file descriptors: no limit. */
    static final Descriptors UNKNOWN = new Descriptors(Integer.MAX_VALUE, 0);

    private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,18}) ");
    private static final int POOLS_IN_RESERVE = 16;
    private static final int POOL_MIN = 8;

    /** Reads the descriptor limit and usage from {@code /proc}. Empty outside Linux, and when no descriptor is free. */
    static Optional<Descriptors> measure() {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            Matcher limit = LIMIT.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find()
                    ? Optional.of(new Descriptors(Long.parseLong(limit.group(1)), open.count()))
                    : Optional.empty();
        } catch (IOException | UncheckedIOException unknown) {
            return Optional.empty();
        }
    }

    /**
     * The number of file descriptors kept free for new files and outgoing connections. Once only these are left, each
     * port accepts just a few more incoming connections; see {@link ConnectionBudget}.
     */
    long reserve() {
        return Math.min(limit / 3, Limits.DESCRIPTORS_RESERVED_MAX);
    }

    /**
     * Maximum size of a pool of outgoing connections: 1/16 of the file descriptors that the process keeps for its own
     * use ({@link #reserve}), and at least 8. Also the number of incoming connections per port that may use those
     * reserved descriptors, so that peers can connect when clients have taken all others.
     */
    int poolSize() {
        return (int) Math.max(POOL_MIN, reserve() / POOLS_IN_RESERVE);
    }
}
