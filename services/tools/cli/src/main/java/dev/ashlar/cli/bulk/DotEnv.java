package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a {@code .env} file with the syntax of Docker Compose, except that variables are not expanded. It warns about
 * syntax that a shell, systemd, or the dotenv libraries of Node and Python would read differently. Messages never quote
 * a value, since these files hold secrets.
 */
final class DotEnv {
    private static final Pattern ASSIGNMENT = Pattern.compile("\\h*+(?:export\\h++)?([^\\s\\h=#'\"]++)\\h*+=");
    private static final Pattern NOTHING = Pattern.compile("\\h*+(?:#.*)?", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("[ \\t]#");

    private static final Ambiguity VARIABLE = new Ambiguity(
            "\\$[\\w{($@*#?!-]", "with ${...} or $NAME in the value, which is stored as written and not expanded");
    private static final Ambiguity BACKTICK = new Ambiguity(
            "`", "with backticks, which are stored as written; Node takes them for quotes, and a shell for a command");
    private static final List<Ambiguity> IN_NAME = List.of(
            new Ambiguity(
                    "^(;|//)|[+:?]$",
                    "whose name begins like a comment or ends like an operator, and is stored as written"),
            new Ambiguity(":.", "with a colon in the name, which is stored; Compose begins the value there"));
    private static final List<Ambiguity> UNQUOTED = List.of(
            VARIABLE,
            BACKTICK,
            new Ambiguity(
                    "\\\\$",
                    "with a backslash at the end, which is stored; shells and systemd continue on the next line instead"),
            new Ambiguity("\\\\.", "with an unquoted backslash, which is stored; shells and systemd remove it"),
            new Ambiguity(
                    "[ \\t][A-Za-z_]\\w*+=",
                    "with NAME= in an unquoted value, which is stored; a shell sets a second variable"),
            new Ambiguity(
                    "^\\h|\\h$",
                    "with a no-break space around the value, which is stored; Compose, Node and Python remove it"),
            new Ambiguity("#", "with an unquoted #, which is stored; Node begins a comment there"),
            new Ambiguity(
                    "['\";&|<>]|(^|:)~",
                    "with inner quotes or one of ;&|<>~, which are stored; a shell interprets them"));
    private static final List<Ambiguity> DOUBLE_QUOTED = List.of(
            VARIABLE,
            BACKTICK,
            new Ambiguity(
                    "\\\\",
                    "with a backslash in double quotes, where \\n \\r \\t \\\" \\\\ \\$ are escapes; Node and shells know others"));
    private static final List<Ambiguity> SINGLE_QUOTED = List.of(
            new Ambiguity(
                    "\\\\'",
                    "with \\' in single quotes, which is stored as a quote; shells and systemd end the value there"),
            new Ambiguity("\\\\\\\\", "with \\\\ in single quotes, which is stored; Python reads one backslash"),
            new Ambiguity("\\$\\{", "with ${...} in single quotes, which is stored as written; Python expands it"));

    private final String[] lines;
    private final Assignments assignments;
    private final Items items;
    /** Zero-based index of the .env file's line that is being parsed. */
    private int at;

    private DotEnv(String text, Items items) {
        this.lines = text.split("\n", -1);
        this.items = items;
        this.assignments = new Assignments(items, new LinkedHashMap<>());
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
        file.assignments.putAll();
    }

    /**
     * Parses the {@code NAME=value} that begins on the current line into {@code assignments}. Returns false if the line
     * is blank, a comment, or other text, which is reported as invalid.
     */
    private boolean entry() throws IOException {
        String place = "line " + (at + 1);
        Matcher assignment = ASSIGNMENT.matcher(lines[at]);
        if (!assignment.lookingAt()) {
            if (!NOTHING.matcher(lines[at]).matches()) {
                items.reject(place, "", "expected NAME=value, or a comment that begins with #");
            }
            return false;
        }
        String key = assignment.group(1);
        Ambiguity.report(IN_NAME, key, at + 1, items);
        String rest = lines[at].substring(assignment.end());
        String start = rest.stripLeading();
        if (start.startsWith("\"") || start.startsWith("'")) {
            quoted(key, start.charAt(0), start.substring(1));
        } else {
            Matcher comment = COMMENT.matcher(rest);
            if (comment.find()) {
                items.noteKey(place, "with a comment after an unquoted value, which is dropped; systemd keeps it");
                rest = rest.substring(0, comment.start());
            }
            Ambiguity.report(UNQUOTED, rest.strip(), at + 1, items);
            assignments.add(at + 1, key, rest.strip());
        }
        return true;
    }

    /** Reads a quoted value, which may span lines. {@code first} is the rest of the line after the opening quote. */
    private void quoted(String key, char quote, String first) throws IOException {
        int firstLine = at + 1;
        String place = "line " + firstLine;
        StringBuilder written = new StringBuilder();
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
                    written.append(line, 0, i);
                    Ambiguity.report(
                            quote == '"' ? DOUBLE_QUOTED : SINGLE_QUOTED, written.toString(), firstLine, items);
                    assignments.add(firstLine, key, value.toString());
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
            written.append(line).append('\n');
        }
    }

    /** Returns the character for the escape sequence of a backslash and {@code c}, or -1 if that is no escape. */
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
}
