package dev.ashlar.cli.output;

import java.util.Locale;

/** Formats byte counts for display. */
public final class Size {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};

    private Size() {}

    /** Formats a byte count in the largest binary unit that fits, such as "1.5 MiB". */
    public static String of(long bytes) {
        double amount = bytes;
        int unit = 0;
        while (amount >= 1024 && unit < UNITS.length - 1) {
            amount /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", amount, UNITS[unit]);
    }
}
