package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Read of one key from the live rows, which commands change concurrently. This avoids the cost of opening a view. The
 * result is consistent: if a version is still the newest after a revision was written, and is not later than that
 * revision, then it was the newest at that revision.
 */
public final class KeyRead {
    private KeyRead() {}

    /**
     * Serves a range request at a revision whose rows were written before this call. Returns empty when the request
     * needs a view: the key is missing or has changed since, or the request asks for more than its newest version.
     */
    public static Optional<Applied> at(long revision, Table table, int keyspace, RangeRequest request)
            throws IOException {
        if (!request.getRangeEnd().isEmpty()
                || request.getRevision() > 0
                || request.getKeysOnly()
                || request.getCountOnly()
                || RangeOptions.isFiltered(request)) {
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
