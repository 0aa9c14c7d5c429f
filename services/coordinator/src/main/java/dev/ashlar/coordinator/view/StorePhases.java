package dev.ashlar.coordinator.view;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.common.Limits;
import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * The phase of each store at one moment. A store is down after {@link Timing#FRESH_MS} of silence, as for the safe
 * stop; the agreed state follows later. Planned stops are read from the journal, so a new leader knows them too.
 *
 * @param waiting stores whose request to stop is held, with the reasons
 * @param lagEntries by store, the lag of its slowest replica
 * @param nowMs time of the monotonic clock that {@code observed} is based on
 * @param wallMs the same moment by the clock of the journal
 */
public record StorePhases(
        Observed observed,
        Journal journal,
        Map<StoreId, List<String>> waiting,
        Map<StoreId, Long> lagEntries,
        long nowMs,
        long wallMs) {

    private static final Pattern BLOCKER = Pattern.compile("(\\S+) is (?:down|starting|stopping)\\b");

    /**
     * As {@link #of(StoreRecord)}, for display next to the other stores. The safe stop counts a store as stopping or
     * starting for some seconds longer than it is, so the reason for a wait gets the phases that those stores have.
     */
    PhaseAndReason among(ClusterState state, StoreRecord store) {
        PhaseAndReason own = of(store);
        return new PhaseAndReason(
                own.phase(),
                BLOCKER.matcher(own.reason())
                        .replaceAll(blocker -> Matcher.quoteReplacement(state.presentStores().stream()
                                .filter(other -> other.id().name().equals(blocker.group(1)))
                                .findFirst()
                                .map(other -> of(other).phase())
                                .map(phase -> switch (phase) {
                                    case STARTING, CATCHING_UP, STOPPING, DOWN ->
                                        blocker.group(1) + " is " + phase.text();
                                    case SERVING, WAITING_TO_STOP -> blocker.group(1) + " has just become ready";
                                    case UNKNOWN -> blocker.group();
                                })
                                .orElse(blocker.group()))));
    }

    public PhaseAndReason of(StoreRecord store) {
        if (store.presence() == Presence.LOST) {
            return new PhaseAndReason(Phase.DOWN, "its disk is lost");
        }
        if (sinceRegistration(store, EventKinds.STORE_STOPPED)) {
            return PhaseAndReason.STOPPED;
        }
        Optional<StoreSeen> seen = observed.store(store.id()).filter(last -> last.incarnation() == store.incarnation());
        // A store whose permission was not confirmed waits again.
        boolean stops = (sinceRegistration(store, EventKinds.STORE_STOPPING) && !waiting.containsKey(store.id()))
                || seen.filter(last -> last.state() == StoreState.DRAINING).isPresent();
        if (seen.isEmpty()) {
            return unheard(store, stops);
        }
        if (!seen.get().freshAt(nowMs)) {
            return stops ? PhaseAndReason.STOPPED : PhaseAndReason.VANISHED;
        }
        return stops ? PhaseAndReason.STOPPING : running(store, seen.get());
    }

    /** Whether every store that still has its disk has stopped as planned, and there is such a store. */
    public boolean allStopped(Collection<StoreRecord> stores) {
        List<StoreRecord> present = stores.stream()
                .filter(store -> store.presence() != Presence.LOST)
                .toList();
        return !present.isEmpty() && present.stream().map(this::of).allMatch(PhaseAndReason.STOPPED::equals);
    }

    /** The newest reading of the StatefulSet among the stores that are alive. */
    public Optional<RolloutTarget> rollout() {
        return observed.stores().values().stream()
                .filter(seen -> seen.freshAt(nowMs) && seen.rollout() != null)
                .map(StoreSeen::rollout)
                .max(Comparator.comparingLong(RolloutTarget::resourceVersion));
    }

    long lagEntries(StoreRecord store) {
        return lagEntries.getOrDefault(store.id(), 0L);
    }

    /** The phase of a process that has sent no heartbeat to this coordinator. */
    private PhaseAndReason unheard(StoreRecord store, boolean stops) {
        if (store.presence() == Presence.UP) {
            long registeredMs =
                    newest(store, EventKinds.STORE_REGISTERED).map(Event::atMs).orElse(0L);
            if (!stops && wallMs - registeredMs < Timing.DOWN_AFTER_MS) {
                return new PhaseAndReason(Phase.STARTING, "");
            }
            if (nowMs - observed.leadingSinceMs() < Timing.FRESH_MS) {
                return PhaseAndReason.UNKNOWN;
            }
        }
        // The store may have announced its stop while no coordinator led.
        return stops ? PhaseAndReason.STOPPED : new PhaseAndReason(Phase.DOWN, "");
    }

    private PhaseAndReason running(StoreRecord store, StoreSeen seen) {
        if (waiting.containsKey(store.id())) {
            return new PhaseAndReason(Phase.WAITING_TO_STOP, String.join("; ", waiting.get(store.id())));
        }
        if (store.byScaleIn()) {
            return new PhaseAndReason(Phase.WAITING_TO_STOP, "its replicas move to other stores");
        }
        if (seen.readiness() == Readiness.STARTING) {
            return new PhaseAndReason(seen.replicas().isEmpty() ? Phase.STARTING : Phase.CATCHING_UP, "");
        }
        return lagEntries(store) > Limits.GATE_LAG_ENTRIES_MAX
                ? new PhaseAndReason(Phase.CATCHING_UP, "")
                : PhaseAndReason.SERVING;
    }

    /** Whether the present process of a store has an event of this kind. */
    public boolean sinceRegistration(StoreRecord store, String kind) {
        return newest(store, kind).map(Event::id).orElse(0L)
                > newest(store, EventKinds.STORE_REGISTERED).map(Event::id).orElse(0L);
    }

    private Optional<Event> newest(StoreRecord store, String kind) {
        return journal.newest(kind, store.id().toString());
    }
}
