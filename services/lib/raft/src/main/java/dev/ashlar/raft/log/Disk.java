package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

import dev.ashlar.common.disk.FreeSpace;

/** File system operations of the log. Tests replace it to inject faults, full disks and power losses. */
class Disk {
    /** Free bytes in the file system of a directory. */
    long usableBytes(Path dir) throws IOException {
        return FreeSpace.of(dir);
    }

    void write(Path file, FileChannel channel, ByteBuffer bytes, long at) throws IOException {
        long position = at;
        while (bytes.hasRemaining()) {
            position += channel.write(bytes, position);
        }
    }

    /** Makes written data durable; with {@code metadata} also the size of the file. */
    void force(Path file, FileChannel channel, boolean metadata) throws IOException {
        channel.force(metadata);
    }

    /** Makes creations, renames and deletions in a directory durable. */
    void forceDirectory(Path dir) throws IOException {
        try (FileChannel channel = FileChannel.open(dir, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Whether a write failed for lack of disk space. Java has no exception type for this, and the message depends on
     * the language of the system, so the free space is checked as well. An exceeded quota shows only in the message.
     *
     * @param neededBytes the space that the write needed
     */
    boolean noSpace(Path dir, IOException failure, long neededBytes) throws IOException {
        String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return message.contains("no space left")
                || message.contains("quota exceeded")
                || usableBytes(dir) < neededBytes;
    }
}
