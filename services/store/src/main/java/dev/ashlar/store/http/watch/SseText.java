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
 * Encodes watch events as {@code text/event-stream}. An event's ID is the cursor from which a client can resume the
 * watch. A heartbeat has only an SSE comment line and an ID, so the client's cursor advances even while no watched key
 * changes. Has no side effects.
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
        // A keyspace's event has no content type if it was read from a leader of 0.7.0.
        if (!item.contentType().isEmpty()) {
            json.writeStringField("content_type", item.contentType());
        }
    }

    @Override
    public void progress(StringBuilder out, String cursor) {
        out.append(": heartbeat\nid: ").append(cursor).append("\n\n");
    }

    /**
     * Formats {@code open}, the first event of a watch, with the starting cursor. It also announces that this server
     * marks the last event of each atomic group of changes, such as a transaction, as {@code complete}. The client of
     * 0.7.0 requires this announcement.
     */
    static String open(String cursor) {
        String data = JsonText.object(json -> {
            json.writeStringField("cursor", cursor);
            json.writeBooleanField("marks_complete", true);
        });
        return "retry: 1000\nid: " + cursor + "\nevent: open\ndata: " + data + "\n";
    }

    /**
     * Formats {@code resync}, the event that ends a watch when the changes it needs were compacted away, or when its
     * client reads too slowly.
     */
    static String resync(ErrorCode code, String detail) {
        return last("resync", code, detail);
    }

    /**
     * Formats {@code refused}, the event that ends a watch when the client loses access, for example because its bearer
     * token was revoked.
     */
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
