package dev.ashlar.bench.report;

import java.util.Locale;

/** Formats numbers for reports, independently of the locale. */
public final class Numbers {
    private Numbers() {}

    /** Formats a number as an integer with thousands separators: {@code 12,390}. */
    public static String whole(double n) {
        return String.format(Locale.ROOT, "%,.0f", n);
    }

    /** Formats nanoseconds as milliseconds, with two decimal places below 10 ms and one above. */
    public static String ms(long nanos) {
        double ms = nanos / 1e6;
        return String.format(Locale.ROOT, ms < 10 ? "%.2f" : "%.1f", ms);
    }

    /** Formats a number with {@code places} decimal places. */
    public static String fixed(double n, int places) {
        return String.format(Locale.ROOT, "%." + places + "f", n);
    }

    /** Formats bytes as a whole number of MiB. */
    public static String mib(long bytes) {
        return whole(bytes / (double) (1 << 20));
    }

    /** Formats a ratio, such as {@code 2.83×}. */
    public static String times(double ratio) {
        return Double.isFinite(ratio) ? fixed(ratio, 2) + "×" : "–";
    }
}
