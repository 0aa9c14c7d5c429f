package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Read of one key from rows that commands change meanwhile, which saves a view. A version that is still the newest after a
 * revision was written, and is not younger than that revision, was the newest at that revision.
 */
public final class KeyRead {
    private KeyRead() {}

    /**
     * Answers a range at a revision whose rows were written before this call. Returns empty when only a view can tell the
     * answer: the key is missing or has changed since, or the request asks for more than its newest version.
     */
    public static Optional<Applied> at(long revision, Table table, int keyspace, RangeRequest request)
            throws IOException {
        if (!request.getRangeEnd().isEmpty()
                || request.getRevision() > 0
                || request.getKeysOnly()
                || request.getCountOnly()
                || RangeRead.isFiltered(request)) {
            return Optional.empty();
        }
        Versions versions = new Versions(table, new RowKeys(keyspace), ReadBudget.ofReads());
        Optional<KeyVersion> newest = versions.newest(request.getKey());
        if (newest.isEmpty() || newest.get().getModRevision() > revision) {
            return Optional.empty();
        }
        return versions.read(request.getKey(), newest.get())
                .map(found -> new Applied(
                        RangeResponse.newBuilder().setCount(1).addKvs(found).build(), revision));
    }
}
