package dev.ashlar.store.http.scan;

import java.util.Base64;
import java.util.List;
import java.util.Optional;

import dev.ashlar.store.http.JsonText;
import dev.ashlar.store.kv.KeyHistory;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;

/** Items as clients get them. Pure. */
final class ScanJson {
    private ScanJson() {}

    /** @param nowMs by the clock that the items expire by */
    static PageText page(ScanPage found, Optional<String> cursor, boolean keysOnly, long nowMs) {
        List<Item> items = found.items();
        PageText page = new PageText();
        StringBuilder out = page.text().append("{\"items\":[");
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) {
                out.append(',');
            }
            item(page, items.get(i), keysOnly, nowMs);
        }
        out.append("],\"cursor\":");
        cursor.ifPresentOrElse(text -> JsonText.quote(out, text), () -> out.append("null"));
        out.append(found.omits() ? ",\"omitted\":true}\n" : "}\n");
        return page.end();
    }

    static PageText lines(List<Item> items, boolean keysOnly, long nowMs) {
        PageText page = new PageText();
        for (Item item : items) {
            item(page, item, keysOnly, nowMs);
            page.text().append('\n');
        }
        return page.end();
    }

    private static void item(PageText page, Item item, boolean keysOnly, long nowMs) {
        StringBuilder out = page.text().append("{\"key\":");
        JsonText.quote(out, item.key());
        if (!keysOnly) {
            out.append(",\"value\":\"");
            page.value(item.value());
            out.append('"');
        }
        out.append(",\"revision\":").append(item.revision()).append(",\"content_type\":");
        JsonText.quote(out, item.contentType());
        if (item.expiresAtMs() != 0) {
            out.append(item.isLeased() ? ",\"lease_expires_in_ms\":" : ",\"expires_in_ms\":")
                    .append(Math.max(0, item.expiresAtMs() - nowMs));
        }
        out.append('}');
    }

    /** The latest changes of a key, newest first. */
    static String history(String key, KeyHistory history, int shard) {
        StringBuilder out = new StringBuilder("{\"key\":");
        JsonText.quote(out, key);
        return changes(out, history, false, shard).append("}\n").toString();
    }

    /** The latest changes of the keys of a shard that begin with a prefix, newest first. */
    static String changes(String prefix, KeyHistory history, int shard, int shards) {
        StringBuilder out = new StringBuilder("{\"prefix\":");
        JsonText.quote(out, prefix);
        return changes(out, history, true, shard)
                .append(",\"shards\":")
                .append(shards)
                .append("}\n")
                .toString();
    }

    private static StringBuilder changes(StringBuilder out, KeyHistory history, boolean withKeys, int shard) {
        out.append(",\"items\":[");
        for (KeyHistory.Change change : history.changes()) {
            out.append(out.charAt(out.length() - 1) == '[' ? "" : ",").append('{');
            if (withKeys) {
                out.append("\"key\":");
                JsonText.quote(out, change.event().key());
                out.append(',');
            }
            out.append("\"revision\":")
                    .append(change.event().revision())
                    .append(",\"at_ms\":")
                    .append(change.atMs());
            change.event()
                    .item()
                    .ifPresentOrElse(
                            item -> value(out.append(",\"event\":\"put\""), item),
                            () -> out.append(",\"event\":\"delete\""));
            change.previous().ifPresent(item -> {
                value(out.append(",\"previous\":{\"revision\":").append(item.revision()), item);
                out.append('}');
            });
            out.append('}');
        }
        return out.append("],\"more\":")
                .append(history.more())
                .append(",\"since_ms\":")
                .append(history.sinceMs())
                .append(",\"shard\":")
                .append(shard);
    }

    private static void value(StringBuilder out, Item item) {
        out.append(",\"value\":\"")
                .append(Base64.getEncoder().encodeToString(item.value()))
                .append("\",\"content_type\":");
        JsonText.quote(out, item.contentType());
    }
}
