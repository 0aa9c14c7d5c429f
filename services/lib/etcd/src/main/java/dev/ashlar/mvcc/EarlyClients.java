package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * Data that clients wrote to a keyspace before its restore began: leases, keys that expire, and the history of both.
 * None of it blocks the restore, as long as one log entry can clear it away. Applying thread only.
 */
final class EarlyClients {
    private static final int KEYS_MAX = 10_000;
    private static final int LEASES_MAX = 10_000;
    private static final int OLDER_VERSIONS_MAX = 50_000;
    private static final long KEY_BYTES_MAX = 4 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private record Older(byte[] row, KeyVersion version) {}

    private final Keyspace keyspace;
    private final List<Versions.Found> keys = new ArrayList<>();
    private long keyBytes;

    private EarlyClients(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /**
     * Inspects a keyspace. Returns empty if the keyspace has a key that does not expire, or more keys, leases or
     * history than one log entry may clear.
     */
    static Optional<EarlyClients> of(Keyspace keyspace) throws IOException {
        EarlyClients early = new EarlyClients(keyspace);
        keyspace.versions.newestIn(new KeyRange(ZERO, ZERO), early::add);
        boolean fits = (early.keys.isEmpty() || early.accepts(early.keys.getLast()))
                && keyspace.leaseCount(LEASES_MAX + 1) <= LEASES_MAX
                && early.hasShortHistory();
        return fits ? Optional.of(early) : Optional.empty();
    }

    boolean hasKeys() {
        return !keys.isEmpty();
    }

    private boolean add(Versions.Found key) {
        keys.add(key);
        keyBytes += key.version().getBytes();
        return accepts(key);
    }

    private boolean accepts(Versions.Found key) {
        boolean expires = key.version().getLease() != 0 || key.version().getExpiresAtMs() != 0;
        return expires && keys.size() <= KEYS_MAX && keyBytes <= KEY_BYTES_MAX;
    }

    /**
     * Ends all leases with their keys, forgets the history, and marks the keyspace as being restored. Keys with a ttl
     * are kept but written again, because their old revisions may collide with those of the backup.
     */
    void beginRestore(Sequencer sequencer) throws IOException {
        List<Versions.Found> kept =
                keys.stream().filter(key -> key.version().getLease() == 0).toList();
        List<ByteString> values = new ArrayList<>();
        for (Versions.Found key : kept) {
            values.add(keyspace.versions.value(key.key(), key.version()).getValue());
        }
        Revision deletions = new Revision(keyspace, sequencer);
        for (Versions.Found key : keys) {
            deletions.delete(key.key());
        }
        keyspace.counters = deletions
                .commit(keyspace.counters)
                .setRevision(deletions.current())
                .setRestoring(true)
                .clearCopy()
                .clearBytes()
                .clearCleaning()
                .clearCleanedTo()
                .clearCleaningDebt()
                .build();
        keyspace.leases.endAll();
        forgetHistory(sequencer);

        Revision puts = new Revision(keyspace, sequencer);
        for (int i = 0; i < kept.size(); i++) {
            KeyVersion old = kept.get(i).version();
            puts.put(
                    kept.get(i).key(),
                    values.get(i),
                    KeyVersion.newBuilder().setContentType(old.getContentType()).setExpiresAtMs(old.getExpiresAtMs()));
        }
        keyspace.counters = puts.commit(keyspace.counters)
                .setRestoredChanges(puts.nextChange())
                .build();
    }

    /**
     * Deletes all older versions and their changes. A change whose value the history of {@code /v1/kv} may refer to is
     * kept, but no longer counts towards the quota.
     */
    private void forgetHistory(Sequencer sequencer) throws IOException {
        for (Older old : older(new StepLimit(Integer.MAX_VALUE, Long.MAX_VALUE))) {
            KeyVersion version = old.version();
            keyspace.command.delete(old.row());
            if (version.getDeleted()
                    || version.getCreateSequence() == 0
                    || version.getSequence() < sequencer.firstInHistory()) {
                keyspace.command.delete(keyspace.rows.change(version.getModRevision(), version.getChange()));
            }
        }
    }

    private boolean hasShortHistory() throws IOException {
        StepLimit limit = new StepLimit(OLDER_VERSIONS_MAX + 1);
        var unused = older(limit);
        return !limit.isReached();
    }

    private List<Older> older(StepLimit limit) throws IOException {
        List<Older> older = new ArrayList<>();
        RowKeys rows = keyspace.rows;
        keyspace.command.scan(rows.from(RowKeys.OLDER, ByteString.EMPTY), rows.end(RowKeys.OLDER), (row, value) -> {
            older.add(new Older(row, Versions.version(value)));
            return limit.add(row.length);
        });
        return older;
    }
}
