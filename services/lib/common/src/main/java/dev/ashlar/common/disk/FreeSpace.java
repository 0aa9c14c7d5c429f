package dev.ashlar.common.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The free space of file systems. */
public final class FreeSpace {
    private FreeSpace() {}

    /**
     * Bytes that this process may still write to the file system of an existing file or directory.
     *
     * @throws IOException when the file system does not answer
     */
    public static long of(Path there) throws IOException {
        // One system call, which also works in a chroot, but gives 0 for an error. Files.getFileStore tells the two
        // apart, at the cost of parsing the mount table.
        long bytes = there.toFile().getUsableSpace();
        return bytes > 0 ? bytes : Files.getFileStore(there).getUsableSpace();
    }
}
