package dev.ashlar.cli.output;

/** Formats a count with its noun in singular or plural: {@code 1 key}, {@code 2 keys}. */
public final class Counted {
    private Counted() {}

    public static String of(long number, String one) {
        return number + " " + one + (number == 1 ? "" : "s");
    }
}
