package dev.ashlar.mvcc;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyVersionOrBuilder;

/**
 * Checksum of all keys of a keyspace: the CRC32C of their encoded {@code KeyValue}s, in key order. A key whose version has
 * a copy of its value is hashed during the scan. Any other key ends the scan after a batch, whose values are then read.
 */
final class KeyHash {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final int BATCH_KEYS = 1_000;
    private static final long BATCH_BYTES = 1 << 20;

    private final CRC32C checksum = new CRC32C();
    private final CodedOutputStream out =
            CodedOutputStream.newInstance(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
    private final List<Versions.Found> batch = new ArrayList<>();
    private StepLimit limit;

    private KeyHash() {}

    /** @param revision the revision of the keys; 0 for the newest */
    static int of(Versions versions, ReadBudget budget, long revision) throws IOException {
        KeyHash hash = new KeyHash();
        // Clients take 0 for a missing checksum. Without this byte, an empty keyspace would have the checksum 0.
        hash.checksum.update(1);
        KeyRange rest = new KeyRange(ZERO, ZERO);
        do {
            rest = hash.batch.isEmpty() ? rest : rest.after(hash.batch.getLast().key());
            hash.batch.clear();
            hash.limit = new StepLimit(BATCH_KEYS, BATCH_BYTES);
            budget.checkThatClientWaits();
            budget.begin();
            if (revision == 0) {
                versions.peekNewest(rest, hash::take);
            } else {
                versions.at(revision, rest, BATCH_KEYS, one -> hash.take(one.key(), one.version()));
            }
            for (KeyValue key : versions.values(hash.batch)) {
                key.writeTo(hash.out);
            }
        } while (hash.limit.isReached());
        hash.out.flush();
        return (int) hash.checksum.getValue();
    }

    private boolean take(ByteString key, KeyVersionOrBuilder version) throws IOException {
        if (version.hasValue() && batch.isEmpty()) {
            ListEncoder.writeFields(out, key, version, version.getValue());
            return true;
        }
        KeyVersion kept = version instanceof KeyVersion.Builder reused ? reused.build() : (KeyVersion) version;
        batch.add(new Versions.Found(key, Versions.withoutValue(kept)));
        return limit.add(version.getBytes());
    }
}
