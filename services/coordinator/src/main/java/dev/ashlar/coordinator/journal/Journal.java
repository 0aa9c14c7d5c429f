package dev.ashlar.coordinator.journal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.Event;

/** In-memory list of the newest {@link Limits#EVENTS_MAX} events, oldest first. Ids grow by one. Thread-safe. */
public final class Journal {
    private final int max;
    private List<Event> events = new ArrayList<>();
    private final Map<Topic, Event> newestByTopic = new HashMap<>();

    private record Topic(String kind, String subject) {}

    public Journal() {
        this(Limits.EVENTS_MAX);
    }

    Journal(int max) {
        this.max = max;
    }

    /** Appends events. Their ids continue those of the journal. */
    public synchronized void append(List<Event> more) {
        events.addAll(more);
        more.forEach(this::index);
        // Trim only after 10% of growth, so that the cost of an append does not depend on the size of the journal.
        if (events.size() > max + max / 10) {
            reset(events.subList(events.size() - max, events.size()));
        }
    }

    /** Replaces all events. */
    public synchronized void reset(List<Event> all) {
        events = new ArrayList<>(all);
        newestByTopic.clear();
        events.forEach(this::index);
    }

    private void index(Event event) {
        newestByTopic.put(new Topic(event.kind(), event.subject()), event);
    }

    /** The first {@code limit} events with an id above {@code after}. */
    public synchronized List<Event> after(long after, int limit) {
        int from = Math.max(0, events.size() - max);
        if (from < events.size()) {
            // Ids have no gaps, so the position of an id can be computed.
            from = Math.clamp(after - events.get(0).id() + 1, from, events.size());
        }
        return List.copyOf(events.subList(from, Math.min(events.size(), from + limit)));
    }

    /** The newest event of a kind. */
    public synchronized Optional<Event> newest(String kind) {
        return events.reversed().stream()
                .filter(event -> event.kind().equals(kind))
                .findFirst();
    }

    /** The newest event of a kind about one subject. Takes constant time. */
    public synchronized Optional<Event> newest(String kind, String subject) {
        return Optional.ofNullable(newestByTopic.get(new Topic(kind, subject)));
    }

    /** The id of the newest event, 0 when there is none. */
    public synchronized long newestId() {
        return events.isEmpty() ? 0 : events.getLast().id();
    }
}
