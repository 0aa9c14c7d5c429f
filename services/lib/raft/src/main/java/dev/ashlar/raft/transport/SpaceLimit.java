package dev.ashlar.raft.transport;

import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Limits how far a snapshot may fill the disk: a full disk would stop the writes of all groups of the process (S9).
 *
 * @param usableBytes returns the free space; read repeatedly, since other writers use the disk, too
 * @param freeBytesMin space that must remain free
 */
record SpaceLimit(LongSupplier usableBytes, long freeBytesMin) {
    /** The limit for the disk of a directory. */
    static SpaceLimit of(Path directory, long freeBytesMin) {
        return new SpaceLimit(directory.toFile()::getUsableSpace, freeBytesMin);
    }

    /** Checks the free space. Called before each write, with the bytes written so far and the bytes known to follow. */
    void check(long writtenBytes, long comingBytes) throws NoDiskSpaceException {
        if (usableBytes.getAsLong() - comingBytes < freeBytesMin) {
            throw new NoDiskSpaceException(writtenBytes + comingBytes + freeBytesMin);
        }
    }
}
