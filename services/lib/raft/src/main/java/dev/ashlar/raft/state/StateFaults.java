package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

import dev.ashlar.common.disk.FreeSpace;

/** Converts RocksDB errors to messages for an operator: the directory, the fault and the remedy. */
final class StateFaults {
    /** With less free space than this, RocksDB cannot write anything. */
    private static final long FULL_BYTES = 64 << 10;

    private static final String EIO = "Input/output error";

    /** The beginning of RocksDB's message for a failed read of a file. */
    private static final Pattern READ = Pattern.compile("[Ww]hile (pread|reading)");

    private StateFaults() {}

    static IOException cannotOpen(Path directory, RocksDBException e) {
        return typed(
                "cannot open the state in " + directory + ": " + describe(e) + ". " + advice(directory, e),
                directory,
                e);
    }

    static IOException newerFormat(Path directory, long found, long known) {
        return new IOException("the state in " + directory + " has format " + found
                + ", but this version supports formats up to " + known
                + ". A newer version wrote it: start that version, or a later one, with this directory");
    }

    static IOException fault(String what, Path directory, RocksDBException e) {
        return typed("cannot " + what + " the state in " + directory + ": " + describe(e), directory, e);
    }

    private static IOException typed(String text, Path directory, RocksDBException e) {
        if (isFull(e, usableBytes(directory))) {
            return new StateDiskFullException(text, e);
        }
        if (isDamage(e)) {
            return new StateDamagedException(text, e);
        }
        return isIoError(e) ? new StateIoException(text, e) : new IOException(text, e);
    }

    private static boolean isIoError(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
    }

    /**
     * Whether the disk was full. If opening a database fails, only the message has the reason, in the language of the
     * system.
     *
     * @param usableBytes free disk space after the failure
     */
    static boolean isFull(RocksDBException e, long usableBytes) {
        Status status = e.getStatus();
        return status != null
                && (status.getSubCode() == Status.SubCode.NoSpace
                        || describe(e).contains("No space left")
                        || (isIoError(e) && !isDamage(e) && !describe(e).contains(EIO) && usableBytes < FULL_BYTES));
    }

    private static long usableBytes(Path directory) {
        Path there = directory;
        while (there.getParent() != null && !Files.exists(there)) {
            there = there.getParent();
        }
        try {
            return FreeSpace.of(there);
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    /**
     * Whether the error reports damaged files: a wrong checksum, a missing file, or bytes that the disk cannot read. A
     * failed write or sync is no damage, since the database never refers to an unfinished file.
     */
    static boolean isDamage(RocksDBException e) {
        Status status = e.getStatus();
        if (status == null) {
            return false;
        }
        String state = String.valueOf(status.getState());
        return status.getCode() == Status.Code.Corruption
                || (status.getCode() == Status.Code.IOError
                        && (state.contains("No such file")
                                || (state.contains(EIO) && READ.matcher(state).find())));
    }

    /** Whether a call has ended early because its options said so. */
    static boolean isIncomplete(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
    }

    private static String advice(Path directory, RocksDBException e) {
        String text = describe(e);
        // "block checksum mismatch" contains "lock", too.
        if (!isDamage(e) && text.contains("lock")) {
            return "Another process, or another replica of this one, uses the directory: stop that first";
        }
        if (isFull(e, usableBytes(directory))) {
            return "Nothing is lost; the state can be opened when there is disk space";
        }
        if (text.contains("Permission") || text.contains("Read-only")) {
            return "Make the disk writable and start again; nothing was changed";
        }
        if (isIoError(e) && !isDamage(e)) {
            return "Nothing is lost; check the disk and the limit of open files";
        }
        return "When the other replicas of the group are healthy, remove this replica with its directory and let it be"
                + " rebuilt from them; never copy single files into it";
    }

    static String describe(RocksDBException e) {
        Status status = e.getStatus();
        return status == null ? String.valueOf(e.getMessage()) : status.getCodeString() + " " + status.getState();
    }
}
