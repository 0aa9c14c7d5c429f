package dev.ashlar.raft.transport;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which process may act under a name (S5).
 *
 * <ol>
 *   <li>The highest incarnation seen for a name wins for as long as this process runs. Lower ones are refused.
 *   <li>Of two processes with the same incarnation, the first one seen wins: the other has another disk id.
 *   <li>A higher incarnation applies at once. The caller closes the connections of the older process.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class IncarnationGuard {
    private record Seen(long incarnation, String nodeId) {}

    private final Map<String, Seen> highest = new HashMap<>();
    private final int namesMax;

    IncarnationGuard(int namesMax) {
        this.namesMax = namesMax;
    }

    /** Returns the reason why a process is refused, or an empty result if it is admitted. */
    synchronized Optional<String> admit(String nodeId, long incarnation) {
        String name = nameOf(nodeId);
        Seen seen = highest.get(name);
        if (seen == null) {
            if (highest.size() >= namesMax) {
                return Optional.of("more than " + namesMax + " process names");
            }
        } else if (incarnation < seen.incarnation) {
            return Optional.of("incarnation " + incarnation + " of " + nodeId + " is older than " + seen.incarnation);
        } else if (incarnation == seen.incarnation) {
            return seen.nodeId.equals(nodeId)
                    ? Optional.empty()
                    : Optional.of("incarnation " + incarnation + " of " + name + " belongs to " + seen.nodeId);
        }
        highest.put(name, new Seen(incarnation, nodeId));
        return Optional.empty();
    }

    /** Whether an admitted process is still the newest of its name. */
    synchronized boolean isCurrent(String nodeId, long incarnation) {
        Seen seen = highest.get(nameOf(nodeId));
        return seen != null && seen.incarnation == incarnation && seen.nodeId.equals(nodeId);
    }

    /** The name part of a node id {@code name.diskid}. */
    static String nameOf(String nodeId) {
        int dot = nodeId.lastIndexOf('.');
        return dot < 0 ? nodeId : nodeId.substring(0, dot);
    }
}
