package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.SharedKeys;
import dev.ashlar.common.backup.BackupItem;

/** Writes the keys of {@code /v1/kv}, and the rows of the closed keyspaces. Not thread-safe. */
final class ClusterWriter {
    private final Path file;
    private final Contents backup;
    private final Request request;
    private final Step.WriteAll step;
    private final Map<String, KeyspaceWriter> keyspaces;
    private final KeyWriter keys;
    private final RowWriter rows;
    private final Tally tally;
    /** The shared keys that have a lease, if they need special care. */
    private final Set<String> leased = new HashSet<>();
    /** Keys of {@code /v1/kv} that their rows restore. */
    private long keysInRows;
    /** Keys without a ttl that go through {@code /v1/kv}. */
    private long lastingKeys;

    private long leftOut;

    ClusterWriter(
            Path file,
            Contents backup,
            Request request,
            Step.WriteAll step,
            Map<String, KeyspaceWriter> keyspaces,
            KeyWriter keys,
            RowWriter rows,
            Tally tally) {
        this.file = file;
        this.backup = backup;
        this.request = request;
        this.step = step;
        this.keyspaces = keyspaces;
        this.keys = keys;
        this.rows = rows;
        this.tally = tally;
    }

    /** @param existing the keys that {@code /v1/kv} has written, if the row of any other shared key can restore it alone */
    void write(Optional<Set<String>> existing, Progress progress) throws IOException, InterruptedException {
        if (backup.sharesKeys() && (request.resumes() || step.leased() != Step.Leased.WRITTEN)) {
            leased.addAll(leasedKeys(file, backup));
            keys.allowLeases(leased);
        }
        long rowBytes = keyspaces.keySet().stream().mapToLong(backup::rowBytes).sum();
        progress.expect("writing", rowBytes + (existing.isPresent() ? backup.expiringBytes() : backup.keyBytes()));
        if (existing.isPresent()) {
            writeOnce(existing.get());
        } else {
            writeKeysThenRows();
        }
        keys.finish();
        rows.flush();
        if (step.fillsKeyTable()) {
            keyspaces.get(Contents.DEFAULT).expectLasting(keysInRows + lastingKeys - keys.different());
        }
        if (leftOut + keys.absent() > 0) {
            tally.notes.accept("keys with a lease are not written to /v1/kv, where they would outlive it: "
                    + (leftOut + keys.absent()));
        }
        keys.conflicts()
                .ifPresent(what -> tally.conflicts.addFirst(
                        what + ". To compare: " + request.commands().compare()));
        // In a cluster that was empty, an equal key is from a request whose response was lost.
        tally.present = request.resumes() ? keys.present() : 0;
        tally.created = keysInRows + keys.created() + keys.present() - tally.present;
    }

    /** Keys that exist are compared, since a store drops the row of a key with another value in silence. */
    private void writeOnce(Set<String> existing) throws IOException, InterruptedException {
        SharedKeys.Pairs pairs = (key, row) -> {
            EtcdRow typed = row.withContentType(key.contentType());
            // An older release resumes a leased key only by its saved row, which would drop a row's content type.
            boolean mayLoseType = typed.lease() != 0 && typed.hasContentType();
            if (mayLoseType || existing.contains(key.key()) || !row.canStandFor(key)) {
                addKey(key);
                keys.finish();
                rows.addsCopy();
            } else if (request.takes(key)) {
                keysInRows++;
            }
            addRow(Contents.DEFAULT, typed, key.ttlMs());
        };
        SharedKeys.read(file, backup, pairs, (item, keyspace) -> {
            addKey(item);
            addRow(item, keyspace);
        });
    }

    /** A row of {@code default} adds etcd's revisions and lease to a shared key, so the keys come first. */
    private void writeKeysThenRows() throws IOException, InterruptedException {
        if (backup.keys() > 0) {
            backup.read(file, (item, _) -> addKey(item));
            keys.finish();
        }
        if (backup.sharesKeys() && keyspaces.containsKey(Contents.DEFAULT)) {
            SharedKeys.Pairs pairs = (key, row) -> {
                if (request.takes(key) && !step.leavesDefaultEmpty()) {
                    rows.addsCopy();
                    addRow(Contents.DEFAULT, row, key.ttlMs());
                }
            };
            SharedKeys.read(file, backup, pairs, this::addRow);
        } else if (!keyspaces.isEmpty() && !backup.keyspaces().isEmpty()) {
            backup.read(file, this::addRow);
        }
    }

    private void addKey(BackupItem item) throws InterruptedException {
        if (!request.takes(item)) {
            return;
        }
        switch (leased.contains(item.key()) ? step.leased() : Step.Leased.WRITTEN) {
            case WRITTEN -> {
                lastingKeys += item.ttlMs() == 0 ? 1 : 0;
                keys.add(item);
            }
            case LOOKED_UP -> keys.lookUp(item);
            case LEFT_OUT -> leftOut++;
        }
    }

    private void addRow(BackupItem item, String keyspace) throws IOException, InterruptedException {
        if (!item.isOfKeyspace() || item.beginsKeyspace()) {
            return;
        }
        EtcdRow row = new EtcdRow(item.value());
        if (item.ttlMs() == 0) {
            addRow(keyspace, row, 0);
        } else if (step.fillsKeyTable() && keyspace.equals(Contents.DEFAULT)) {
            // The backup has several shards, and this cluster has one.
            keys.add(row, item.ttlMs(), tally);
        } else if (keyspaces.containsKey(keyspace)) {
            rows.addWithTtl(keyspaces.get(keyspace), row, item.ttlMs(), tally);
        }
    }

    private void addRow(String keyspace, EtcdRow row, long ttlMs) throws IOException, InterruptedException {
        boolean staysEmpty = step.leavesDefaultEmpty() && keyspace.equals(Contents.DEFAULT);
        if (keyspaces.containsKey(keyspace) && !(staysEmpty && row.isKey())) {
            rows.add(keyspaces.get(keyspace), row, ttlMs);
        }
    }

    /** The keys of {@code default} that have a lease. */
    static Set<String> leasedKeys(Path file, Contents backup) throws IOException {
        Set<String> leased = new HashSet<>();
        backup.read(file, (item, keyspace) -> {
            EtcdRow row = new EtcdRow(item.value());
            if (item.isOfKeyspace() && keyspace.equals(Contents.DEFAULT) && row.isKey() && row.lease() != 0) {
                row.name().ifPresent(leased::add);
            }
        });
        return leased;
    }
}
