package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.mvcc.WritableKeyspace;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.TableSource;

/**
 * Writer of the keys of a keyspace that is not the key table, for one command of the HTTP API. The command writes the
 * same rows as a command of etcd's API. Its changes take no revision of the shard and leave no event in the shard's
 * history, so the ETag of a key is its {@code mod_revision}. Applying thread only.
 */
final class KeyspaceStore implements KeyStore {
    private final Keyspaces keyspaces;
    private final MvccKeyspace table;
    private final TableSource keys;
    private final long timeMs;

    private KeyspaceStore(Keyspaces keyspaces, MvccKeyspace table, int number, long timeMs) {
        this.keyspaces = keyspaces;
        this.table = table;
        this.keys = TableSource.ofKeyspace(table.rows(), number);
        this.timeMs = timeMs;
    }

    /** Throws an {@link ApiException} when the command may not use the keyspace now. */
    static KeyspaceStore open(Keyspaces keyspaces, KvEnvelope envelope, long timeMs) {
        KeyspaceRef keyspace = envelope.keyspace();
        WritableKeyspace found = keyspaces.get(keyspace.number()).orElseThrow(KeyspaceRef::deleted);
        if (!(found instanceof MvccKeyspace table)) {
            throw new ApiException(
                    ErrorCode.NO_LEADER,
                    "shard 0 has not begun its migration to data format 4. Nothing was changed; see `ashlar status`");
        }
        keyspace.checkLogins(table.auth());
        // Like a keep-alive, a renewal does not wait for the revocation of a large lease.
        if (!(envelope.command() instanceof KvCommand.Renew && table.isRevoking())) {
            KeyspaceRef.checkThatOpen(table);
        }
        table.beginCommand(envelope.format(), timeMs);
        return new KeyspaceStore(keyspaces, table, keyspace.number(), timeMs);
    }

    @Override
    public KeySource keys() {
        return keys;
    }

    @Override
    public Optional<KvResult> refusal(long putBytes) {
        return putBytes == 0 || table.hasRoomFor(putBytes)
                ? Optional.empty()
                : Optional.of(new KvResult.Rejected(
                        ErrorCode.KEYSPACE_FULL,
                        "the keyspace has reached its quota, nothing was changed. Raise the quota, or delete keys and"
                                + " run `ashlar keyspace compact`"));
    }

    @Override
    public long put(byte[] name, byte[] value, String contentType, long expiresAtMs) throws IOException {
        KeyVersion.Builder attributes = KeyVersion.newBuilder()
                .setContentType(contentType.equals(ContentTypes.DEFAULT) ? "" : contentType)
                .setExpiresAtMs(expiresAtMs)
                .setValueBytes(value.length);
        table.revisionOfKv()
                .put(UnsafeByteOperations.unsafeWrap(name), UnsafeByteOperations.unsafeWrap(value), attributes);
        return revision();
    }

    @Override
    public void renew(byte[] name, ItemMeta before, long expiresAtMs) throws IOException {
        table.renew(UnsafeByteOperations.unsafeWrap(name), before.expiresAtMs(), expiresAtMs);
    }

    @Override
    public void delete(byte[] name) throws IOException {
        table.revisionOfKv().delete(UnsafeByteOperations.unsafeWrap(name));
    }

    @Override
    public int delete(List<KvCommand.DeleteKeys.Key> found) throws IOException {
        return TableStore.delete(table, keys, found);
    }

    @Override
    public long revision() {
        return table.revisionOfKv().current();
    }

    @Override
    public void endCommand() throws IOException {
        table.endCommandOfKv(timeMs);
    }

    @Override
    public Applied apply(KeyspaceCommand command) throws IOException {
        return keyspaces.apply(command, timeMs);
    }
}
