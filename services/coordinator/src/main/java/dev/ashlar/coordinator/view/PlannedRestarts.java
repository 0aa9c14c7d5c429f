package dev.ashlar.coordinator.view;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.coordinator.journal.Journal;

/**
 * The processes that were told to stop and do not serve again yet.
 *
 * @param onTime names of the processes whose restart counts as progress
 * @param overdue names of the processes that are still stopping or down {@link #OVERDUE_MS} after their stop
 * @param othersServe whether no process outside {@code onTime} is known to be away
 */
record PlannedRestarts(List<String> onTime, List<String> overdue, boolean othersServe) {
    static final long OVERDUE_MS = 120_000;

    private enum State {
        SERVING,
        ON_TIME,
        OVERDUE,
        UNPLANNED
    }

    static PlannedRestarts of(
            List<StoreInfo> stores, List<CoordinatorInfo> coordinators, Journal journal, long wallMs) {
        Map<String, State> states = new LinkedHashMap<>();
        for (StoreInfo store : stores) {
            String id = store.name() + "." + store.diskId();
            long registered = journal.newest(EventKinds.STORE_REGISTERED, id)
                    .map(Event::id)
                    .orElse(0L);
            Optional<Event> end = newest(
                            journal, id, EventKinds.STORE_STOPPING, EventKinds.STORE_STOPPED, EventKinds.STORE_CRASHED)
                    .filter(event -> !event.kind().equals(EventKinds.STORE_CRASHED))
                    // The stop of an earlier process does not tell how long this one has been stopping.
                    .filter(event -> Phase.of(store.phase()) != Phase.STOPPING || event.id() > registered);
            // A name occurs twice after the loss of a disk.
            states.merge(
                    store.name(), state(store.phase(), store.phaseReason(), end, wallMs), (_, _) -> State.UNPLANNED);
        }
        for (CoordinatorInfo coordinator : coordinators) {
            Optional<Event> end = newest(
                            journal,
                            coordinator.name(),
                            EventKinds.COORDINATOR_STOPPING,
                            EventKinds.COORDINATOR_CRASHED)
                    .filter(event -> !event.kind().equals(EventKinds.COORDINATOR_CRASHED))
                    .filter(event -> Phase.of(coordinator.phase()) != Phase.STOPPING
                            || event.atMs() > coordinator.incarnation());
            states.put(coordinator.name(), state(coordinator.phase(), coordinator.phaseReason(), end, wallMs));
        }
        return new PlannedRestarts(
                names(states, State.ON_TIME),
                names(states, State.OVERDUE),
                !states.containsValue(State.OVERDUE) && !states.containsValue(State.UNPLANNED));
    }

    /** @param stop the last planned stop of the process, unless a crash has followed it */
    private static State state(String phase, String reason, Optional<Event> stop, long wallMs) {
        boolean recent =
                stop.filter(event -> wallMs - event.atMs() < OVERDUE_MS).isPresent();
        return switch (Phase.of(phase)) {
            case SERVING, UNKNOWN -> State.SERVING;
            case WAITING_TO_STOP -> State.ON_TIME;
            case STOPPING -> recent ? State.ON_TIME : stop.isPresent() ? State.OVERDUE : State.UNPLANNED;
            case STARTING, CATCHING_UP -> recent ? State.ON_TIME : State.UNPLANNED;
            case DOWN -> {
                if (stop.isEmpty() || !reason.equals(Phase.PLANNED_STOP)) {
                    yield State.UNPLANNED;
                }
                yield recent ? State.ON_TIME : State.OVERDUE;
            }
        };
    }

    private static Optional<Event> newest(Journal journal, String subject, String... kinds) {
        return Stream.of(kinds)
                .flatMap(kind -> journal.newest(kind, subject).stream())
                .max(Comparator.comparingLong(Event::id));
    }

    private static List<String> names(Map<String, State> states, State wanted) {
        return states.keySet().stream()
                .filter(name -> states.get(name) == wanted)
                .toList();
    }
}
