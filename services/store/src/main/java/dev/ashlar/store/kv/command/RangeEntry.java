package dev.ashlar.store.kv.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.row.KeyTableStatus;

/**
 * Part of a range deletion in the log: the keys that were found, in one entry, so that readers see all of the deletions or none.
 * That is one command from data format 4 on, and one for each key before.
 * Applying the entry looks up these keys and no others, whatever was deleted around
 * them.
 *
 * <p>A key that was written after the search has another revision and stays. The callback gets one result for the whole
 * part, which is the first failure if there is one.
 */
public final class RangeEntry implements Command {
    private final List<KvSubmission> parts = new ArrayList<>();
    private final KvCallback callback;
    private final RangeKeys found;
    private int missing;
    private long deleted;
    private Optional<Failure> failure = Optional.empty();
    private Optional<KvResult> refusal = Optional.empty();

    /** @param callback gets {@link KvResult.RangeDeleted} */
    public RangeEntry(RangeKeys found, int format, long nowMs, KeyspaceRef keyspace, KvCallback callback) {
        this.callback = callback;
        this.found = found;
        int known = Math.min(format, KvEnvelope.FORMAT_MAX);
        List<? extends KvCommand> deletions =
                known >= KeyTableStatus.FORMAT || found.deletions().isEmpty()
                        ? List.of(new KvCommand.DeleteKeys(found.keys()))
                        : found.deletions();
        for (KvCommand deletion : deletions) {
            add(KvEnvelope.of(deletion, known, nowMs, Optional.empty(), Optional.empty())
                    .in(keyspace));
        }
        missing = parts.size();
    }

    private void add(KvEnvelope envelope) {
        parts.add(new KvSubmission(envelope, new KvCallback() {
            @Override
            public void applied(KvResult result) {
                switch (result) {
                    case KvResult.Deleted _ -> deleted++;
                    case KvResult.RangeDeleted part -> deleted += part.deleted();
                    case KvResult.Rejected rejected -> refusal = Optional.of(rejected);
                    default -> {}
                }
                onPartDone();
            }

            @Override
            public void failed(Failure why) {
                failure = failure.or(() -> Optional.of(why));
                onPartDone();
            }
        }));
    }

    private void onPartDone() {
        if (--missing > 0) {
            return;
        }
        if (failure.isPresent()) {
            callback.failed(failure.get());
        } else {
            callback.applied(
                    refusal.orElseGet(() -> new KvResult.RangeDeleted(deleted, found.boundary(), found.lastKey())));
        }
    }

    @Override
    public List<KvSubmission> parts() {
        return parts;
    }

    /** Not supported: only the parts go through the log. */
    @Override
    public byte[] bytes() {
        throw new IllegalStateException("a range goes through the log by its parts");
    }

    @Override
    public int tenant() {
        return parts.getFirst().tenant();
    }

    @Override
    public int rows() {
        return found.keys().size();
    }

    @Override
    public void failed(Failure why) {
        callback.failed(why);
    }
}
