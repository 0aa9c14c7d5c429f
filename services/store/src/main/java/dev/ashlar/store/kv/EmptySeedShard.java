package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.EmptySeed;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.store.kv.command.KvCommand;

/**
 * Writes one shard of an {@link EmptySeed}. It applies the commands with which a logical restore begins, so the cluster
 * starts as if that restore had been interrupted.
 */
public final class EmptySeedShard {
    private final KvStateMachine state;
    private final SeedEntries entries;

    /** Creates the key table in a new state, and raises the shard's revision to a value derived from the clock. */
    public EmptySeedShard(KvStateMachine state, int shards, long nowMs) throws IOException {
        this.state = state;
        this.entries = new SeedEntries(state);
        entries.apply(KeyspaceCommand.newBuilder()
                .setStampMs(nowMs)
                .setMigration(Migration.newBuilder().setShared(shards == 1)));
        entries.apply(new KvCommand.Raise(BackupReader.revisionAfter(0, nowMs)));
    }

    /** Creates and closes the keyspaces, which exist only in shard 0. */
    public void closeKeyspaces(EmptySeed seed) throws IOException {
        for (EmptySeed.Keyspace keyspace : seed.keyspaces()) {
            entries.apply(KeyspaceCommand.newBuilder()
                    // Only a cluster of data format 5 can have saved a retention.
                    .setFormat(keyspace.retention().isEmpty() ? 0 : DataDirectory.FORMAT_5)
                    .setCreation(KeyspaceCreation.newBuilder()
                            .setName(keyspace.name())
                            .setQuotaBytes(keyspace.quotaBytes())
                            .setRequestsPerS(keyspace.requestsPerS())
                            .setRetention(keyspace.retention())));
            KeyspaceEntry created = state.reader().keyspaces().byName().get(keyspace.name());
            if (created != null) {
                entries.apply(KeyspaceCommand.newBuilder()
                        .setKeyspace(created.getNumber())
                        .setRestoration(Restoration.newBuilder().setBackup(keyspace.restoreId())));
            }
            if (created == null || !state.reader().readKeyspace(created.getNumber(), Keyspace::isBeingRestored)) {
                throw new BackupException("the keyspace " + keyspace.name() + " cannot be created");
            }
        }
    }

    /**
     * Closes the keys, and flushes the shard.
     *
     * @param mark the value for the key that records the restore, if this shard has that key
     */
    public void finish(Optional<String> mark) throws IOException {
        if (mark.isPresent()) {
            entries.mark(mark.get());
        }
        entries.apply(new KvCommand.Closing(true));
        if (!state.reader().keyTable().isClosed()) {
            throw new IOException("the keys of an empty shard could not be closed");
        }
        entries.end();
        entries.flush();
    }
}
