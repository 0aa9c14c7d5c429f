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
 * Checks by their keys that a keyspace was copied from this etcd. The cluster ID does not prove it: etcd derives the ID from its
 * peer URLs and its cluster token, so all etcds with default settings share one.
 */
final class SourceIdentity {
    private final Source source;
    private final Target target;
    private final long revision;
    private final String advice;

    private final Deque<KeyValue> copies = new ArrayDeque<>();
    private byte[] lastCopy = {};
    private boolean hasMoreCopies = true;
    private boolean hasMatch;
    /** A key of etcd that the keyspace lacks. */
    private Optional<KeyValue> missing = Optional.empty();

    private SourceIdentity(Source source, Target target, long revision, String advice) {
        this.source = source;
        this.target = target;
        this.revision = revision;
        this.advice = advice;
    }

    /** Fails before changes of another etcd reach an unfinished copy. One page suffices: all keys are compared later. */
    static void checkUnfinished(Source source, Target target, long revision) throws InterruptedException {
        Optional<Source.Page> first = source.keysAfter(new byte[0], revision);
        if (first.isPresent()) {
            new SourceIdentity(source, target, revision, "Check --from, or discard the copy with --abort.")
                    .compare(first.get());
        }
    }

    /**
     * Fails if a keyspace that was opened at a revision contradicts this etcd.
     *
     * @return false if nothing is left to compare, since clients have deleted the keys or etcd has compacted them
     */
    static boolean confirmOpened(Source source, Target target, long revision) throws InterruptedException {
        SourceIdentity check =
                new SourceIdentity(source, target, revision, "Check --from, or migrate into a new keyspace.");
        if (source.revision() < revision) {
            throw check.another("etcd has not reached that revision");
        }
        // Stores of release 0.2.0 do not read an open keyspace, and report no position.
        if (target.keysAfter(new byte[0]).position().revision() != revision) {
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
        if (check.missing.isPresent() && target.status(0).keyspaceRevision() == revision) {
            throw check.another("the key " + check.missing.get().name() + " is missing in the copy");
        }
        return check.hasMatch || check.missing.isEmpty();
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
        // Of a key that has changed since, only the creation is left to compare.
        Optional<String> field = copy.modRevision() <= revision || copy.createRevision() != original.createRevision()
                ? original.difference(copy)
                : Optional.empty();
        if (field.isPresent()) {
            throw another("the key " + copy.name() + " has another " + field.get() + " in the copy");
        }
        hasMatch = true;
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

    private CliException another(String evidence) {
        return new CliException(
                ExitCode.REFUSED,
                "the keyspace " + target.name() + " is not a copy of this etcd at revision " + revision + ": "
                        + evidence + ". Another etcd may have the same cluster ID. Nothing was changed. " + advice);
    }
}
