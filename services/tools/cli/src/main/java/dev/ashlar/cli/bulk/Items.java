package dev.ashlar.cli.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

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
    private static final int PLACES_MAX = 20;
    private static final int REMEMBERED_KEYS_MAX = 250_000;

    /** The occurrences of one import warning: how many keys it affects, and where the first few are in the input. */
    private static final class Noted {
        private final List<String> firstPlaces = new ArrayList<>();
        private long count;
    }

    private final String prefix;
    private final boolean allowsTtl;
    private final ImportSource.Sink sink;
    private final List<String> errors = new ArrayList<>();
    private final Map<String, Noted> keyNotes = new LinkedHashMap<>();
    private final List<String> fileNotes = new ArrayList<>();
    private final Set<UUID> keyHashes = new HashSet<>();
    private String highestKey = "";
    private boolean hasUncheckedKeys;
    private long valid;
    private long invalid;

    Items(String prefix, boolean allowsTtl, ImportSource.Sink sink) {
        this.allowsTtl = allowsTtl;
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

    /** Warnings about input that was skipped, only partly kept, or ambiguous. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>(fileNotes);
        keyNotes.forEach((what, noted) -> notes.add(Counted.of(noted.count, "key") + " " + what + " ("
                + String.join(", ", noted.firstPlaces) + (noted.count > PLACES_MAX ? ", ...)" : ")")));
        if (hasUncheckedKeys) {
            notes.add("the input is not sorted, so only its first " + REMEMBERED_KEYS_MAX
                    + " keys were checked for duplicates");
        }
        return notes;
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
        } else if (!allowsTtl && fields.get("ttl") != null) {
            reject(place, key, "a key of this keyspace cannot have a ttl");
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
            noteDuplicate(place, key);
            sink.accept(item);
        }
    }

    private void noteDuplicate(String place, String key) {
        UUID hash = UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
        boolean isFull = keyHashes.size() == REMEMBERED_KEYS_MAX;
        if (key.compareTo(highestKey) > 0) {
            highestKey = key;
        } else if (keyHashes.contains(hash)) {
            noteKey(place, "repeated; the items of a key are applied in their order");
        } else {
            hasUncheckedKeys |= isFull;
        }
        if (!isFull) {
            keyHashes.add(hash);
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

    /**
     * Records the warning text {@code what} for the key at {@code place} in the input, such as "line 12". Identical
     * warnings are merged into one line: "2 keys WHAT (line 12, line 15)".
     */
    void noteKey(String place, String what) {
        Noted noted = keyNotes.computeIfAbsent(what, first -> new Noted());
        if (++noted.count <= PLACES_MAX) {
            noted.firstPlaces.add(place);
        }
    }

    void note(String text) {
        fileNotes.add(text);
    }
}
