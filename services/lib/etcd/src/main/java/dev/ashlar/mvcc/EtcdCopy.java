package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.CopyPosition;
import dev.ashlar.etcd.proto.CopyProgress;
import dev.ashlar.etcd.proto.CopyStatus;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.SavedLease;

/**
 * The restore of a keyspace from a running etcd, in the steps that {@code ashlar migrate} sends. The keyspace refuses
 * clients as during any restore by {@link KeyspaceRestorer}, and keeps its own revision until the cutover.
 *
 * <ol>
 *   <li>The copy has the keys as they were at a <em>base revision</em>, and every later change with its history. A key
 *       arrives before its first change; otherwise keys and changes may alternate.
 *   <li>A change must continue the copy: no revision is missing, and its key gets the version and the create revision
 *       that it has in etcd. So a comparison of both sides stays valid while further changes arrive.
 *   <li>A step names the position that it continues, and does nothing if the copy is at another position. So a
 *       duplicate or delayed step is harmless.
 * </ol>
 *
 * <p>Applying thread only.
 */
final class EtcdCopy {
    /** Limits for what one step discards, since all shards wait meanwhile. */
    private static final int DISCARDED_ROWS_MAX = 2_000;

    private static final long DISCARDED_KEY_BYTES_MAX = 4 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final WritableKeyspace keyspace;
    private final Sequencer sequencer;

    EtcdCopy(WritableKeyspace keyspace, Sequencer sequencer) {
        this.keyspace = keyspace;
        this.sequencer = sequencer;
    }

    /** Applies a step, and returns the status after it. Throws an {@link EtcdException} for a step that is refused. */
    CopyStatus apply(CopyStep step, long nowMs) throws IOException {
        switch (step.getKind()) {
            case STATUS -> {}
            case BEGIN -> begin(step);
            case WRITE -> write(step, nowMs);
            case CUTOVER -> cutOver(step, nowMs);
            case DISCARD -> discard(step);
            case READ, UNRECOGNIZED -> throw EtcdError.NOT_A_REQUEST.exception();
        }
        return CopyStatus.newBuilder()
                .setState(state(step.getSource()))
                .setProgress(progress())
                .setKeyspaceRevision(keyspace.revision())
                .setBytes(keyspace.bytes())
                .setQuotaBytes(keyspace.quotaBytes())
                .build();
    }

    private CopyProgress progress() {
        return keyspace.counters.getCopy();
    }

    private CopyStatus.State state(long source) throws IOException {
        if (keyspace.isBeingCopied()) {
            return progress().getDiscarding() ? CopyStatus.State.DISCARDING : CopyStatus.State.COPYING;
        }
        boolean isCopy = keyspace.counters.hasCopy() && progress().getSource() == source;
        // A finished copy of an empty etcd has no keys, but must not count as EMPTY. A copy that has changed since its
        // cutover and has no keys was emptied by clients for another migration.
        boolean isUnchanged =
                isCopy && keyspace.revision() == progress().getPosition().getRevision();
        if (!isUnchanged && emptyKeyspace().isPresent()) {
            return CopyStatus.State.EMPTY;
        }
        return isCopy ? CopyStatus.State.CUT_OVER : CopyStatus.State.IN_USE;
    }

    /**
     * Returns the history that clients have left, if the keyspace has nothing else: no keys, leases, users, roles or
     * unfinished restore.
     */
    private Optional<EarlyClients> emptyKeyspace() throws IOException {
        boolean isUsed = keyspace.isBeingRestored()
                || keyspace.leaseCount(1) > 0
                || keyspace.auth().getEnabled()
                || keyspace.auth().getUsersCount() + keyspace.auth().getRolesCount() > 0;
        return isUsed ? Optional.empty() : EarlyClients.of(keyspace).filter(early -> !early.hasKeys());
    }

