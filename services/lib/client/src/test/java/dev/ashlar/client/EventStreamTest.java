package dev.ashlar.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.EventStream;
import dev.ashlar.client.http.EventStream.Event;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class EventStreamTest {
    private static List<Event> read(String sent) throws InterruptedException {
        List<Event> events = new ArrayList<>();
        try (ScriptedStore store = new ScriptedStore().answers(200, sent + "event: end\n\n")) {
            Connection connection = new Connection(
                    List.of(URI.create(store.url())), Optional.empty(), Optional.empty(), Duration.ofMinutes(1));
            try (EventStream stream = new EventStream(connection, "/")) {
                stream.read(event -> {
                    if (event.name().equals("end")) {
                        stream.close();
                    } else {
                        events.add(event);
                    }
                });
            }
        }
        return events;
    }

    @Test
    void oneBlankAfterTheColonIsNoPartOfAField() throws Exception {
        assertThat(read("id:1\nevent:put\ndata:a\n\nid: 2\nevent: put\ndata:  b\n\n"))
                .containsExactly(new Event("1", "put", "a"), new Event("2", "put", " b"));
    }

    @Test
    void linesOfDataAreJoinedByLineFeeds() throws Exception {
        assertThat(read("event:put\ndata:\ndata: a\ndata\ndata:b\n\n"))
                .containsExactly(new Event("", "put", "\na\n\nb"));
    }

    @Test
    void aFieldWithoutColonIsEmpty() throws Exception {
        assertThat(read("id: 1\nevent: put\ndata: a\n\nid\nevent: put\ndata: b\n\n"))
                .containsExactly(new Event("1", "put", "a"), new Event("", "put", "b"));
    }

    @Test
    void commentsAndUnknownFieldsAreNoEvents() throws Exception {
        assertThat(read(": heartbeat\n\nretry: 5\nother: x\n\n: note\nevent: put\r\ndata: a\r\n\r\n"))
                .containsExactly(new Event("", "put", "a"));
    }
}
