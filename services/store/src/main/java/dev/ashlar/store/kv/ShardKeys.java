package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

import dev.ashlar.common.backup.UnfinishedRestore;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.JoinState;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.mvcc.Sequencer;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.kv.row.Rows;

/**
 * The keys of a shard in its current data format: the {@link KeyStore} that writes them, and the row of the key table,
 * which records the migration to format 4 and whether a restore has closed the keys. Applying thread only.
 */
final class ShardKeys {
    private final Table.Changing rows;
    private final OlderFormats older;
    private final KvStateMachine.Windows windows;
    private final ChangeLog log;
    private final Consumer<Keyspaces> opened;

    /** Empty while the shard has an older data format. */
    private Optional<KeyTableRow> row;

    private Optional<MvccKeyspace> table = Optional.empty();
    private Keyspaces keyspaces;
    private KeyStore store;
    private KeyCommands commands;

    /** @param opened receives the keyspaces now, and again whenever the data format changes their rules */
    ShardKeys(
            Table.Changing rows,
            OlderFormats older,
            KvStateMachine.Windows windows,
            ChangeLog log,
            Consumer<Keyspaces> opened)
            throws IOException {
        this.rows = rows;
        this.older = older;
        this.windows = windows;
        this.log = log;
        this.opened = opened;
        this.row = keyTable(rows);
        open();
    }

    /** Reads the row of the key table; empty while the shard has an older data format. */
    static Optional<KeyTableRow> keyTable(Table rows) throws IOException {
        Optional<byte[]> row = rows.get(Rows.KEY_TABLE);
        return row.isEmpty() ? Optional.empty() : Optional.of(KeyTableRow.parseFrom(row.get()));
    }

    KeyStore store() {
        return store;
    }

    KeyCommands commands() {
        return commands;
    }

    /**
     * Opens a keyspace other than the key table for one command. Throws an {@link ApiException} when the command may
     * not use it now.
     */
    KeyStore storeOf(KvEnvelope envelope) {
        return KeyspaceStore.open(keyspaces, envelope, log.timeMs());
    }

    KeyCommands commandsOf(KeyStore other) {
        return new KeyCommands(other, log);
    }

    KeyTableStatus status() {
        return new KeyTableStatus(row, table.map(MvccKeyspace::nextCleaningMs).orElse(Long.MAX_VALUE), isBeingCopied());
    }

    /** Whether each put and deletion leaves a version in the key table. */
    boolean keepsVersions() {
        return store instanceof TableStore complete && !complete.table().isBeingRestored();
    }

    /** See {@link KeyTableStatus#isDefault}. */
    boolean isDefault() {
        return row.isPresent() && row.get().getKeyspace() == Keyspaces.DEFAULT;
    }

    /** See {@link MvccKeyspace#changesBeforeCleaning}. Writes of older data formats never trigger cleaning. */
    long changesBeforeCleaning(int scope) {
        long changes = keyspaces.get(scope).orElse(null) instanceof MvccKeyspace keyspace
                ? keyspace.changesBeforeCleaning()
                : Long.MAX_VALUE;
        return scope == Keyspaces.DEFAULT && table.isPresent()
                ? Math.min(changes, table.get().changesBeforeCleaning())
                : changes;
    }

    private void open() throws IOException {
        keyspaces = row.isEmpty() ? older.keyspaces(rows) : Keyspaces.load(rows);
        if (row.isEmpty()) {
            store = older.store(rows, keyspaces, log);
        } else {
            TableStore complete = new TableStore(keyspaces, row.get(), log);
            store = row.get().getMigrating() ? older.migrating(rows, row.get(), complete, log) : complete;
            table = Optional.of(complete.table());
            complete.table()
                    .holdKeysOf((Sequencer) store, windows.versionsOf(row.get().getKeyspace()));
        }
        commands = new KeyCommands(store, log);
        opened.accept(keyspaces);
    }

    /** Applies a command of a keyspace. While an etcd is being copied into the key table, its keys are closed. */
    Applied apply(KeyspaceCommand command) throws IOException {
        boolean wasBeingCopied = isBeingCopied();
        Applied applied = store.apply(command);
        if (isBeingCopied() != wasBeingCopied) {
            set(row.orElseThrow().toBuilder().setClosed(!wasBeingCopied).build());
        }
        return applied;
    }

    /** Must precede each command. Records its data format, and returns whether the shard had an older one. */
    boolean beginCommand(int format) {
        table.ifPresent(keys -> keys.beginCommand(format, log.timeMs()));
        if (format < DataDirectory.FORMAT_5
                || row.isEmpty()
                || row.get().getMigrating()
                || row.get().getFormat() >= format) {
            return false;
        }
        set(row.get().toBuilder().setFormat(format).build());
        return true;
    }

