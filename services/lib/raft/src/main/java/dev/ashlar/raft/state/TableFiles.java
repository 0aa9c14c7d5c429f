package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Path;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** RocksDB's table files, outside of an open database. Any thread. */
final class TableFiles {
    private TableFiles() {}

    static boolean isTable(String name) {
        return name.endsWith(".sst");
    }

    /**
     * Verifies the checksums of all blocks of a table file. Ignores other files, which RocksDB verifies when it opens
     * their database.
     */
    static void verify(Path file) throws IOException {
        if (!isTable(file.toString())) {
            return;
        }
        try (Options options = new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
                SstFileReader table = new SstFileReader(options)) {
            table.open(file.toString());
            table.verifyChecksum();
        } catch (RocksDBException e) {
            throw StateFaults.fault("verify", file.getParent(), e);
        }
    }
}
