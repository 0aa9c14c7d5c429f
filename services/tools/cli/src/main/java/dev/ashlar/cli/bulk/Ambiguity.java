package dev.ashlar.cli.bulk;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Syntax in an imported file that different parsers interpret differently, and that therefore causes a warning.
 *
 * @param note the text of the warning, shown with the numbers of the lines that use the syntax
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
