package dev.ashlar.backup.archive;

import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** The key of an object below the archive's prefix. The keys alone tell which periods the archive can recover. */
public sealed interface ObjectName {
    Chain chain();

    String key();

    /**
     * A {@link LogObject}, which recovers the targets from {@code fromMs} to {@code toMs}. The two are equal for an
     * object without cuts.
     *
     * @param sequence one more than that of the object which this one continues
     * @param id random, since two archivers overlap during a rollout
     */
    record Log(Chain chain, long fromMs, long sequence, long toMs, String id) implements ObjectName {
        @Override
        public String key() {
            return String.format(
                    Locale.ROOT,
                    "%slog/%s-%010d-%s-%s",
                    chain.folder(),
                    Times.inName(fromMs),
                    sequence,
                    Times.inName(toMs),
                    id);
        }

        boolean hasCuts() {
            return fromMs < toMs;
        }
    }

    /**
     * The manifest of a base, which is written after its checkpoints.
     *
     * @param fromMs {@code fromMs} of a log object that was uploaded before the first checkpoint was taken
     * @param usableMs the earliest target whose cut is later than all checkpoints
     * @param keepMs the archiver's retention, in whole seconds
     */
    record Base(Chain chain, long fromMs, String id, long usableMs, int shards, long keepMs) implements ObjectName {
        @Override
        public String key() {
            return chain.folder() + "bases/" + Times.inName(fromMs) + "-" + id + "-" + Times.inName(usableMs) + "-"
                    + shards + "-" + keepMs / 1_000;
        }

        public Checkpoint checkpoint(int shard) {
            return new Checkpoint(chain, fromMs, id, shard);
        }
    }

    /** The state of one shard in the {@link Base} with the same {@code id}. */
    record Checkpoint(Chain chain, long fromMs, String id, int shard) implements ObjectName {
        @Override
        public String key() {
            return folder() + shard;
        }

        String folder() {
            return chain.folder() + "checkpoints/" + Times.inName(fromMs) + "-" + id + "/";
        }
    }

    static String newId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    }
}
