package dev.ashlar.raft.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Command;

/** Outcomes of the commands of a turn, held back until the turn is written. Applying thread only. */
final class Outcomes {
    private static final Logger LOG = LoggerFactory.getLogger(Outcomes.class);

    private record Held(Command origin, Runnable applied) {}

    private List<Held> held = new ArrayList<>();

    void hold(Command origin, Runnable applied) {
        held.add(new Held(origin, applied));
    }

    /** Reports that all commands took effect. */
    void reportApplied() {
        for (Held one : take()) {
            guarded(one.applied());
        }
    }

    /** Reports an unknown outcome: the turn could not be written, but its entries are committed. */
    void reportUnknown() {
        for (Held one : take()) {
            guarded(() -> one.origin().failed(Command.Failure.UNKNOWN));
        }
    }

    /** Drops the outcomes of commands that somebody else reports. */
    void forget(List<Command> origins) {
        Set<Command> forgotten = Collections.newSetFromMap(new IdentityHashMap<>());
        forgotten.addAll(origins);
        held.removeIf(one -> forgotten.contains(one.origin()));
    }

    private List<Held> take() {
        if (held.isEmpty()) {
            return List.of();
        }
        List<Held> taken = held;
        held = new ArrayList<>(taken.size());
        return taken;
    }

    /** A callback that throws must not stop the other callbacks or the engine. */
    private static void guarded(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("a callback of a command failed", e);
        }
    }
}
