package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.ServerProcess;

/**
 * Watch of all keys through one store, which begins again after the last event whenever its stream ends. It records the events,
 * and the first thing that is wrong with their order.
 */
final class WatchedHistory implements AutoCloseable {
    private final EtcdCluster etcd;
    private final ServerProcess store;
    private final long first;
    private final List<Event> events = Collections.synchronizedList(new ArrayList<>());
    private final Thread thread;
    private volatile String problem = "";
    private volatile boolean closed;

    /** Change of a key. Every write of the test changes one key, so each has a revision of its own. */
    record Event(long revision, String key, String value, String before) {}

    WatchedHistory(EtcdCluster etcd, ServerProcess store, long first) {
        this.etcd = etcd;
        this.store = store;
        this.first = first;
        this.thread = Thread.ofVirtual().start(this::run);
    }

    String problem() {
        return problem;
    }

    /** The last revision of which the event has come. */
    long last() {
        return first + events.size() - 1;
    }

    List<Event> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        while (!closed && problem.isEmpty()) {
            try {
                follow();
            } catch (IOException ended) {
                // The store was killed, or sends its clients away.
            } catch (InterruptedException stopping) {
                return;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(100);
            } catch (InterruptedException stopping) {
                return;
            }
        }
    }

    private void follow() throws IOException, InterruptedException {
        try (Stream<JsonNode> answers = etcd.watch(store, last() + 1)) {
            Iterator<JsonNode> answer = answers.iterator();
            while (!closed && problem.isEmpty() && hasNext(answer)) {
                answer.next().path("events").forEach(this::take);
            }
        }
    }

    private static boolean hasNext(Iterator<JsonNode> answers) throws IOException {
        try {
            return answers.hasNext();
        } catch (UncheckedIOException cut) {
            throw cut.getCause();
        }
    }

    private void take(JsonNode event) {
        JsonNode kv = event.path("kv");
        Event next = new Event(
                kv.path("mod_revision").asLong(),
                kv.path("key").asText(),
                kv.path("value").asText(),
                event.path("prev_kv").path("value").asText(""));
        if (next.revision() != last() + 1) {
            problem = store.name() + " sent the event of revision " + next.revision() + " after that of " + last();
        }
        events.add(next);
    }
}
