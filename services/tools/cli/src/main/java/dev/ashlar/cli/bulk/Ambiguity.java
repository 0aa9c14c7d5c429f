package dev.ashlar.cli.bulk;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Syntax in an imported file that different parsers interpret differently, and that therefore causes a warning.
 *
 * @param note the warning to report through {@link Items#noteKey}
 */
record Ambiguity(Pattern syntax, String note) {
    Ambiguity(String syntax, String note) {
        this(Pattern.compile(syntax, Pattern.DOTALL), note);
    }

    static void report(List<Ambiguity> known, String text, int line, Items items) {
        for (Ambiguity ambiguity : known) {
            if (ambiguity.syntax.matcher(text).find()) {
                items.noteKey("line " + line, ambiguity.note);
            }
        }
    }
}
