package dev.ashlar.cli.migrate;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;

/**
 * Verifies that a keyspace was copied from a given etcd, by comparing the keys, values and revisions of the two. The
 * cluster ID does not prove it: etcd derives the ID from its peer URLs and its cluster token, so all etcds with default
 * settings share one.
 */
final class SourceIdentity {
    private final Target target;
    private final long revision;
    private final String advice;

    private final Deque<KeyValue> copies = new ArrayDeque<>();
    private byte[] lastCopy = {};
    private boolean hasMoreCopies = true;
    private boolean hasMatch;
    /**
     * The first of etcd's keys that the comparison did not find in the target keyspace. After a finished migration,
     * this suggests that a different etcd was the source, unless a client has deleted the key since.
     */
    private Optional<KeyValue> missing = Optional.empty();

    private SourceIdentity(Target target, long revision, String advice) {
        this.target = target;
        this.revision = revision;
        this.advice = advice;
    }

    /**
     * Fails if the keys that an interrupted migration has copied differ from this etcd's. This is only an early check
     * for a wrong etcd, so it reads just etcd's first page of keys. The resumed migration compares all keys before it
     * finishes.
     */
    static void checkUnfinished(Source source, Target target, long revision) throws InterruptedException {
        Optional<Source.Page> first = source.keysAfter(new byte[0], revision);
        if (first.isPresent()) {
            new SourceIdentity(target, revision, "Check --from, or discard the copy with --abort.")
                    .compare(first.get());
        }
    }

    /**
     * Verifies that this etcd was the source of a migration that finished at {@code revision}. Fails if the migrated
     * keys differ in name, value or metadata from etcd's keys at that revision.
     *
     * @return false if the check is inconclusive: clients have deleted the migrated keys, or etcd has compacted that
     *     revision
     */
    static boolean confirmOpened(Source source, Target target, long revision) throws InterruptedException {
        SourceIdentity check = new SourceIdentity(target, revision, "Check --from, or migrate into a new keyspace.");
        if (source.revision() < revision) {
            throw check.another("etcd has not reached that revision");
        }
        for (byte[] last = {}; ; ) {
            Optional<Source.Page> page = source.keysAfter(last, revision);
            if (page.isEmpty()) {
                return false;
            }
            check.compare(page.get());
            if (page.get().isLast()) {
                break;
            }
            last = page.get().keys().getLast().key();
        }
        if (check.missing.isPresent() && isUnchanged(target, revision)) {
            throw check.another("the key " + check.missing.get().name() + " is missing in the copy");
        }
        return check.hasMatch || check.missing.isEmpty();
    }

    private static boolean isUnchanged(Target target, long revision) throws InterruptedException {
        return target.status(0).keyspaceRevision() == revision;
    }

    private void compare(Source.Page page) throws InterruptedException {
        Map<ByteBuffer, KeyValue> originals = new LinkedHashMap<>();
        page.keys().forEach(key -> originals.put(ByteBuffer.wrap(key.key()), key));
        while (hasCopyIn(page)) {
            KeyValue copy = copies.remove();
            if (copy.createRevision() <= revision) {
                compare(copy, Optional.ofNullable(originals.remove(ByteBuffer.wrap(copy.key()))));
            }
        }
        missing = missing.or(() -> originals.values().stream().findFirst());
    }

    private void compare(KeyValue copy, Optional<KeyValue> found) {
        KeyValue original =
                found.orElseThrow(() -> another("the key " + copy.name() + " is in the copy, but not in etcd"));
        Optional<String> field = difference(original, copy);
        if (field.isPresent()) {
            throw another("the key " + copy.name() + " has another " + field.get() + " in the copy");
        }
        hasMatch = true;
    }

    private Optional<String> difference(KeyValue original, KeyValue copy) {
        // The migration preserves all of etcd's fields, but a client's later update can change any of them except
        // the create revision. So an updated key matches its original in etcd if their create revisions are equal.
        return copy.modRevision() <= revision || copy.createRevision() != original.createRevision()
                ? original.difference(copy)
                : Optional.empty();
    }

    private boolean hasCopyIn(Source.Page page) throws InterruptedException {
        if (copies.isEmpty() && hasMoreCopies) {
            copies.addAll(target.keysAfter(lastCopy).keys());
            hasMoreCopies = !copies.isEmpty();
            lastCopy = hasMoreCopies ? copies.getLast().key() : lastCopy;
        }
        return !copies.isEmpty()
                && (page.isLast()
                        || Arrays.compareUnsigned(
                                        copies.getFirst().key(),
                                        page.keys().getLast().key())
                                <= 0);
    }

    private CliException another(String reason) {
        return new CliException(
                ExitCode.REFUSED,
                "the keyspace " + target.name() + " is not a copy of this etcd at revision " + revision + ": " + reason
                        + ". Another etcd may have the same cluster ID. Nothing was changed. " + advice);
    }
}
