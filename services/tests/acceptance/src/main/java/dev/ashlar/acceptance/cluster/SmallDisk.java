package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A small file system in memory, for a store that is to run out of disk space. Not thread-safe. */
public final class SmallDisk implements AutoCloseable {
    private static final int MIB = 1 << 20;

    private final Path mount;

    private SmallDisk(Path mount) {
        this.mount = mount;
    }

    /** Mounts the file system. Without the right to do so, prints that and returns an empty result. */
    public static Optional<SmallDisk> mount() {
        return mount(64);
    }

    /** The same with another size than 64 MiB. */
    public static Optional<SmallDisk> mount(int sizeMib) {
        try {
            Path path = Files.createTempDirectory("small-disk");
            if (run("mount", "-t", "tmpfs", "-o", "size=" + sizeMib + "m", "tmpfs", path.toString()) == 0) {
                return Optional.of(new SmallDisk(path));
            }
            Files.delete(path);
            System.err.println("SKIPPED: a small disk needs the right to mount a tmpfs (root)");
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path path() {
        return mount;
    }

    /** Configures a store to keep its data here, with a log of a suitable size. */
    public void use(String store, Map<String, String> environment) {
        environment.put("ASHLAR_DATA_DIR", mount.resolve(store).toString());
        environment.put("ASHLAR_WAL_SEGMENT_BYTES", Integer.toString(4 * MIB));
        environment.put("ASHLAR_MIN_FREE_BYTES", Integer.toString(4 * MIB));
    }

    /** Fills the file system to the last byte. */
    public void fill() {
        byte[] block = new byte[4096];
        try (OutputStream out = Files.newOutputStream(filler())) {
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            if (!String.valueOf(full.getMessage()).contains("No space")) {
                throw new UncheckedIOException(full);
            }
        }
    }

    /** Frees the space that {@link #fill} took. */
    public void makeRoom() throws IOException {
        Files.delete(filler());
    }

    private Path filler() {
        return mount.resolve("filler");
    }

    /** Makes the file system read-only, or writable again. */
    public void readOnly(boolean now) {
        if (run("mount", "-o", now ? "remount,ro" : "remount,rw", mount.toString()) != 0) {
            throw new IllegalStateException("cannot remount " + mount);
        }
    }

    @Override
    public void close() throws IOException {
        run("umount", "-l", mount.toString());
        Files.deleteIfExists(mount);
    }

    private static int run(String... command) {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
