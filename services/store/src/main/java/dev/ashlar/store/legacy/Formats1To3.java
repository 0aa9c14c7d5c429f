package dev.ashlar.store.legacy;

import java.io.IOException;

import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.KeyStore;
import dev.ashlar.store.kv.OlderFormats;
import dev.ashlar.store.kv.TableStore;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.row.KeySource;

/** The rules of data formats 1 to 3, for the state machine of a shard. */
public final class Formats1To3 implements OlderFormats {
    @Override
    public Keyspaces keyspaces(Table.Changing rows) throws IOException {
        return Keyspaces.load(rows, Format3Keyspace::new);
    }

    @Override
    public KeyStore store(Table.Changing rows, Keyspaces keyspaces, ChangeLog log) {
        return new MirroredStore(rows, keyspaces, log);
    }

    @Override
    public Migrating migrating(Table.Changing rows, KeyTableRow progress, TableStore table, ChangeLog log) {
        return new MigratingStore(rows, progress, table, log);
    }

    @Override
    public KeySource keys(Table rows) {
        return new ItemRows(rows);
    }

    @Override
    public KeySource keys(Table rows, KeyTableRow progress, KeySource table) {
        return new MergedKeys(new ItemRows(rows), progress, table);
    }
}
