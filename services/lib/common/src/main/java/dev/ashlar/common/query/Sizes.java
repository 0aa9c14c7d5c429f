package dev.ashlar.common.query;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes in bytes: a whole number and a unit, such as {@code 500MiB} or {@code 2Gi}, or 0. Pure. */
public final class Sizes {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,6})(Ki|Mi|Gi|Ti)B?");

    private Sizes() {}

    /** The number of bytes; empty when the text is no size. */
    public static OptionalLong bytes(String text) {
        if (text.equals("0")) {
            return OptionalLong.of(0);
        }
        Matcher parts = SIZE.matcher(text);
        return parts.matches()
                ? OptionalLong.of(Long.parseLong(parts.group(1))
                        << (10 * (1 + "KMGT".indexOf(parts.group(2).charAt(0)))))
                : OptionalLong.empty();
    }
}