    private void begin(CopyStep step) throws IOException {
        if (state(step.getSource()) != CopyStatus.State.EMPTY) {
            return;
        }
        long base = step.getPosition().getRevision();
        boolean areBothNew = base == Keyspace.FIRST_REVISION && keyspace.revision() == Keyspace.FIRST_REVISION;
        if (base <= keyspace.revision() && !areBothNew) {
            throw EtcdError.COPY_BEHIND.exception();
        }
        emptyKeyspace().orElseThrow().beginRestore(sequencer);
        keyspace.counters = keyspace.counters.toBuilder()
                .clearBackup()
                .setCopy(CopyProgress.newBuilder()
                        .setSource(step.getSource())
                        .setBase(base)
                        .setPosition(CopyPosition.newBuilder().setRevision(base)))
                .build();
    }

    private boolean isContinuedBy(CopyStep step) {
        return keyspace.isBeingCopied()
                && !progress().getDiscarding()
                && progress().getSource() == step.getSource()
                && progress().getPosition().equals(step.getPosition());
    }

    // ---- Keys and changes

    private void write(CopyStep step, long nowMs) throws IOException {
        if (!isContinuedBy(step)) {
            return;
        }
        CopyProgress.Builder next = progress().toBuilder();
        Revision writes = Revision.ofCopy(keyspace, sequencer);
        for (KeyValue key : step.getKeysList()) {
            insert(key, writes, next);
        }
        if (step.getAdvances() && step.getKeysCount() > 0) {
            next.setLastKey(step.getKeysList().getLast().getKey());
        }
        for (Event change : step.getChangesList()) {
            repeat(change, writes, next.getPositionBuilder());
        }
        if (step.getEndsRevision()) {
            next.getPositionBuilder().clearChanges();
        }
        if (step.getClearsLeases()) {
            keyspace.leases.endAll();
        }
        for (SavedLease lease : step.getLeasesList()) {
            keyspace.leases.renew(lease.getId(), lease.getTtlS(), nowMs);
        }
        keyspace.counters = writes.commit(keyspace.counters).setCopy(next).build();
    }

    /**
     * Writes a key of the base revision, unless the key exists. etcd does not report the number of a change within its
     * revision, so any free number is used.
     */
    private void insert(KeyValue key, Revision writes, CopyProgress.Builder next) throws IOException {
        if (key.getKey().isEmpty()
                || key.getVersion() < 1
                || key.getModRevision() < Keyspace.FIRST_REVISION
                || key.getModRevision() > next.getBase()) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
        if (keyspace.versions.newest(key.getKey()).isPresent()) {
            return;
        }
        int change = next.getNextChange();
        while (keyspace.command
                .get(keyspace.rows.change(key.getModRevision(), change))
                .isPresent()) {
            change++;
        }
        writes.repeat(Event.newBuilder().setKv(key).build(), change);
        next.setNextChange(change + 1);
    }

    private void repeat(Event change, Revision writes, CopyPosition.Builder position) throws IOException {
        long revision = change.getKv().getModRevision();
        if (revision == position.getRevision() + 1) {
            position.setRevision(revision).clearChanges();
        } else if (revision != position.getRevision() || position.getChanges() == 0) {
            throw EtcdError.COPY_DIFFERS.exception();
        }
        if (!follows(change, keyspace.versions.newest(change.getKv().getKey()))) {
            throw EtcdError.COPY_DIFFERS.exception();
        }
        writes.repeat(change, position.getChanges());
        position.setChanges(position.getChanges() + 1);
    }

    /** Whether etcd can have made this change to a key whose newest version was {@code before}. */
    private static boolean follows(Event change, Optional<KeyVersion> before) {
        if (change.getType() == Event.EventType.DELETE) {
            return before.isPresent();
        }
        KeyValue after = change.getKv();
        return !after.getKey().isEmpty()
                && after.getVersion() == before.map(KeyVersion::getVersion).orElse(0L) + 1
                && after.getCreateRevision()
                        == before.map(KeyVersion::getCreateRevision).orElse(after.getModRevision());
    }

