package dev.ashlar.cli.migrate;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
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
    /**
     * Which fields of a migrated key can be read back from Ashlar and compared with the original in etcd. After a
     * migration has finished, stores of release 0.2.0 expose fewer fields than later releases do.
     */
    private enum Evidence {
        ALL_FIELDS,
        /**
         * Compare only each migrated key's value and mod revision with etcd's. Used for stores of release 0.2.0: after
         * a migration, their keys are read from the HTTP key listing, which omits create revision, version and lease.
         */
        VALUE_AND_REVISION,
        /**
         * Compare only each migrated key's value with etcd's. Used when the target is the keyspace {@code default} and
         * its keys must be read from the HTTP key listing. For that keyspace alone, the listed revisions may differ
         * from those copied from etcd.
         */
        VALUE
    }

    private final Target target;
    private final long revision;
    private final Evidence evidence;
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

    private SourceIdentity(Target target, long revision, Evidence evidence, String advice) {
        this.target = target;
        this.revision = revision;
        this.evidence = evidence;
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
            new SourceIdentity(target, revision, Evidence.ALL_FIELDS, "Check --from, or discard the copy with --abort.")
                    .compare(first.get());
        }
    }

    /**
     * Verifies that this etcd was the source of a migration that finished at {@code revision}. Fails if the migrated
     * keys differ in name, value or metadata from etcd's keys at that revision.
     *
     * @return false if the check is inconclusive: clients have deleted the migrated keys, etcd has compacted that
     *     revision, or the stores run release 0.2.0, which cannot list all keys with their etcd revisions
     */
    static boolean confirmOpened(Source source, Target target, long revision) throws InterruptedException {
        Evidence evidence = evidence(target, revision);
        SourceIdentity check =
                new SourceIdentity(target, revision, evidence, "Check --from, or migrate into a new keyspace.");
        if (source.revision() < revision) {
            throw check.another("etcd has not reached that revision");
        }
        if (evidence != Evidence.ALL_FIELDS && target.listedAfter(new byte[0]).isEmpty()) {
            return false;
        }
        // If only the keys' values can be compared with etcd's, a mismatch may mean either a different source etcd or a
        // client write after the migration. So the check is inconclusive if the keyspace has changed since.
        if (evidence == Evidence.VALUE && !isUnchanged(target, revision)) {
            return false;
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
            if (evidence != Evidence.ALL_FIELDS) {
                return false; // Inconclusive: the HTTP listing omits binary and long keys.
            }
            throw check.another("the key " + check.missing.get().name() + " is missing in the copy");
        }
        return check.hasMatch || check.missing.isEmpty();
    }

    private static Evidence evidence(Target target, long revision) throws InterruptedException {
        // Choose how to read the migrated keys for the comparison with etcd. keysAfter() returns all their fields, but
        // on stores of release 0.2.0 it works only during a migration. A response without the migration's final
        // revision reveals such a store; then use the HTTP key listing, which has only values and mod revisions.
        if (target.keysAfter(new byte[0]).position().revision() == revision) {
            return Evidence.ALL_FIELDS;
        }
        return target.name().equals("default") ? Evidence.VALUE : Evidence.VALUE_AND_REVISION;
    }

    private static boolean isUnchanged(Target target, long revision) throws InterruptedException {
        return target.status(0).keyspaceRevision() == revision;
    }

    private void compare(Source.Page page) throws InterruptedException {
        Map<ByteBuffer, KeyValue> originals = new LinkedHashMap<>();
        page.keys().forEach(key -> originals.put(ByteBuffer.wrap(key.key()), key));
        while (hasCopyIn(page)) {
            KeyValue copy = copies.remove();
            if (evidence == Evidence.VALUE || copy.createRevision() <= revision) {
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
        if (evidence == Evidence.ALL_FIELDS) {
            // The migration preserves all of etcd's fields, but a client's later update can change any of them except
            // the create revision. So an updated key matches its original in etcd if their create revisions are equal.
            return copy.modRevision() <= revision || copy.createRevision() != original.createRevision()
                    ? original.difference(copy)
                    : Optional.empty();
        }
        if (!Arrays.equals(original.value(), copy.value())) {
            return Optional.of("value");
        }
        return evidence == Evidence.VALUE || original.modRevision() == copy.modRevision()
                ? Optional.empty()
                : Optional.of("revision");
    }

    private boolean hasCopyIn(Source.Page page) throws InterruptedException {
        if (copies.isEmpty() && hasMoreCopies) {
            copies.addAll(
                    evidence == Evidence.ALL_FIELDS
                            ? target.keysAfter(lastCopy).keys()
                            : target.listedAfter(lastCopy).orElse(List.of()));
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
