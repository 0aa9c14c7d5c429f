package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.mvcc.Sequencer;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.history.ValueReference;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.ItemMeta;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.StoredKey;
import dev.ashlar.store.kv.row.TableSource;

/**
 * Writer of a shard's key table, from data format 4 on: one MVCC table, which commands of both APIs change. Each change
 * of a key gets two revisions: the keyspace's revision, which all changes of a command share, and the shard's revision,
 * which the {@link ChangeLog} advances for each change. Applying thread only.
 */
public final class TableStore implements KeyStore, Sequencer {
    private static final byte[] NOTHING = {};

    private final Keyspaces keyspaces;
    private final MvccKeyspace table;
    private final int number;
    private final ChangeLog log;
    private final TableSource keys;

    TableStore(Keyspaces keyspaces, KeyTableRow keyTable, ChangeLog log) throws IOException {
        this.keyspaces = keyspaces;
        this.number = keyTable.getKeyspace();
        this.table = keyspaces.keyTable(number);
        this.log = log;
        this.keys = new TableSource(table.rows(), keyTable);
    }

    /** The keyspace that serves as the key table. */
    public MvccKeyspace table() {
        return table;
    }

    @Override
    public KeySource keys() {
        return keys;
    }

    @Override
    public Optional<KvResult> refusal(long putBytes) {
        if (table.isRevoking()) {
            return Optional.of(new KvResult.Rejected(
                    ErrorCode.TOO_MANY_REQUESTS,
                    "the keys of a large lease of etcd's API are being deleted. Nothing was changed; retry"));
        }
        return putBytes == 0 || table.isBeingRestored() || table.hasRoomFor(putBytes)
                ? Optional.empty()
                : Optional.of(new KvResult.Rejected(
                        ErrorCode.KEYSPACE_FULL,
                        "the keyspace default has reached its quota, nothing was changed. Raise the quota, or delete"
                                + " keys and run `ashlar keyspace compact default`"));
    }

    @Override
    public long put(byte[] name, byte[] value, String contentType, long expiresAtMs) throws IOException {
        table.revisionOfKv().put(wrap(name), wrap(value), attributes(contentType, expiresAtMs));
        return revision();
    }

    /** As {@link #put}, but overwrites a key of an older data format. The old value is never read. */
    public long replace(StoredKey old, byte[] value, String contentType, long expiresAtMs) throws IOException {
        KeyVersion.Builder attributes = attributes(contentType, expiresAtMs)
                .setCreateSequence(old.meta().createRevision());
        table.revisionOfKv().put(wrap(old.name()), wrap(value), attributes);
        return revision();
    }

    /**
     * Copies a key of an older data format into the table, and keeps its revisions. Clients of {@code /v1/kv} see no
     * change.
     */
    public void adopt(StoredKey key) throws IOException {
        table.revisionOfKv()
                .adopt(
                        wrap(key.name()),
                        wrap(key.value().read()),
                        attributes(key.contentType(), key.meta().expiresAtMs())
                                .setSequence(key.meta().revision())
                                .setCreateSequence(key.meta().createRevision()));
    }

    private static KeyVersion.Builder attributes(String contentType, long expiresAtMs) {
        return KeyVersion.newBuilder()
                .setContentType(contentType.equals(ContentTypes.DEFAULT) ? "" : contentType)
                .setExpiresAtMs(expiresAtMs);
    }

    private static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    @Override
    public void renew(byte[] name, ItemMeta before, long expiresAtMs) throws IOException {
        table.renew(wrap(name), before.expiresAtMs(), expiresAtMs);
        log.moveExpiry(name, before, new ItemMeta(before.revision(), before.createRevision(), expiresAtMs));
    }

    @Override
    public void delete(byte[] name) throws IOException {
        table.revisionOfKv().delete(wrap(name));
    }

    @Override
    public int delete(List<KvCommand.DeleteKeys.Key> found) throws IOException {
        return delete(table, keys, found);
    }

    /**
     * Implements {@link KeyStore#delete(List)} for any MVCC table. Reads neighbouring keys together and each key once.
     */
    static int delete(MvccKeyspace table, TableSource keys, List<KvCommand.DeleteKeys.Key> found) throws IOException {
        return table.deleteOfKv(
                found.stream().map(key -> wrap(key.name())).toList(),
                (position, newest) -> keys.isAt(newest, found.get(position).revision()));
    }

    @Override
    public long revision() {
        return table.revisionOfKv().sequence();
    }

    @Override
    public void endCommand() throws IOException {
        table.endCommandOfKv(log.timeMs());
    }

    @Override
    public Applied apply(KeyspaceCommand command) throws IOException {
        return keyspaces.apply(command, log.timeMs());
    }

    // ---- Sequencer: the revisions and the history of /v1/kv

    @Override
    public long last() {
        return log.revision();
    }

    @Override
    public boolean canName(ByteString key) {
        return key.size() <= Limits.KEY_BYTES_MAX && key.isValidUtf8();
    }

    @Override
    public long firstInHistory() {
        return log.firstInHistory();
    }

    @Override
    public void changed(Change change) {
        byte[] name = change.key().toByteArray();
        ItemMeta before = change.before().map(keys::meta).orElse(ItemMeta.ABSENT);
        KeyVersion version = change.after();
        if (version.getDeleted()) {
            log.delete(name, before);
            return;
        }
        ItemMeta after = keys.meta(version);
        String contentType = TableSource.contentType(version);
        if (table.isBeingRestored()) {
            // A restore keeps no older versions that the event could refer to.
            log.put(
                    name,
                    before,
                    after,
                    Rows.item(after, contentType, change.value().toByteArray()));
        } else {
            byte[] header = Rows.item(after, contentType, NOTHING);
            log.put(
                    name,
                    before,
                    after,
                    new ValueReference(
                            header, number, version.getModRevision(), version.getChange(), version.getValueBytes()));
        }
    }
}
