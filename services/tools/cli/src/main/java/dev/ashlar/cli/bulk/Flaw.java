package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Text that a format's parser accepts, but reads differently from what its author meant. The import refuses it.
 *
 * @param cause what is wrong and how to fix it, without the text, which may be a secret
 */
record Flaw(Pattern syntax, String cause) {
    static final Flaw NUL = new Flaw("\0", "has NUL bytes, so the file is binary or UTF-16; save it as UTF-8");

    Flaw(String syntax, String cause) {
        this(Pattern.compile(syntax, Pattern.DOTALL), cause);
    }

    /** A byte order mark that would become part of a name. {@code mark} is the mark as the text holds it. */
    static Flaw innerMark(String mark) {
        return new Flaw("(?m)^" + mark, "begins with a byte order mark, as where two files were joined; remove it");
    }

    /** The cause of the first flaw that the text has. */
    static Optional<String> find(List<Flaw> flaws, String text) {
        return flaws.stream()
                .filter(flaw -> flaw.syntax.matcher(text).find())
                .map(Flaw::cause)
                .findFirst();
    }

    /** Refuses a whole file for the first flaw that it has, with the number of the line. */
    static void refuse(List<Flaw> flaws, String file) throws IOException {
        for (Flaw flaw : flaws) {
            Matcher found = flaw.syntax.matcher(file);
            if (found.find()) {
                throw new IOException("line " + lineAt(file, found.end() - 1) + " " + flaw.cause);
            }
        }
    }

    /** The 1-based number of the line that has the character at this index. */
    static long lineAt(String file, int index) {
        return file.substring(0, index + 1).lines().count();
    }

    /** Blanks out each {@code \\}, so that every remaining backslash begins another escape. */
    static String withoutEscapedBackslashes(String text) {
        return text.replace("\\\\", "//");
    }
}
