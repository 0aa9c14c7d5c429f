package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.StoredKey;

/** Writer of the keys of a shard in the rows of one data format, for commands of both APIs. Applying thread only. */
public interface KeyStore {
    /** The current keys, including the changes that are not written to RocksDB yet. */
    KeySource keys();

    /**
     * Returns why a command of {@code /v1/kv} may not change keys now.
     *
     * @param putBytes maximum size of the keys and values that the command puts; 0 for a deletion
     */
    Optional<KvResult> refusal(long putBytes);

    /** Writes a key, and returns its revision. */
    long put(byte[] name, byte[] value, String contentType, long expiresAtMs) throws IOException;

    /** Moves the expiry of a key that has a TTL. Never called in data formats 1 to 3. */
    default void renew(byte[] name, ItemMeta before, long expiresAtMs) throws IOException {
        throw new IllegalStateException("a shard without a key table cannot renew a ttl");
    }

    /** Deletes a key that exists. */
    void delete(byte[] name) throws IOException;

    /** Deletes, in order, each key that is still at the given revision. Returns the number of deleted keys. */
    default int delete(List<KvCommand.DeleteKeys.Key> found) throws IOException {
        int deleted = 0;
        for (KvCommand.DeleteKeys.Key key : found) {
            ItemMeta before = keys().get(key.name()).map(StoredKey::meta).orElse(ItemMeta.ABSENT);
            if (before.exists() && before.revision() == key.revision()) {
                delete(key.name());
                deleted++;
            }
        }
        return deleted;
    }

    /** Revision after the changes so far: that of the shard for the key table, otherwise that of the keyspace. */
    long revision();

    /**
     * Must be called after each command of {@code /v1/kv}. All changes of the command share one revision of etcd's API.
     */
    void endCommand() throws IOException;

    /** Applies a command of etcd's API, or throws an {@link dev.ashlar.mvcc.EtcdException}. */
    Applied apply(KeyspaceCommand command) throws IOException;
}
