package dev.ashlar.cli.output;

/** The values of {@code --output}. */
public enum OutputFormat {
    /** Human-readable tables and text. */
    table,
    /** Machine-readable output: the API's JSON, with lists as one object per line. */
    json
}
