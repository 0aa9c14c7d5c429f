package dev.ashlar.acceptance.release;

import java.util.Map;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Comparisons with responses that a release gave. A later version may add fields to them. */
final class Expect {
    /** Times to live run only while the cluster runs: at most so much has passed since the data was written. */
    static final long RUNNING_MS_MAX = 3_600_000;

    private static final int SHOWN_CHARS_MAX = 200;

    private Expect() {}

    /** Checks that {@code found} has every field of {@code wanted}, at any depth, and lists of the same length. */
    static void fields(String what, JsonNode found, JsonNode wanted) {
        if (wanted.isObject() && found.isObject()) {
            wanted.properties()
                    .forEach(
                            field -> fields(what + "." + field.getKey(), found.path(field.getKey()), field.getValue()));
        } else if (wanted.isArray() && found.isArray() && wanted.size() == found.size()) {
            for (int i = 0; i < wanted.size(); i++) {
                fields(what + "[" + i + "]", found.get(i), wanted.get(i));
            }
        } else if (!wanted.equals(found) && !(wanted.isNull() && found.isMissingNode())) {
            throw new AssertionError(what + " is " + shown(found) + " instead of " + shown(wanted));
        }
    }

    /** Checks that both have the same names, and compares the {@link #fields} of each. */
    static void each(String what, Map<String, JsonNode> found, Map<String, JsonNode> wanted) {
        assertThat(found.keySet()).as(what).isEqualTo(wanted.keySet());
        wanted.forEach((name, value) -> fields(what + " '" + name + "'", found.get(name), value));
    }

    /** Copies of objects by one of their fields. */
    static Map<String, JsonNode> by(String field, Iterable<JsonNode> objects) {
        Map<String, JsonNode> byField = new TreeMap<>();
        for (JsonNode object : objects) {
            assertThat(byField.put(object.path(field).asText(), object.deepCopy()) == null)
                    .as("%s comes once", object.path(field))
                    .isTrue();
        }
        return byField;
    }

    private static String shown(JsonNode value) {
        String text = value.isMissingNode() ? "missing" : value.toString();
        return text.substring(0, Math.min(SHOWN_CHARS_MAX, text.length()));
    }
}
