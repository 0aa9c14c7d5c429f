package dev.ashlar.acceptance.etcd;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.etcd.WatchedHistory.Event;

import static org.assertj.core.api.Assertions.assertThat;

/** Each planted fault must be found, and a right history must have none. */
class KeyspaceHistoryTest {
    private final KeyspaceHistory history = new KeyspaceHistory();
    private final List<Event> events = new ArrayList<>(List.of(
            new Event(2, "a", "1", ""),
            new Event(3, "b", "2", ""),
            new Event(4, "a", "3", "1"),
            new Event(5, "b", "", "2")));

    private List<String> problems() {
        return history.problems(List.of(List.copyOf(events), List.copyOf(events)));
    }

    @Test
    void aRightHistoryHasNoProblem() {
        history.wrote(0, 2, "a", "1");
        history.read(2, 2, "a", "1");
        history.read(2, 3, "b", "2");
        history.wrote(3, 4, "a", "3");
        history.read(4, 5, "b", "");
        history.missed("7", 1_000, 1_001);

        assertThat(problems()).isEmpty();
    }

    @Test
    void aStaleReadIsFound() {
        history.read(3, 2, "a", "1");

        assertThat(problems()).singleElement().asString().contains("got revision 2 after 3 was known");
    }

    @Test
    void aReadOfAnotherStateIsFound() {
        history.read(4, 4, "a", "1");

        assertThat(problems()).singleElement().asString().contains("another value of a");
    }

    @Test
    void aLostWriteIsFound() {
        history.wrote(0, 6, "a", "lost");

        assertThat(problems()).singleElement().asString().contains("no watch has the write of revision 6");
    }

    @Test
    void aRevisionThatIsGivenTwiceIsFound() {
        history.wrote(3, 3, "b", "2");

        assertThat(problems()).singleElement().asString().contains("got revision 3 after 3 was known");
    }

    @Test
    void aMissedEventIsFound() {
        events.remove(1);

        assertThat(problems()).anyMatch(problem -> problem.contains("revision 4 where 3 is due"));
    }

    @Test
    void aDoubledEventIsFound() {
        events.add(2, events.get(1));

        assertThat(problems()).anyMatch(problem -> problem.contains("revision 3 where 4 is due"));
    }

    @Test
    void reorderedEventsAreFound() {
        Collections.swap(events, 0, 1);

        assertThat(problems()).isNotEmpty();
    }

    @Test
    void aWrongValueBeforeIsFound() {
        events.set(2, new Event(4, "a", "3", "2"));

        assertThat(problems()).singleElement().asString().contains("another value before");
    }

    @Test
    void watchesThatDifferAreFound() {
        List<Event> other = new ArrayList<>(events);
        other.set(3, new Event(5, "b", "4", "2"));

        assertThat(history.problems(List.of(events, other))).containsExactly("two watches differ");
    }

    @Test
    void aLeaseThatEndsEarlyIsFound() {
        history.missed("7", 2_000_000_000, 1_000_000_000);

        assertThat(problems()).containsExactly("lease 7 ended 1000 ms early");
    }
}
