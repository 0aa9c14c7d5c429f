package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.disk.FileTree;

/**
 * Loader of RocksDB's shared library. On a JVM, RocksDB unpacks the library into a temporary file of 17 MB, which stays
 * behind whenever the process is killed. This class deletes the file as soon as it is loaded.
 *
 * <p>Profilers need the file for their symbols. It stays in the directory {@code ROCKSDB_SHAREDLIB_DIR}, if that is set.
 */
final class RocksLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

    private RocksLibrary() {}

    /** Loads the library, unless it is loaded. A native executable finds it in its own directory. */
    static void load() {
        if (System.getenv("ROCKSDB_SHAREDLIB_DIR") == null) {
            try {
                loadFromTemporaryDirectory();
            } catch (IOException e) {
                LOG.debug("RocksDB's library cannot be unpacked into a temporary directory", e);
            }
        }
        RocksDB.loadLibrary();
    }

    private static void loadFromTemporaryDirectory() throws IOException {
        Path directory = Files.createTempDirectory("rocksdb");
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } finally {
            FileTree.delete(directory);
        }
    }
}
