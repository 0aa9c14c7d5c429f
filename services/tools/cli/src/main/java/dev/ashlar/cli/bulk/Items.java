package dev.ashlar.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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

    void put(String place, String key, String text, Map<String, Object> options) throws InterruptedException {
        byte[] value = text.getBytes(StandardCharsets.UTF_8);
        if (isEncoded(text, value)) {
            put(place, key, value, options);
        } else {
            reject(place, key, "the text has an unpaired surrogate");
        }
    }

    /**
     * Validates one key and value of an import. A valid item goes to the {@link ImportSource.Sink}, and an invalid one
     * is recorded as an error.
     *
     * @param value null for a delete
     * @param options see {@link BulkItem}
     */
    void put(String place, String key, byte[] value, Map<String, Object> options) throws InterruptedException {
        String whole = prefix.concat(key);
        byte[] name = whole.getBytes(StandardCharsets.UTF_8);
        if (key.isEmpty()) {
            reject(place, key, "the key is empty");
        } else if (name.length > Limits.KEY_BYTES_MAX) {
            reject(place, key, "a key has 1 to " + Limits.KEY_BYTES_MAX + " bytes, this one " + name.length);
        } else if (!isEncoded(whole, name)) {
            reject(place, key, "the key has an unpaired surrogate");
        } else if (value != null && value.length > Limits.VALUE_BYTES_MAX) {
            rejectSize(place, key, value.length);
        } else {
            valid++;
            sink.accept(new BulkItem(place, whole, value, options));
        }
    }

    /** Java encodes an unpaired surrogate as a question mark. Decoding finds that much faster than an encoder does. */
    private static boolean isEncoded(String text, byte[] utf8) {
        return new String(utf8, StandardCharsets.UTF_8).equals(text);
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
