package dev.ashlar.common.query;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Query parameters of a request, parsed strictly. Unknown and repeated parameters are refused, since a mistyped
 * {@code consistancy=stale} must not silently mean the default.
 */
public final class QueryString {
    private static final int PARAMETERS_MAX = 32;

    private final Map<String, String> values;

    private QueryString(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Parses a whole query string.
     *
     * @param raw the text after the question mark, or null
     * @throws ApiException {@code invalid_argument}, naming the parameter
     */
    public static QueryString parse(String raw, Set<String> known) {
        if (raw == null || raw.isEmpty()) {
            return new QueryString(Map.of());
        }
        Map<String, String> values = new HashMap<>();
        for (String part : raw.split("&", PARAMETERS_MAX + 1)) {
            if (part.isEmpty()) {
                continue;
            }
            if (values.size() == PARAMETERS_MAX) {
                throw bad("the query has more than " + PARAMETERS_MAX + " parameters");
            }
            int equals = part.indexOf('=');
            String name = PercentDecoder.decode(equals < 0 ? part : part.substring(0, equals), true, "the query");
            if (!known.contains(name)) {
                throw bad("parameter '" + name + "' is unknown"
                        + (known.isEmpty()
                                ? "; this request takes none"
                                : "; known parameters are " + String.join(", ", sorted(known))));
            }
            String value = equals < 0 ? "" : PercentDecoder.decode(part.substring(equals + 1), true, name);
            if (values.put(name, value) != null) {
                throw bad("parameter '" + name + "' is given twice");
            }
        }
        return new QueryString(values);
    }

    /**
     * Finds one parameter and ignores all others. Returns an empty text when it is missing.
     *
     * @throws ApiException {@code invalid_argument} when the parameter is repeated or cannot be decoded
     */
    public static String find(String raw, String name) {
        return only(raw, name).text(name);
    }

    /**
     * Finds one {@link #flag} and ignores all other parameters.
     *
     * @throws ApiException {@code invalid_argument} when the parameter is repeated or is not a boolean
     */
    public static boolean findFlag(String raw, String name) {
        return only(raw, name).flag(name);
    }

    private static QueryString only(String raw, String name) {
        String found = null;
        for (String part : raw == null ? new String[0] : raw.split("&", -1)) {
            int equals = part.indexOf('=');
            if (PercentDecoder.decode(equals < 0 ? part : part.substring(0, equals), true, "the query")
                    .equals(name)) {
                if (found != null) {
                    throw bad("parameter '" + name + "' is given twice");
                }
                found = equals < 0 ? "" : PercentDecoder.decode(part.substring(equals + 1), true, name);
            }
        }
        return new QueryString(found == null ? Map.of() : Map.of(name, found));
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** A boolean parameter: {@code true}, {@code false}, or the name alone for true. */
    public boolean flag(String name) {
        String value = values.get(name);
        if (value == null || value.equals("false")) {
            return false;
        }
        if (value.isEmpty() || value.equals("true")) {
            return true;
        }
        throw bad("parameter '" + name + "' is '" + value + "'; it must be true or false");
    }

    /** A whole number from {@code min} to {@code max}. */
    public int number(String name, int min, int max, int otherwise) {
        return (int) number(name, (long) min, max, otherwise);
    }

    /** A whole number from {@code min} to {@code max}. */
    public long number(String name, long min, long max, long otherwise) {
        String value = values.get(name);
        if (value == null) {
            return otherwise;
        }
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of range.
        }
        throw bad("parameter '" + name + "' is '" + value + "'; it must be a number from " + min + " to " + max);
    }

    /** A duration such as {@code 500ms}, in milliseconds, from {@code minMs} to {@code maxMs}. */
    public long durationMs(String name, long minMs, long maxMs, long otherwise) {
        String value = values.get(name);
        return value == null ? otherwise : Durations.parseMs("parameter '" + name + "'", value, minMs, maxMs);
    }

    private static Iterable<String> sorted(Set<String> names) {
        return names.stream().sorted().toList();
    }

    private static ApiException bad(String detail) {
        return new ApiException(ErrorCode.INVALID_ARGUMENT, detail);
    }
}
