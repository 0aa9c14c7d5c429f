package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.mvcc.KeyspaceReset;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * Turns a shard of a checkpoint into the first state of a new cluster, as a logical restore would leave it just before
 * it opens the keys (ADR 011). It keeps the data format of the rows, and writes before any log exists, in bounded
 * steps.
 */
public final class SeedReset {
    /**
     * Time by which the clock is set back when the reset derives a keyspace's revision from it. Opening the keyspace
     * raises the revision again, by the shard's time, which may not have advanced since the reset. Without this lag the
     * revision would then jump to a round number, the same one in every restore of the checkpoint.
     */
    private static final long REVISION_LAG_MS = 200;

    private final KvStateMachine state;
    private final SeedEntries entries;
    private final KeyTableRow keyTable;
    private final CheckpointScrub scrub;

    /** @param hasKeyspaces whether this is shard 0 */
    public SeedReset(KvStateMachine state, boolean hasKeyspaces) throws IOException {
        this.state = state;
        this.entries = new SeedEntries(state);
        this.scrub = new CheckpointScrub(state, hasKeyspaces, () -> {});
        this.keyTable = state.reader()
                .keyTable()
                .row()
                .filter(row -> !row.getMigrating())
                .orElseThrow(() -> new BackupException("a checkpoint before data format 4 must be converted"));
    }

    /**
     * Resets the shard, and flushes it.
     *
     * @param revision the new revision of the shard
     * @param mark the value for the key that records the restore, if this shard has that key
     */
    public void run(String restoreId, long nowMs, long revision, Optional<String> mark) throws IOException {
        List<Integer> numbers = scrub.deletePast();
        moveExpiries(numbers, nowMs - state.reader().timeMs());
        state.edit(rows -> {
            ShardCounters counters = new ShardCounters();
            counters.revision = revision;
            counters.timeMs = nowMs;
            rows.put(Rows.COUNTERS, counters.toRow());
            for (int number : numbers) {
                new KeyspaceReset(rows, number).raiseRevision(nowMs - REVISION_LAG_MS);
            }
            return null;
        });
        state.reload();
        if (mark.isPresent()) {
            entries.mark(mark.get());
        }
        entries.apply(new KvCommand.Closing(true));
        entries.end();
        state.edit(rows -> {
            for (int number : numbers) {
                new KeyspaceReset(rows, number).close(number == Keyspaces.UNLISTED ? "" : restoreId);
            }
            return null;
        });
        entries.flush();
    }

    /**
     * Shifts all expiries by as much as the shard's time changes, so that each key keeps its remaining TTL. The shift
     * is negative if the saved time was ahead of the clock.
     */
    private void moveExpiries(List<Integer> numbers, long byMs) throws IOException {
        scrub.replaceRows(Rows.EXPIRY, byMs > 0, (rows, row, value) -> {
            long expiresAtMs = Math.max(1, Rows.expiresAtMs(row) + byMs);
            byte[] name = Keys.bytes(Rows.expiryKey(row));
            rows.put(Rows.expiry(expiresAtMs, name), value);
            new KeyspaceReset(rows, keyTable.getKeyspace()).setExpiry(ByteString.copyFrom(name), expiresAtMs);
        });
        for (int number : numbers) {
            RowKeys layout = new RowKeys(number);
            scrub.replaceRows(
                    layout.from(RowKeys.TTL, ByteString.EMPTY),
                    layout.end(RowKeys.TTL),
                    byMs > 0,
                    (rows, row, _) -> new KeyspaceReset(rows, number).moveExpiry(row, byMs));
        }
    }
}
