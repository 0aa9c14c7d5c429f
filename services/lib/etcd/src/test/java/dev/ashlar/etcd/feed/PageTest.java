package dev.ashlar.etcd.feed;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.KeyRange;

import static org.assertj.core.api.Assertions.assertThat;

class PageTest {
    @Test
    void changesAreNumberedWithinTheirRevision() {
        assertThat(numbers(0, 5, 5, 6, 7, 7, 7)).containsExactly(0, 1, 0, 0, 1, 2);
        assertThat(numbers(40, 5, 5)).containsExactly(40, 41);
    }

    private static int[] numbers(int firstChange, long... revisions) {
        List<Event> events = Arrays.stream(revisions)
                .mapToObj(revision -> Event.newBuilder()
                        .setKv(KeyValue.newBuilder().setModRevision(revision))
                        .build())
                .toList();
        Page page = new Page(new Changes(events, 7, 0, 0, 0), firstChange, 0, null, null);
        return IntStream.range(0, events.size()).map(page::changeOf).toArray();
    }

    /** "Aa" and "BB" have the same hash. The first search of a page is linear. */
    @Test
    void aKeyFindsItsEventsButNotThoseOfAnEqualHash() {
        List<String> keys = List.of("Aa", "zzzzzzzz", "BB", "Aa", "~~~~~~~", "BB");
        List<Event> events = keys.stream()
                .map(key -> Event.newBuilder()
                        .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build())
                .toList();
        Page page = new Page(new Changes(events, 7, 0, 0, 0), 0, 0, null, null);

        for (String key : List.of("Aa", "BB", "Aa", "C#", "zzzzzzzz", "~~~~~~~", "none")) {
            assertThat(page.eventsIn(new KeyRange(ByteString.copyFromUtf8(key), ByteString.EMPTY)).stream()
                            .toArray())
                    .as(key)
                    .isEqualTo(IntStream.range(0, keys.size())
                            .filter(i -> keys.get(i).equals(key))
                            .toArray());
        }
    }
}
