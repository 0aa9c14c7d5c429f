package dev.ashlar.backup.archive;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.OptionalLong;

/** Wall-clock times in milliseconds since 1970, as users write them and as the names of objects have them. */
public final class Times {
    /** Sorts like the time itself. */
    static final String IN_NAME = "\\d{8}T\\d{6}\\.\\d{3}Z";

    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter TEXT = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Times() {}

    public static String text(long ms) {
        return TEXT.format(Instant.ofEpochMilli(ms));
    }

    /** Parses RFC 3339, also with a blank in place of the T. Empty for anything else, such as a time without a zone. */
    static OptionalLong parse(String text) {
        try {
            return OptionalLong.of(OffsetDateTime.parse(text.strip().replace(' ', 'T'))
                    .toInstant()
                    .toEpochMilli());
        } catch (DateTimeException | ArithmeticException invalid) {
            return OptionalLong.empty();
        }
    }

    static String inName(long ms) {
        return NAME.format(Instant.ofEpochMilli(ms));
    }

    static long ofName(String text) {
        return NAME.parse(text, Instant::from).toEpochMilli();
    }
}
