package dev.ashlar.backup.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.disk.FileTree;

/**
 * Converts a checkpoint into a logical backup, in a temporary directory that {@link #close} deletes. Only the store's
 * program can read a checkpoint's rows.
 */
public final class Conversion implements AutoCloseable {
    /** The store's conversion, which watches its {@link ScratchSpace}. */
    @FunctionalInterface
    public interface Program {
        void convert(Path checkpoint, Path output) throws IOException, InterruptedException;
    }

    /** The conversion cannot succeed as it is set up. */
    public static final class ImpossibleException extends IOException {
        private static final long serialVersionUID = 1;

        public ImpossibleException(String why) {
            super("the checkpoint must be converted for this, and " + why);
        }
    }

    private final Program program;
    private final Optional<Path> scratch;
    private final int freePercentMin;
    private Optional<Path> directory = Optional.empty();

    /** @param freePercentMin share of the scratch disk that must remain free */
    public Conversion(Program program, Optional<Path> scratch, int freePercentMin) {
        this.program = program;
        this.scratch = scratch;
        this.freePercentMin = freePercentMin;
    }

    /** Returns the logical backup, which has the checkpoint's file name. */
    public Path run(Path checkpoint) throws IOException, InterruptedException {
        long neededBytes = 2 * Files.size(checkpoint);
        if (scratch.isEmpty() || !new ScratchSpace(scratch.get(), freePercentMin).hasRoomFor(neededBytes)) {
            throw new ImpossibleException("that needs at least " + neededBytes + " bytes of scratch space"
                    + scratch.map(path -> ", which " + path + " lacks").orElse("")
                    + ". Set ASHLAR_SORT_DIR to a directory with room");
        }
        directory = Optional.of(Files.createTempDirectory(scratch.orElseThrow(), "ashlar-"));
        Path output = directory.get().resolve(checkpoint.getFileName()).toAbsolutePath();
        // For Ctrl-C. The files are deleted in reverse order.
        List.of(directory.get(), output).forEach(path -> path.toFile().deleteOnExit());
        try {
            program.convert(checkpoint.toAbsolutePath(), output);
        } catch (ScratchSpace.FullException full) {
            throw new ImpossibleException(full.getMessage());
        }
        return output;
    }

    @Override
    public void close() throws IOException {
        if (directory.isPresent()) {
            FileTree.delete(directory.get());
        }
    }
}
