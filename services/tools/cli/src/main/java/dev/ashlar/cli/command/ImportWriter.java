package dev.ashlar.cli.command;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.bulk.BatchSender;
import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.ValuePreview;

/**
 * Sends an import's puts and deletes in batches, and tracks the progress. If the store rejects one, the import ends.
 */
final class ImportWriter {
    private static final int EXISTING_NAMED_MAX = 20;

    private final BatchSender sender;
    private final PrintStream err;
    private final List<BulkItem> batch = new ArrayList<>();
    private final Set<String> keys = new HashSet<>();
    private final boolean ifAbsent;
    private long bytes;
    private long written;
    private long existing;
    private String lastPlace = "";

    /** Creates a writer. With {@code ifAbsent}, existing keys are not overwritten. */
    ImportWriter(BatchSender sender, boolean ifAbsent, PrintStream err) {
        this.sender = sender;
        this.ifAbsent = ifAbsent;
        this.err = err;
    }

    long written() {
        return written;
    }

    /** Number of keys that were not written because they exist. */
    long existing() {
        return existing;
    }

    void add(BulkItem item) throws InterruptedException {
        long more = item.key().length() + (item.deletes() ? 0 : (item.value().length + 2L) / 3 * 4);
        if (batch.size() == BatchSender.ITEMS_MAX
                || bytes + more > BatchSender.BYTES_MAX
                || keys.contains(item.key())) {
            flush();
        }
        batch.add(ifAbsent ? item.with("absent", true) : item);
        keys.add(item.key());
        bytes += more;
    }

    void flush() throws InterruptedException {
        if (batch.isEmpty()) {
            return;
        }
        List<BatchSender.Refused> refused = sender.send(batch);
        boolean failed = false;
        for (BatchSender.Refused one : refused) {
            boolean exists =
                    ifAbsent && (one.code().equals("exists") || one.code().equals("revision_mismatch"));
            failed |= !exists;
            if (!exists || ++existing <= EXISTING_NAMED_MAX) {
                err.println("ashlar: " + one.item().place() + ", key "
                        + ValuePreview.printable(one.item().key()) + ": "
                        + (exists ? "already exists" : one.code() + ": " + one.detail()));
            }
        }
        written += batch.size() - refused.size();
        lastPlace = batch.getLast().place();
        batch.clear();
        keys.clear();
        bytes = 0;
        if (failed) {
            throw new CliException(ExitCode.REFUSED, progress() + " Fix the cause and run the import again.");
        }
    }

    /** Describes the progress of an import whose last request failed as a whole, for the error message. */
    String interrupted() {
        if (!sender.mayHaveApplied()) {
            return progress();
        }
        return Counted.of(written, "key") + (written == 1 ? " was" : " were") + " written for certain"
                + (written == 0 ? "" : ", to " + lastPlace) + ", and later ones may have been. Run the import again.";
    }

    /** Describes how many keys were written, for an error message. */
    String progress() {
        return written == 0
                ? "Nothing was written."
                : Counted.of(written, "key") + (written == 1 ? " was" : " were") + " written, to " + lastPlace
                        + ", except any named above.";
    }
}
