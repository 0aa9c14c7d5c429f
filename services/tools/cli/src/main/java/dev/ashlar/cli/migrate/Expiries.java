package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * Distinguishes lease expiries in the source etcd from client writes. An expiry is the deletion of a key whose lease
 * has ended. A migration may safely miss such a deletion: nobody renews the copied lease, so it expires in the target
 * keyspace too.
 */
final class Expiries {
    private Expiries() {}

    /**
     * Whether all of etcd's changes after revision {@code from}, up to {@code to}, are known to be deletions of keys
     * whose leases have ended.
     */
    static boolean explain(Source source, long from, long to) throws InterruptedException {
        if (from == to) {
            return true;
        }
        // Each revision caused by a lease expiry deletes at least one key, so if etcd's key count fell by less than the
        // number of revisions, a client has written. Check this before opening a watch, which would make etcd load all
        // those writes into memory.
        if (to < from || source.keyCount(from).orElse(0L) - source.keyCount(to).orElse(Long.MAX_VALUE) < to - from) {
            return false;
        }
        Set<Long> running = Set.copyOf(source.leases());
        try (Source.Watch watch = source.watch(from + 1)) {
            while (true) {
                Source.Changes received = watch.next();
                List<Source.Change> changes = received.changes().stream()
                        .filter(change -> change.key().modRevision() <= to)
                        .toList();
                if (!changes.stream().allMatch(Source.Change::isDeletion)
                        || !hadEndedLeases(source, changes, running)) {
                    return false;
                }
                long reached = received.changes().getLast().key().modRevision();
                if (reached > to || (reached == to && received.endsRevision())) {
                    return true;
                }
            }
        } catch (IOException broken) {
            throw Copier.unreadable(broken);
        }
    }

    private static boolean hadEndedLeases(Source source, List<Source.Change> deletions, Set<Long> running)
            throws InterruptedException {
        for (List<Source.Change> batch : Source.batches(deletions)) {
            long expired = source.replacedBy(batch).orElse(List.of()).stream()
                    .filter(key -> key.lease() != 0 && !running.contains(key.lease()))
                    .count();
            if (expired < batch.size()) {
                return false;
            }
        }
        return true;
    }
}
