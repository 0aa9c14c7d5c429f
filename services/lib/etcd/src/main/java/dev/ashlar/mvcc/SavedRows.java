package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedLease;
import dev.ashlar.etcd.proto.SavedRow;

/**
 * Reader of the rows that a backup stores for a keyspace: its keys with their revisions, its users and roles, its
 * leases, and its revision.
 */
final class SavedRows {
    private static final int PART_KEYS = 1_000;
    private static final long PART_BYTES = 1 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Versions versions;
    private final LeaseTable leases;
    private final KeyspaceCounters counters;

    SavedRows(Versions versions, LeaseTable leases, KeyspaceCounters counters) {
        this.versions = versions;
        this.leases = leases;
        this.counters = counters;
    }

    /** See {@link Keyspace#saved}. */
    List<UnreadRow> next(Optional<SavedRow> last, AuthRow auth) throws IOException {
        if (counters.getRestoring()) {
            throw EtcdError.RESTORING.exception();
        }
        if ((last.isEmpty() && isNew(auth))
                || last.filter(SavedRow::hasRevision).isPresent()) {
            return List.of();
        }
        List<Versions.Found> keys =
                keysAfter(last.map(row -> row.getKey().getKv().getKey()).orElse(ByteString.EMPTY));
        if (keys.isEmpty()) {
            return end(auth, counters.getRevision()).stream()
                    .map(row -> new UnreadRow(Optional.empty(), () -> row))
                    .toList();
        }
        return keys.stream()
                .map(one -> new UnreadRow(Optional.of(one.version()), () -> row(one.key(), one.version())))
                .toList();
    }

    /** Whether nobody has changed the keyspace. */
    private boolean isNew(AuthRow auth) throws IOException {
        return counters.getRevision() == Keyspace.FIRST_REVISION
                && auth.equals(AuthRow.getDefaultInstance())
                && leases.all().isEmpty();
    }

    /** The keys after {@code last}, about a mebibyte of them; empty at the end. */
    List<Versions.Found> keysAfter(ByteString last) throws IOException {
        List<Versions.Found> found = new ArrayList<>();
        StepLimit limit = new StepLimit(PART_KEYS, PART_BYTES);
        versions.newestIn(new KeyRange(last.concat(ZERO), ZERO), one -> {
            boolean isRevoked = counters.hasRevocation()
                    && one.version().getLease() == counters.getRevocation().getLease();
            return isRevoked || (found.add(one) && limit.add(one.version().getBytes()));
        });
        return found;
    }

    private SavedRow row(ByteString key, KeyVersion version) throws IOException {
        return SavedRow.newBuilder()
                .setKey(SavedKey.newBuilder()
                        .setKv(versions.read(key, version).orElseThrow(() -> Versions.missing(version)))
                        .setChange(version.getChange())
                        // The content types of the key table's keys are stored in the backup's items instead.
                        .setContentType(version.getCreateSequence() == 0 ? version.getContentType() : ""))
                .build();
    }

    /** The rows that follow the last key: users and roles, leases, and finally the revision. */
    private List<SavedRow> end(AuthRow auth, long revision) throws IOException {
        List<SavedRow> part = new ArrayList<>();
        if (!auth.equals(AuthRow.getDefaultInstance())) {
            part.add(SavedRow.newBuilder().setAuth(auth).build());
        }
        for (long lease : leases.all()) {
            long ttlS = leases.get(lease).orElseThrow().getTtlS();
            part.add(SavedRow.newBuilder()
                    .setLease(SavedLease.newBuilder().setId(lease).setTtlS(ttlS))
                    .build());
        }
        part.add(SavedRow.newBuilder().setRevision(revision).build());
        return part;
    }
}
