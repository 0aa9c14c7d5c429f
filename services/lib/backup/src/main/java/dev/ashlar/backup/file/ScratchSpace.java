package dev.ashlar.backup.file;

import java.io.File;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * The disk space that a conversion may use. A checkpoint is compressed, so its size does not tell that of the result,
 * and each write is checked.
 */
public final class ScratchSpace {
    private static final long RESERVE_BYTES_MAX = 64 << 20;

    private final File directory;
    private final long freeBytesMin;

    /**
     * @param freePercentMin share of the disk that must remain free. A small reserve remains in any case, so that other
     *     programs can still write
     */
    public ScratchSpace(Path directory, int freePercentMin) {
        this.directory = directory.toFile();
        long percentBytes = this.directory.getTotalSpace() / 100;
        freeBytesMin = Math.max(percentBytes * freePercentMin, Math.min(percentBytes, RESERVE_BYTES_MAX));
    }

    /** Avoids {@code Files.getFileStore}, which parses the whole mount table. */
    boolean hasRoomFor(long bytes) {
        return directory.isDirectory() && directory.getUsableSpace() - freeBytesMin >= bytes;
    }

    /** The conversion has stopped before a write for which there is no room. */
    public static final class FullException extends IOException {
        private static final long serialVersionUID = 1;

        private FullException(String message) {
            super(message);
        }
    }

    public long freeBytesMin() {
        return freeBytesMin;
    }

    public FullException full() {
        return new FullException("the conversion has stopped, since it would leave less than " + freeBytesMin
                + " bytes free in " + directory + ". Its files were deleted. Make room there, or use another"
                + " directory: a restore or export takes the one in ASHLAR_SORT_DIR");
    }

    /** Checks each write to a file in this space. */
    public OutputStream writing(OutputStream file) {
        return new FilterOutputStream(file) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!hasRoomFor(length)) {
                    throw full();
                }
                out.write(bytes, offset, length);
            }
        };
    }
}
