package dev.ashlar.common.cluster;

import java.util.Locale;

/**
 * Status word in JSON, as an enum constant. The JSON text is the name of the constant in lower case.
 *
 * <p>Records keep the text instead of the constant: another version may know more words, which must be passed on
 * unchanged.
 */
public interface Word {
    String name();

    /** The text in JSON. */
    default String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The constant for a text, {@code unknown} for a text that this version does not know. */
    static <E extends Enum<E> & Word> E of(E unknown, String text) {
        for (E known : unknown.getDeclaringClass().getEnumConstants()) {
            if (known.word().equals(text)) {
                return known;
            }
        }
        return unknown;
    }
}