    private boolean isBeingCopied() {
        return table.isPresent() && table.get().isBeingCopied();
    }

    /** Creates the key table if it is missing, moves the next keys into it, and returns the progress. */
    KeyTableRow migrate(Migration migration) throws IOException {
        if (row.isEmpty()) {
            createKeyTable(migration);
        }
        if (store instanceof OlderFormats.Migrating migrating) {
            set(migrating.step());
            if (!row.orElseThrow().getMigrating()) {
                table.orElseThrow().join(JoinState.JOINED);
                open();
            }
        }
        return row.orElseThrow();
    }

    /** Creates the key table. Throws during a restore, which must finish in the data format that it began with. */
    private void createKeyTable(Migration migration) throws IOException {
        int number = migration.getShared() ? Keyspaces.DEFAULT : Keyspaces.UNLISTED;
        KeyspaceCounters before = Keyspace.counters(rows, number);
        if (before.getRestoring()) {
            throw EtcdError.RESTORING.exception();
        }
        set(KeyTableRow.newBuilder()
                .setKeyspace(number)
                .setFirstSequence(Math.max(1, log.revision()))
                .setMigrating(true)
                .setKeysTotal(migration.getKeys())
                .build());
        open();
        if (before.getJoin() != JoinState.JOINED) {
            table.orElseThrow().join(JoinState.JOINING);
        }
    }

    /**
     * Closes the keys to clients, or opens them. The keys stay closed until the restore of {@code default} has ended,
     * since leases and users come last in a backup.
     */
    KvResult setClosed(boolean isClosed) throws IOException {
        if (isBeingCopied()) {
            return new KvResult.Rejected(
                    ErrorCode.CONFLICT,
                    "an etcd is being migrated into the keyspace default; nothing was changed. Finish that with"
                            + " `ashlar migrate`, or discard it with `ashlar migrate --abort`");
        }
        if (!isClosed && status().isClosed() && isDefaultBeingRestored()) {
            return new KvResult.Rejected(
                    ErrorCode.CONFLICT,
                    "the keyspace default has only a part of a backup, so the keys stay closed; nothing was changed."
                            + " " + UnfinishedRestore.OF_CLUSTER + ". Or begin again with a new cluster");
        }
        if (status().isComplete()) {
            set(row.orElseThrow().toBuilder().setClosed(isClosed).build());
        } else if (isClosed) {
            return new KvResult.Rejected(
                    ErrorCode.CONFLICT,
                    "a shard does not have data format 4 yet, so its keys cannot be closed. `ashlar status` shows the"
                            + " migration");
        }
        return new KvResult.Raised(log.revision());
    }

    private boolean isDefaultBeingRestored() throws IOException {
        KeyspaceCounters counters = Keyspace.counters(rows, Keyspaces.DEFAULT);
        return counters.getRestoring() && !counters.hasCopy();
    }

    /** Returns why a command may not run now. */
    Optional<KvResult> refusal(KvCommand command) {
        if (row.isPresent() && row.get().getClosed() && isClientAccess(command)) {
            ApiException closed = KeyTableStatus.closedError();
            return Optional.of(new KvResult.Rejected(closed.code(), closed.getMessage()));
        }
        if (command instanceof KvCommand.Renew && !(store instanceof TableStore)) {
            return Optional.of(new KvResult.Rejected(
                    ErrorCode.NO_LEADER,
                    "the shard is still being migrated. Nothing was changed; see `ashlar status`"));
        }
        return commands.refusal(command);
    }

    private boolean isClientAccess(KvCommand command) {
        return switch (command) {
            case KvCommand.Put put -> isBeingCopied() || !(put.precondition() instanceof Precondition.Restored);
            case KvCommand.Delete _,
                    KvCommand.Renew _,
                    KvCommand.Txn _,
                    KvCommand.Batch _,
                    KvCommand.DeleteRange _,
                    KvCommand.DeleteKeys _ -> true;
            case KvCommand.Expire _,
                    KvCommand.Lock _,
                    KvCommand.Unlock _,
                    KvCommand.ExpireLock _,
                    KvCommand.FindLocks _,
                    KvCommand.Raise _,
                    KvCommand.Closing _ -> false;
        };
    }

    private void set(KeyTableRow next) {
        row = Optional.of(next);
        rows.put(Rows.KEY_TABLE, next.toByteArray());
    }
}
