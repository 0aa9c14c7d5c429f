package dev.ashlar.store.keyspace;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;

import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.WritableKeyspace;
import dev.ashlar.raft.state.Compactions;

/**
 * Finds the keyspaces that have shrunk enough for a compaction of their files. The periodic check compares files with
 * uncompressed rows, so it misses deleted values that compress well. Belongs to the thread that applies entries.
 */
final class FreedSpace {
    /** Largest size of each large keyspace since its last compaction. */
    private final Map<Integer, Long> peakBytes = new HashMap<>();

    private final IntConsumer compact;

    FreedSpace(IntConsumer compact) {
        this.compact = compact;
    }

    /** Must be called when changes of keyspaces were written. */
    void written(Keyspaces keyspaces, Set<Integer> changed) {
        for (int number : changed) {
            check(keyspaces, number);
        }
        check(keyspaces, Keyspaces.UNLISTED);
    }

    private void check(Keyspaces keyspaces, int number) {
        Optional<WritableKeyspace> keyspace = keyspaces.get(number);
        long bytes = keyspace.map(WritableKeyspace::bytes).orElse(0L);
        long peak = peakBytes.getOrDefault(number, 0L);
        if (bytes > peak && Compactions.isWorthwhile(bytes, bytes)) {
            peakBytes.put(number, bytes);
        } else if (Compactions.isWorthwhile(peak - bytes, peak) && !isDeletingRows(keyspaces, number)) {
            peakBytes.remove(number);
            keyspace.ifPresent(exists -> peakBytes.put(number, bytes));
            compact.accept(number);
        } else if (keyspace.isEmpty() && !Compactions.isWorthwhile(peak, peak)) {
            peakBytes.remove(number);
        }
    }

    /** A deleted keyspace stays in the list until its last row is gone. */
    private static boolean isDeletingRows(Keyspaces keyspaces, int number) {
        return keyspaces
                .get(number)
                .map(keyspace -> keyspace.needsCleaning() || keyspace.isBeingRestored())
                .orElseGet(() ->
                        keyspaces.list().getKeyspacesList().stream().anyMatch(entry -> entry.getNumber() == number));
    }
}
