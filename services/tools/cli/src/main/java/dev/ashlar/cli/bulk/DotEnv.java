package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a {@code .env} file with the syntax of Docker Compose, except that variables are not expanded. Messages never
 * quote a value, since these files hold secrets.
 */
final class DotEnv {
    private static final Pattern ASSIGNMENT = Pattern.compile("\\h*+(?:export\\h++)?([^\\s\\h=#'\"]++)\\h*+=");
    private static final Pattern NOTHING = Pattern.compile("\\h*+(?:#.*)?", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("[ \\t]#");

    private final String[] lines;
    private final Items items;
    /** Index of the current line. */
    private int at;

    private DotEnv(String text, Items items) {
        this.lines = text.split("\n", -1);
        this.items = items;
    }

    static void read(String text, Items items) throws IOException, InterruptedException {
        DotEnv file = new DotEnv(text, items);
        boolean recognized = false;
        for (; file.at < file.lines.length; file.at++) {
            recognized |= file.entry();
        }
        if (!recognized && items.invalid() > 0) {
            throw ImportSource.unknownFormat();
        }
    }

    /** Reads the entry that begins on the current line, and returns whether it is an assignment. */
    private boolean entry() throws IOException, InterruptedException {
        String place = "line " + (at + 1);
        Matcher assignment = ASSIGNMENT.matcher(lines[at]);
        if (!assignment.lookingAt()) {
            if (!NOTHING.matcher(lines[at]).matches()) {
                items.reject(place, "", "expected NAME=value, or a comment that begins with #");
            }
            return false;
        }
        String key = assignment.group(1);
        String rest = lines[at].substring(assignment.end());
        String start = rest.stripLeading();
        if (start.startsWith("\"") || start.startsWith("'")) {
            quoted(place, key, start.charAt(0), start.substring(1));
        } else {
            Matcher comment = COMMENT.matcher(rest);
            put(place, key, (comment.find() ? rest.substring(0, comment.start()) : rest).strip(), true);
        }
        return true;
    }

    /** A quoted value may span lines. {@code first} is what follows the opening quote on its line. */
    private void quoted(String place, String key, char quote, String first) throws IOException, InterruptedException {
        StringBuilder value = new StringBuilder();
        for (String line = first; ; line = lines[at]) {
            for (int i = 0; i < line.length(); i++) {
                char c = line.charAt(i);
                int escaped = c == '\\' && i + 1 < line.length() ? unescape(quote, line.charAt(i + 1)) : -1;
                if (escaped >= 0) {
                    value.append((char) escaped);
                    i++;
                } else if (c != quote) {
                    value.append(c);
                } else if (NOTHING.matcher(line.substring(i + 1)).matches()) {
                    put(place, key, value.toString(), quote == '"');
                    return;
                } else {
                    items.reject(
                            place,
                            key,
                            "text follows the closing quote on line " + (at + 1) + "; write a quote in a value as \\"
                                    + quote);
                    return;
                }
            }
            if (++at == lines.length) {
                throw new IOException("the quote that opens on " + place + " is never closed");
            }
            value.append('\n');
        }
    }

    /** The character that a backslash and {@code c} stand for; -1 when both are literal. */
    private static int unescape(char quote, char c) {
        if (quote == '\'') {
            return c == '\'' ? c : -1;
        }
        return switch (c) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case '"', '\\', '$' -> c;
            default -> -1;
        };
    }

    private void put(String place, String key, String value, boolean shellWouldExpand) throws InterruptedException {
        if (shellWouldExpand && value.contains("${")) {
            items.noteKey("with ${...} in the value, which is stored as written and not expanded");
        }
        items.put(place, key, value);
    }
}
