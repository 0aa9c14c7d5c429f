package dev.ashlar.store.membership;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.StoreEvent;

import static org.assertj.core.api.Assertions.assertThat;

class PendingEventsTest {
    private static final StoreEvent EVENT = new StoreEvent("keyspace_set", "the same call again");

    private final PendingEvents events = new PendingEvents();

    @Test
    void burstIsSentInHeartbeatsThatCoordinatorsAccept() {
        for (int i = 0; i < PendingEvents.EVENTS_MAX + 5; i++) {
            events.add(EVENT);
        }

        int sent = 0;
        for (List<StoreEvent> next = events.next(); !next.isEmpty(); next = events.next()) {
            assertThat(next).hasSizeLessThanOrEqualTo(Limits.NOTICES_MAX);
            events.sent(next);
            sent += next.size();
        }

        assertThat(sent).isEqualTo(PendingEvents.EVENTS_MAX);
    }

    @Test
    void eventsOfAFailedHeartbeatAreSentAgain() {
        events.add(EVENT);

        assertThat(events.next()).containsExactly(EVENT).isEqualTo(events.next());
    }

    @Test
    void longReasonIsCut() {
        events.add(new StoreEvent("auth_changed", "x".repeat(10_000)));

        assertThat(events.next().getFirst().reason()).hasSize(Limits.EVENT_REASON_CHARS_MAX);
    }
}
