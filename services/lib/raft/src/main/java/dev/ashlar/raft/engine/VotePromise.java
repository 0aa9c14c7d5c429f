package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.disk.DurableFile;
import dev.ashlar.raft.transport.PeerPromise;

/**
 * The time for which the voters of this process withhold their votes after a request of their leader. Peers learn this
 * time in the handshake. Leaders of this version hold no lease, but during an upgrade the lease of a leader that still
 * runs 0.7.0 relies on the promise (S2).
 *
 * <p>A promise outlives its process, and the next process may have a shorter election timeout. So the data directory
 * records a promise before it is made. A missing file means {@link #DEFAULT_NANOS}.
 *
 * @param nanos the promise of this process: its election timeout, or less if that could not be recorded
 * @param inheritedNanos the longest promise of an earlier process that may still be in force when this process starts
 * @param fastFailover whether followers may replace the leaders of this process by a {@link FastFailover}
 */
record VotePromise(Path file, long nanos, long inheritedNanos, boolean fastFailover) {
    /** The longest promise that a process may have made in a data directory without the file. */
    static final long DEFAULT_NANOS = 1_500_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(VotePromise.class);

    static VotePromise open(Path dataDir, Timing timing, boolean fastFailover) throws IOException {
        Path file = dataDir.resolve("vote-promise");
        long inherited = read(file);
        long wanted = timing.electionTimeoutNanos();
        return new VotePromise(
                file, wanted <= inherited || write(file, wanted) ? wanted : inherited, inherited, fastFailover);
    }

    /**
     * The part of a promise that holds even in a {@link FastFailover} from a leader with a lease: 200 ms of 1.5 s.
     * Peers rely on this ratio.
     */
    static long shortNanos(long promiseNanos) {
        return promiseNanos / 15 * 2;
    }

    PeerPromise stated() {
        return new PeerPromise(nanos, fastFailover, false);
    }

    /**
     * Records this process's shorter promise, so that the next process does not wait for the inherited one. Must only
     * be called after the inherited promise has expired. Blocks on the disk.
     */
    void forgetInherited() {
        if (nanos < inheritedNanos) {
            write(file, nanos);
        }
    }

    private static long read(Path file) throws IOException {
        String millis;
        try {
            millis = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (NoSuchFileException none) {
            return DEFAULT_NANOS;
        }
        if (!millis.matches("[1-9][0-9]{0,8}")) {
            throw new IOException(file + " is damaged. Nothing was changed. Delete the file once this process has been"
                    + " down for its previous ASHLAR_ELECTION_MS, and start it again");
        }
        return Long.parseLong(millis) * 1_000_000;
    }

    private static boolean write(Path file, long nanos) {
        try {
            DurableFile.replace(file, (nanos / 1_000_000 + "\n").getBytes(StandardCharsets.ISO_8859_1));
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "cannot record the election timeout in {}; this is safe, and the next start retries: {}",
                    file,
                    e.toString());
            return false;
        }
    }
}