    // ---- Cutover and discard

    private void cutOver(CopyStep step, long nowMs) throws IOException {
        if (!isContinuedBy(step) || keyspace.leaseCount(Integer.MAX_VALUE) != step.getLeaseCount()) {
            return;
        }
        if (step.getPosition().getChanges() != 0) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
        Users.checkSize(step.getAuth());
        keyspace.leases.renewAll(nowMs);
        keyspace.counters = opened().setRevision(step.getPosition().getRevision())
                .setCompacted(progress().getBase())
                .setBytes(keyspace.bytes())
                .setUsed(true)
                .setCopy(progress().toBuilder().clearLastKey())
                .build();
        keyspace.replaceAuth(step.getAuth());
    }

    private KeyspaceCounters.Builder opened() {
        return KeyspaceCounters.newBuilder()
                .setJoin(keyspace.counters.getJoin())
                .setChangedBytes(keyspace.counters.getChangedBytes());
    }

    /**
     * Deletes the next keys, or else the next older versions, or else opens the empty keyspace. A keyspace that had
     * changes opens one revision later, so that a watch from its last change is canceled as compacted.
     */
    private void discard(CopyStep step) throws IOException {
        if (!keyspace.isBeingCopied()
                || progress().getBase() != step.getPosition().getRevision()) {
            return;
        }
        if (!progress().getDiscarding()) {
            keyspace.counters = keyspace.counters.toBuilder()
                    .setCopy(progress().toBuilder().setDiscarding(true).clearLastKey())
                    .build();
        }
        if (discardKeys() || discardOlderVersions()) {
            return;
        }
        keyspace.leases.endAll();
        long compacted = keyspace.firstAfterHistory();
        keyspace.counters = opened().setRevision(Math.max(compacted, keyspace.revision()))
                .setCompacted(compacted)
                .setUsed(keyspace.counters.getUsed())
                .build();
    }

    /** Deletes the next batch of keys. Returns whether there were any. */
    private boolean discardKeys() throws IOException {
        List<ByteString> keys = new ArrayList<>();
        StepLimit limit = new StepLimit(DISCARDED_ROWS_MAX, DISCARDED_KEY_BYTES_MAX);
        keyspace.versions.newestIn(new KeyRange(progress().getLastKey().concat(ZERO), ZERO), found -> {
            keys.add(found.key());
            return limit.add(found.key().size());
        });
        if (keys.isEmpty()) {
            return false;
        }
        Revision deletions = new Revision(keyspace, sequencer);
        for (ByteString key : keys) {
            deletions.delete(key);
        }
        keyspace.counters = deletions
                .commit(keyspace.counters)
                .setCopy(progress().toBuilder().setLastKey(keys.getLast()))
                .build();
        return true;
    }

    /** Deletes the next batch of older versions, with their changes. Returns whether there were any. */
    private boolean discardOlderVersions() throws IOException {
        RowKeys rows = keyspace.rows;
        ByteString last = keyspace.counters.getCleanedTo();
        List<byte[]> versions = new ArrayList<>();
        List<byte[]> changes = new ArrayList<>();
        StepLimit limit = new StepLimit(DISCARDED_ROWS_MAX);
        keyspace.command.scan(
                last.isEmpty() ? rows.from(RowKeys.OLDER, ByteString.EMPTY) : RowKeys.after(last.toByteArray()),
                rows.end(RowKeys.OLDER),
                (row, value) -> {
                    KeyVersion version = Versions.version(value);
                    versions.add(row);
                    changes.add(rows.change(version.getModRevision(), version.getChange()));
                    return limit.add(row.length);
                });
        if (versions.isEmpty()) {
            return false;
        }
        versions.forEach(keyspace.command::delete);
        changes.forEach(keyspace.command::delete);
        keyspace.counters = keyspace.counters.toBuilder()
                .setCleanedTo(ByteString.copyFrom(versions.getLast()))
                .build();
        return true;
    }
}
