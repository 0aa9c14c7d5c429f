package dev.ashlar.store.kv;

import java.io.IOException;

import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.Sequencer;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.history.ChangeLog;
import dev.ashlar.store.kv.row.KeySource;

/** The rules of data formats 1 to 3, and the migration from them. {@code dev.ashlar.store.legacy} implements them. */
public interface OlderFormats {
    /** Writer for a shard during the migration, when some keys are in the key table and the others in the old rows. */
    interface Migrating extends KeyStore, Sequencer {
        /** Moves the next keys, and returns the progress. */
        KeyTableRow step() throws IOException;
    }

    /** Opens the keyspaces of a shard that has no key table. */
    Keyspaces keyspaces(Table.Changing rows) throws IOException;

    /** The writer of a shard that has no key table, for keyspaces of {@link #keyspaces}. */
    KeyStore store(Table.Changing rows, Keyspaces keyspaces, ChangeLog log);

    /** The writer of a shard that is being migrated. */
    Migrating migrating(Table.Changing rows, KeyTableRow progress, TableStore table, ChangeLog log);

    /** The reader of a shard that has no key table. */
    KeySource keys(Table rows);

    /** The reader of a shard that is being migrated. */
    KeySource keys(Table rows, KeyTableRow progress, KeySource table);
}
