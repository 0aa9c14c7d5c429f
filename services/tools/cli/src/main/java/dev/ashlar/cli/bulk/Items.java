package dev.ashlar.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.common.Limits;

/**
 * Validates and counts the keys and values during one read of an {@link ImportSource}. The parsers of all formats pass
 * their items to this class, which prepends {@code --prefix} to each key and applies the same checks to every item.
 * Valid items are forwarded to an {@link ImportSource.Sink} and are not kept.
 */
public final class Items {
    private static final int ERRORS_MAX = 20;

    private record Omission(String noun, String reason) {}

    private final String prefix;
    private final ImportSource.Sink sink;
    private final List<String> errors = new ArrayList<>();
    private final Map<Omission, Long> omissions = new LinkedHashMap<>();
    private long valid;
    private long invalid;

    Items(String prefix, ImportSource.Sink sink) {
        this.prefix = prefix;
        this.sink = sink;
    }

    public long valid() {
        return valid;
    }

    public long invalid() {
        return invalid;
    }

    /** Error messages for invalid entries of the import input; at most {@code ERRORS_MAX}, to keep the output short. */
    public List<String> errors() {
        return errors;
    }

    /** Counts of the entries that the format does not import, such as hidden files. */
    public List<String> omissions() {
        List<String> lines = new ArrayList<>();
        omissions.forEach(
                (kind, count) -> lines.add("left out " + Counted.of(count, kind.noun()) + " " + kind.reason()));
        return lines;
    }

    void put(String place, String key, String text) throws InterruptedException {
        put(place, key, text, Map.of());
    }

    void put(String place, String key, String text, Map<String, Object> fields) throws InterruptedException {
        if (StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            put(place, key, text.getBytes(StandardCharsets.UTF_8), fields);
        } else {
            reject(place, key, "the text has an unpaired surrogate");
        }
    }

    /**
     * Validates one key and value of an import. A valid item goes to the {@link ImportSource.Sink}, and an invalid one
     * is recorded as an error.
     *
     * @param fields additional JSON fields for {@code POST /v1/batch}; a field {@code op} overrides the default
     *     operation, {@code put}
     */
    void put(String place, String key, byte[] value, Map<String, Object> fields) throws InterruptedException {
        String whole = prefix + key;
        int bytes = whole.getBytes(StandardCharsets.UTF_8).length;
        if (key.isEmpty()) {
            reject(place, key, "the key is empty");
        } else if (bytes > Limits.KEY_BYTES_MAX) {
            reject(place, key, "a key has 1 to " + Limits.KEY_BYTES_MAX + " bytes, this one " + bytes);
        } else if (!StandardCharsets.UTF_8.newEncoder().canEncode(whole)) {
            reject(place, key, "the key has an unpaired surrogate");
        } else if (value.length > Limits.VALUE_BYTES_MAX) {
            rejectSize(place, key, value.length);
        } else {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("op", "put");
            all.putAll(fields);
            all.put("key", whole);
            BulkItem item = new BulkItem(place, whole, all);
            if (!item.deletes() || value.length > 0) {
                // Send text values as base64 too: JSON escaping could expand a large one beyond the request size limit.
                all.put("value", Base64.getEncoder().encodeToString(value));
            }
            valid++;
            sink.accept(item);
        }
    }

    void rejectSize(String place, String key, long bytes) {
        reject(place, key, "a value has at most " + Limits.VALUE_BYTES_MAX + " bytes, this one " + bytes);
    }

    /**
     * Counts an input entry as invalid, which fails the import unless {@code --skip} is given, and adds a message to
     * {@code errors} if there is room. {@code key} is empty when it is not known.
     */
    void reject(String place, String key, String why) {
        if (++invalid <= ERRORS_MAX) {
            errors.add(place + (key.isEmpty() ? "" : ", key " + ValuePreview.printable(key)) + ": " + why);
        }
    }

    void leaveOut(String noun, String reason) {
        omissions.merge(new Omission(noun, reason), 1L, Long::sum);
    }
}
