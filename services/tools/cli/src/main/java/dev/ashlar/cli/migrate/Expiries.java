package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * Distinguishes lease expiries in the source etcd from client writes. Once the migration has stopped copying changes, a
 * client write would be lost. An expiry, the deletion of a key whose lease has ended, is harmless: the owner no longer
 * renews the lease, so the migrated lease expires too and deletes the key in the target keyspace.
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
        // If etcd went from revision `from` to `to` through lease expiries alone, each revision deleted at least one
        // key. So if the key count fell by less than `to - from`, a client has written. Check this first: the watch
        // below, which inspects each change, would make etcd load all those writes into memory.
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
