package dev.ashlar.mvcc;

import java.io.IOException;

import com.google.protobuf.ByteString;

import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.etcd.proto.KeyspaceCounters;

/**
 * Turns a keyspace of a checkpoint into one whose restore lacks only its last row. The {@link KeyspaceRestorer} then
 * opens it. Only for a database that has no Raft log yet.
 */
public final class KeyspaceReset {
    private final Table.Changing table;
    private final int number;
    private final RowKeys rows;

    public KeyspaceReset(Table.Changing table, int number) {
        this.table = table;
        this.number = number;
        this.rows = new RowKeys(number);
    }

    /** Raises the revision above any that the saved keyspace can have reached after its backup. */
    public void raiseRevision(long nowMs) throws IOException {
        KeyspaceCounters counters = Keyspace.counters(table, number);
        write(counters.toBuilder().setRevision(BackupReader.revisionAfter(counters.getRevision(), nowMs)));
    }

    /** Sets the time at which a key with a ttl expires. */
    public void setExpiry(ByteString key, long expiresAtMs) throws IOException {
        new TtlTable(table, rows).setExpiry(key, expiresAtMs);
    }

    /** Moves the expiry of a key by some time. The caller has deleted the key's row of {@link RowKeys#TTL}. */
    public void moveExpiry(byte[] ttlRow, long byMs) throws IOException {
        ByteString key = RowKeys.keyAfterNumber(ttlRow);
        long expiresAtMs = Math.max(1, RowKeys.expiresAtMs(ttlRow) + byMs);
        new TtlTable(table, rows).move(key, 0, expiresAtMs);
        setExpiry(key, expiresAtMs);
    }

    /**
     * Deletes the next replaced versions and deletions, and frees their quota. Also forgets the positions of a cleaning
     * and of a copy from etcd, which may name deleted keys.
     *
     * @param from the result of the previous step; empty for the first
     * @return empty after the last step
     */
    public ByteString deleteHistory(ByteString from) throws IOException {
        Keyspace keyspace = new Keyspace(table, number, ReadBudget.ofCommands());
        Cleaner cleaner = new Cleaner(keyspace, Long.MAX_VALUE);
        ByteString next = cleaner.step(from, keyspace.revision() + 1);
        keyspace.command.moveTo(table);
        write(keyspace.counters.toBuilder()
                .setBytes(keyspace.bytes() - cleaner.freedBytes())
                .clearCleanedTo()
                .clearCopy());
        return next;
    }

    /**
     * Marks all history as compacted, and the keyspace as being restored under {@code restoreId}.
     *
     * @param restoreId empty for {@link Keyspaces#UNLISTED}, which no restore opens, and which is therefore not marked
     *     as being restored
     */
    public void close(String restoreId) throws IOException {
        KeyspaceCounters counters = Keyspace.counters(table, number);
        table.delete(rows.marks());
        write(KeyspaceCounters.newBuilder()
                .setRevision(counters.getRevision())
                .setCompacted(counters.getRevision())
                .setBytes(counters.getBytes())
                .setChangedBytes(counters.getChangedBytes())
                .setJoin(counters.getJoin())
                .setUsed(counters.getUsed())
                .setRestoring(!restoreId.isEmpty())
                .setBackup(restoreId));
    }

    private void write(KeyspaceCounters.Builder counters) {
        table.put(rows.counters(), counters.build().toByteArray());
    }
}
