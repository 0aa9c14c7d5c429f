package dev.ashlar.store.http.watch;

import java.io.IOException;

import com.fasterxml.jackson.core.JsonGenerator;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.watch.Filter;

/**
 * Encodes watch events as {@code text/event-stream}. Each change has its cursor as the event ID. A heartbeat is a
 * comment and an ID without an event, which advances the cursor of an idle client. Pure.
 */
enum SseText implements Filter.Encoding {
    WITH_VALUES(true),
    KEYS_ONLY(false);

    private final boolean values;

    SseText(boolean values) {
        this.values = values;
    }

    @Override
    public void event(StringBuilder out, int shard, HistoryEvent event, boolean isComplete, String cursor) {
        out.append("id: ").append(cursor).append("\nevent: ");
        out.append(event.item().isPresent() ? "put" : "delete").append("\ndata: ");
        JsonText.appendObject(out, json -> {
            json.writeStringField("key", event.key());
            json.writeNumberField("revision", event.revision());
            json.writeNumberField("shard", shard);
            if (event.item().isPresent()) {
                writeItem(json, event.item().get());
            }
            if (isComplete) {
                json.writeBooleanField("complete", true);
            }
        });
        out.append("\n\n");
    }

    private void writeItem(JsonGenerator json, Item item) throws IOException {
        json.writeBooleanField("created", item.createRevision() == item.revision());
        if (values) {
            json.writeBinaryField("value", item.value());
        }
        // The changes of a keyspace have no content type.
        if (!item.contentType().isEmpty()) {
            json.writeStringField("content_type", item.contentType());
        }
    }

    @Override
    public void progress(StringBuilder out, String cursor) {
        out.append(": heartbeat\nid: ").append(cursor).append("\n\n");
    }

    /**
     * The first event. It has the starting cursor, and tells the client that events carry the field {@code complete},
     * which release 0.4.0 does not send.
     */
    static String open(String cursor) {
        String data = JsonText.object(json -> {
            json.writeStringField("cursor", cursor);
            json.writeBooleanField("marks_complete", true);
        });
        return "retry: 1000\nid: " + cursor + "\nevent: open\ndata: " + data + "\n";
    }

    /** The last event of a watch whose history was compacted, or whose client is too slow. */
    static String resync(ErrorCode code, String detail) {
        return last("resync", code, detail);
    }

    /** The last event of a watch that its token or its keyspace no longer permits. */
    static String refused(ApiException why) {
        return last("refused", why.code(), String.valueOf(why.getMessage()));
    }

    private static String last(String name, ErrorCode code, String detail) {
        return "event: " + name + "\ndata: " + JsonText.object(json -> JsonText.error(json, code, detail)) + "\n";
    }

    static String comment(String text) {
        return ": " + text.replace('\n', ' ').replace('\r', ' ') + "\n\n";
    }
}
