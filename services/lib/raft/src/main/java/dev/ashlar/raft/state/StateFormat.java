package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * The two rows that every state has in addition to those of its subclass: the last applied index, {@code mapplied}, and
 * the version of the data format, {@code mformat}. Both are encoded by {@link Numbers}. A state with a newer format is
 * refused and left unchanged.
 *
 * <p>Any thread. The caller must keep the database open.
 */
final class StateFormat {
    /** Key of the applied index, which is written in the same batch as the effects of its entry. */
    static final byte[] APPLIED = "mapplied".getBytes(StandardCharsets.US_ASCII);

    /** Key of the version. */
    static final byte[] FORMAT = "mformat".getBytes(StandardCharsets.US_ASCII);

    private final int first;
    private final int version;

    /**
     * @param first version of a new state, from 1
     * @param version newest version that the subclass reads
     */
    StateFormat(int first, int version) {
        this.first = first;
        this.version = version;
    }

    /**
     * Checks a database before its use, and writes the version to a new one.
     *
     * @return the applied index, 0 for a new database
     * @throws IOException when the format is newer than the version
     */
    long adopt(RocksDB db, Path path, WriteOptions options) throws IOException, RocksDBException {
        byte[] format = db.get(FORMAT);
        check(path, format);
        long index = Numbers.fromBytes(db.get(APPLIED));
        if (format == null) {
            db.put(options, FORMAT, Numbers.toBytes(first));
        }
        return index;
    }

    /** Checks a database that is only read, and returns its applied index. Throws like {@link #adopt}. */
    long inspect(RocksDB db, Path path) throws IOException, RocksDBException {
        check(path, db.get(FORMAT));
        return Numbers.fromBytes(db.get(APPLIED));
    }

    private void check(Path path, byte[] format) throws IOException {
        long found = format == null ? version : Numbers.fromBytes(format);
        if (found > version) {
            throw StateFaults.newerFormat(path, found, version);
        }
    }
}
