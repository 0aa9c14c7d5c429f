package dev.ashlar.cli.output;

/** The values of {@code --output}. */
public enum OutputFormat {
    /** Human-readable tables and text. */
    table,
    /** For programs: the API's own JSON; lists as one object per line. */
    json
}
