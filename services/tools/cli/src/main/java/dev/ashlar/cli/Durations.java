package dev.ashlar.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations on the command line: {@code 500ms}, {@code 30s}, {@code 5m}, {@code 12h}, {@code 7d}. */
public final class Durations {
    /**
     * Matches a number and a time unit. The number has at most 11 digits, so that even that many days fit in a long as
     * milliseconds.
     */
    private static final Pattern DURATION = Pattern.compile("(\\d{1,11})(ms|s|m|h|d)");

    private Durations() {}

    /** Parses a duration into milliseconds. Invalid input is a usage error. */
    public static long ms(String option, String text) {
        Matcher time = DURATION.matcher(text);
        if (!time.matches()) {
            throw new CliException(
                    ExitCode.USAGE, option + " takes a number with ms, s, m, h or d, such as 30s, not '" + text + "'");
        }
        long number = Long.parseLong(time.group(1));
        return switch (time.group(2)) {
            case "ms" -> number;
            case "s" -> number * 1_000;
            case "m" -> number * 60_000;
            case "h" -> number * 3_600_000;
            default -> number * 86_400_000;
        };
    }
}
