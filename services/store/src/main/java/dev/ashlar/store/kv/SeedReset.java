package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.KeyTableRow;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.KeyspaceReset;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * Turns a shard of a checkpoint into the first state of a new cluster, as a logical restore would leave it just before
 * it opens the keys (ADR 011). It writes only rows of data format 4, before any log exists, and in bounded steps.
 */
public final class SeedReset {
    private static final int STEP_ROWS = 2_000;
    /**
     * Opening a keyspace raises its revision again, by the shard's clock, which may not have advanced since the reset.
     * Without this lag the revision would then jump to a round number, the same one in every seeding of the file.
     */
    private static final long REVISION_LAG_MS = 200;

    private final KvStateMachine state;
    private final SeedEntries entries;
    private final KeyTableRow keyTable;
    private final boolean hasKeyspaces;

    /** @param hasKeyspaces whether this is shard 0 */
    public SeedReset(KvStateMachine state, boolean hasKeyspaces) throws IOException {
        this.state = state;
        this.entries = new SeedEntries(state);
        this.hasKeyspaces = hasKeyspaces;
        this.keyTable = state.reader()
                .keyTable()
                .row()
                .filter(row -> !row.getMigrating())
                .orElseThrow(() -> new BackupException("a checkpoint before data format 4 must be converted"));
    }

    /**
     * Resets the shard, and flushes it.
     *
     * @param revision of the shard from now on
     * @param mark the value for the restore Job's key, if this shard has that key
     */
    public void run(String restoreId, long nowMs, long revision, Optional<String> mark) throws IOException {
        List<Integer> numbers = new ArrayList<>(hasKeyspaces ? settleKeyspaces() : List.of());
        if (keyTable.getKeyspace() == Keyspaces.UNLISTED) {
            numbers.add(Keyspaces.UNLISTED);
        }
        for (byte kind : new byte[] {Rows.HISTORY, Rows.ANSWER, Rows.ANSWER_ORDER, Rows.LOCK, Rows.LOCK_EXPIRY}) {
            replaceRows(kind, false, (_, _, _) -> {});
        }
        moveExpiries(nowMs - state.reader().timeMs());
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
        for (int number : numbers) {
            deleteHistory(number);
        }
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

    /** Finishes the revocations of leases, drops unfinished migrations, and returns the keyspaces that remain. */
    private List<Integer> settleKeyspaces() throws IOException {
        List<Integer> numbers = new ArrayList<>();
        for (KeyspaceEntry entry :
                List.copyOf(state.reader().keyspaces().byName().values())) {
            int number = entry.getNumber();
            if (state.reader().readKeyspace(number, Keyspace::isBeingCopied)) {
                entries.apply(KeyspaceCommand.newBuilder()
                        .setDeletion(KeyspaceDeletion.newBuilder().setName(entry.getName())));
                continue;
            }
            while (state.reader().readKeyspace(number, Keyspace::isRevoking)) {
                entries.apply(
                        KeyspaceCommand.newBuilder().setKeyspace(number).setCleaning(Cleaning.getDefaultInstance()));
            }
            numbers.add(number);
        }
        return numbers;
    }

    /** Keeps the remaining ttls, although the shard's clock is set. A saved clock that was ahead goes back. */
    private void moveExpiries(long byMs) throws IOException {
        replaceRows(Rows.EXPIRY, byMs > 0, (rows, row, value) -> {
            long expiresAtMs = Math.max(1, Rows.expiresAtMs(row) + byMs);
            byte[] name = Keys.bytes(Rows.expiryKey(row));
            rows.put(Rows.expiry(expiresAtMs, name), value);
            new KeyspaceReset(rows, keyTable.getKeyspace()).setExpiry(ByteString.copyFrom(name), expiresAtMs);
        });
    }

    private void deleteHistory(int number) throws IOException {
        ByteString next = ByteString.EMPTY;
        do {
            ByteString from = next;
            next = state.edit(rows -> new KeyspaceReset(rows, number).deleteHistory(from));
        } while (!next.isEmpty());
    }

    @FunctionalInterface
    private interface Replacement {
        void write(Table.Changing rows, byte[] row, byte[] value) throws IOException;
    }

    /** Deletes each row of a kind. The direction keeps the scan from meeting the replacements of that kind. */
    private void replaceRows(byte kind, boolean isBackward, Replacement replacement) throws IOException {
        byte[] low = {kind};
        byte[] high = {(byte) (kind + 1)};
        Optional<byte[]> next = Optional.of(isBackward ? high : low);
        while (next.isPresent()) {
            byte[] from = next.get();
            next = state.edit(rows -> {
                List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
                // Only an expiry's value is needed. A row of the history can have 49 MiB.
                Table.Visitor collect = (row, value) ->
                        found.add(Map.entry(row, kind == Rows.EXPIRY ? value : row)) && found.size() < STEP_ROWS;
                if (isBackward) {
                    rows.scanBackward(low, from, collect);
                } else {
                    rows.scan(RowKeys.after(from), high, collect);
                }
                for (Map.Entry<byte[], byte[]> row : found) {
                    rows.delete(row.getKey());
                    replacement.write(rows, row.getKey(), row.getValue());
                }
                return found.isEmpty()
                        ? Optional.empty()
                        : Optional.of(found.getLast().getKey());
            });
        }
    }
}
