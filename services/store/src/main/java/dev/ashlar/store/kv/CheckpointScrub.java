package dev.ashlar.store.kv;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.KeyspaceReset;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * Deletes from a checkpoint of a shard the rows that a backup must not contain: the history, stored responses, locks,
 * older versions and deleted keyspaces (ADR 011). The scrubbed checkpoint can no longer apply the shard's log. The
 * scrub blocks, and writes in bounded steps.
 */
public final class CheckpointScrub {
    private static final int STEP_ROWS = 2_000;
    private static final long CHECK_MS = 100;
    private static final byte[] PAST = {Rows.HISTORY, Rows.ANSWER, Rows.ANSWER_ORDER, Rows.LOCK, Rows.LOCK_EXPIRY};

    private final KvStateMachine state;
    private final SeedEntries entries;
    private final boolean hasKeyspaces;
    private final Runnable check;

    /**
     * @param hasKeyspaces whether this is shard 0
     * @param check runs between the steps and during the compaction, and throws to end the scrub
     */
    public CheckpointScrub(KvStateMachine state, boolean hasKeyspaces, Runnable check) {
        this.state = state;
        this.entries = new SeedEntries(state);
        this.hasKeyspaces = hasKeyspaces;
        this.check = check;
    }

    /**
     * Deletes the rows, and rewrites all SST files. RocksDB's manifest still names the first and last keys of the old
     * files until the state is opened again.
     */
    public void run() throws IOException {
        deletePast();
        sweepDeletedKeyspaces();
        entries.flush();
        awaitCompaction(state.compactions().requestNow(new byte[] {0}, new byte[] {(byte) 0xff}));
    }

    /** Deletes the rows that a seeded cluster must not have, and returns the numbers of the MVCC tables that remain. */
    List<Integer> deletePast() throws IOException {
        List<Integer> numbers = new ArrayList<>(hasKeyspaces ? settleKeyspaces() : List.of());
        if (state.reader().keyTable().row().stream().anyMatch(row -> row.getKeyspace() == Keyspaces.UNLISTED)) {
            numbers.add(Keyspaces.UNLISTED);
        }
        for (byte kind : PAST) {
            replaceRows(kind, false, (_, _, _) -> {});
        }
        for (int number : numbers) {
            deleteHistory(number);
        }
        ShardCounters counters = new ShardCounters();
        counters.revision = state.reader().revision();
        counters.timeMs = state.reader().timeMs();
        state.edit(rows -> {
            rows.put(Rows.COUNTERS, counters.toRow());
            return null;
        });
        state.reload();
        return numbers;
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
                clean(number);
            }
            numbers.add(number);
        }
        return numbers;
    }

    private void sweepDeletedKeyspaces() throws IOException {
        for (KeyspaceEntry entry : state.reader().keyspaces().list().getKeyspacesList()) {
            while (entry.getName().isEmpty()
                    && state.reader().keyspaces().list().getKeyspacesList().contains(entry)) {
                clean(entry.getNumber());
            }
        }
    }

    private void clean(int number) throws IOException {
        check.run();
        entries.apply(KeyspaceCommand.newBuilder().setKeyspace(number).setCleaning(Cleaning.getDefaultInstance()));
    }

    /** Waits for a compaction. If {@link #check} throws meanwhile, the compaction runs on until the state is closed. */
    private void awaitCompaction(Future<Void> compaction) throws IOException {
        while (true) {
            try {
                compaction.get(CHECK_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException running) {
                check.run();
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the store is stopping");
            }
        }
    }

    private void deleteHistory(int number) throws IOException {
        ByteString next = ByteString.EMPTY;
        do {
            check.run();
            ByteString from = next;
            next = state.edit(rows -> new KeyspaceReset(rows, number).deleteHistory(from));
        } while (!next.isEmpty());
    }

    @FunctionalInterface
    interface Replacement {
        void write(Table.Changing rows, byte[] row, byte[] value) throws IOException;
    }

    /**
     * Deletes each row of a kind, and lets {@code replacement} write a new row. The caller chooses the direction so
     * that the scan does not meet the new rows.
     */
    void replaceRows(byte kind, boolean isBackward, Replacement replacement) throws IOException {
        replaceRows(new byte[] {kind}, new byte[] {(byte) (kind + 1)}, isBackward, replacement);
    }

    void replaceRows(byte[] low, byte[] high, boolean isBackward, Replacement replacement) throws IOException {
        Optional<byte[]> next = Optional.of(isBackward ? high : low);
        while (next.isPresent()) {
            check.run();
            byte[] from = next.get();
            next = state.edit(rows -> {
                List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
                // Keep the value only for rows of the expiry index. A row of the history can have 49 MiB.
                Table.Visitor collect = (row, value) ->
                        found.add(Map.entry(row, row[0] == Rows.EXPIRY ? value : row)) && found.size() < STEP_ROWS;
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
