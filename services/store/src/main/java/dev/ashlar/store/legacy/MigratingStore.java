package dev.ashlar.store.legacy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.OlderFormats;
import dev.ashlar.store.kv.TableStore;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.row.KeySource;
import dev.ashlar.store.kv.row.NameRange;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * The keys of a shard during its migration to data format 4. Every write goes to the key table.
 *
 * <ol>
 *   <li>Each step moves the next old rows in the order of their keys. A write replaces the old row of its key.
 *   <li>A moved key keeps its ETag, content type and ttl. If the mirror has it, it keeps etcd's revisions and its lease too.
 *       Otherwise it gets the revision of the step, and etcd's API is refused until the last step.
 * </ol>
 *
 * <p>Applying thread only.
 */
final class MigratingStore implements OlderFormats.Migrating {
    private final Table.Changing rows;
    private final TableStore table;
    private final ChangeLog log;
    private KeyTableRow progress;
    private MergedKeys keys;

    MigratingStore(Table.Changing rows, KeyTableRow progress, TableStore table, ChangeLog log) {
        this.rows = rows;
        this.table = table;
        this.log = log;
        advance(progress);
    }

    private void advance(KeyTableRow next) {
        progress = next;
        keys = new MergedKeys(new ItemRows(rows), next, table.keys());
    }

    @Override
    public KeyTableRow step() throws IOException {
        if (table.table().isRevoking()) {
            return progress;
        }
        List<StoredKey> part = keys.unmoved(NameRange.ALL, false);
        for (StoredKey key : part) {
            move(key);
        }
        table.endCommand();
        if (!part.isEmpty()) {
            advance(progress.toBuilder()
                    .setMigratedTo(ByteString.copyFrom(part.getLast().name()))
                    .setKeysMoved(progress.getKeysMoved() + part.size())
                    .build());
        }
        if (keys.isAllMoved()) {
            advance(progress.toBuilder().clearMigrating().clearMigratedTo().build());
        }
        return progress;
    }

    private void move(StoredKey key) throws IOException {
        table.adopt(key);
        rows.delete(ItemRows.row(key.name()));
    }

    private void move(byte[] name) throws IOException {
        Optional<StoredKey> old = keys.unmoved(name);
        if (old.isPresent()) {
            move(old.get());
        }
    }

    @Override
    public KeySource keys() {
        return keys;
    }

    @Override
    public Optional<KvResult> refusal(long putBytes) {
        return table.refusal(putBytes);
    }

    @Override
    public long put(byte[] name, byte[] value, String contentType, long expiresAtMs) throws IOException {
        Optional<StoredKey> old = drop(name);
        return old.isPresent()
                ? table.replace(old.get(), value, contentType, expiresAtMs)
                : table.put(name, value, contentType, expiresAtMs);
    }

    @Override
    public void delete(byte[] name) throws IOException {
        drop(name);
        table.delete(name);
    }

    /** Deletes the old row of a key that is replaced or deleted. Moving its value would make small commands write much. */
    private Optional<StoredKey> drop(byte[] name) throws IOException {
        Optional<StoredKey> old = keys.unmoved(name);
        if (old.isPresent()) {
            log.forgetExpiry(name, old.get().meta());
            rows.delete(ItemRows.row(name));
        }
        return old;
    }

    @Override
    public long revision() {
        return table.revision();
    }

    @Override
    public void endCommand() throws IOException {
        table.endCommand();
    }

    @Override
    public Applied apply(KeyspaceCommand command) throws IOException {
        if (command.getKeyspace() == progress.getKeyspace()) {
            if (command.hasRestoration()) {
                throw EtcdError.JOINING.exception();
            }
            if (!table.table().isJoining() && !table.table().isRevoking()) {
                move(command.getPut());
                move(command.getTxn());
                table.endCommand();
            }
        }
        return table.apply(command);
    }

    private void move(PutRequest put) throws IOException {
        if (!put.getKey().isEmpty()) {
            move(put.getKey().toByteArray());
        }
    }

    private void move(TxnRequest txn) throws IOException {
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp step : branch) {
                move(step.getRequestPut());
                if (step.hasRequestTxn()) {
                    move(step.getRequestTxn());
                }
            }
        }
    }

    @Override
    public long last() {
        return table.last();
    }

    @Override
    public boolean canName(ByteString key) {
        return table.canName(key);
    }

    @Override
    public long firstInHistory() {
        return table.firstInHistory();
    }

    /** The keys that a command of etcd's API deletes are not known before it runs, so their old rows go afterwards. */
    @Override
    public void changed(Change change) throws IOException {
        if (change.after().getDeleted()) {
            drop(change.key().toByteArray());
        }
        table.changed(change);
    }
}
