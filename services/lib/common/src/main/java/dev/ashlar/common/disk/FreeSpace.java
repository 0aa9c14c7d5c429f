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
        try {
            return Files.getFileStore(there).getUsableSpace();
        } catch (IOException unknown) {
            // In a chroot, Java finds no mount point, although the file system reports its free space.
            long bytes = there.toFile().getUsableSpace();
            if (bytes == 0) {
                throw unknown;
            }
            return bytes;
        }
    }
}
