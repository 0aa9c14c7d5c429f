package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.SavedRow;

/**
 * Row of a backup whose value is read on demand.
 *
 * @param version empty unless the row is a key
 */
public record UnreadRow(Optional<KeyVersion> version, Content content) {
    /** Reader of the row. */
    @FunctionalInterface
    public interface Content {
        SavedRow read() throws IOException;
    }
}
