package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a {@code .env} file with the syntax of Docker Compose. It refuses variables, whose values it does not know, and
 * syntax that only a shell understands. Messages never quote a value, since these files hold secrets.
 *
 * <p>The library dotenv-java reads another syntax: it keeps single quotes and escapes, and knows no {@code export}.
 */
final class DotEnv {
    private static final Pattern ASSIGNMENT = Pattern.compile("\\h*+(export\\h++)?([^\\s\\h=#'\"]++)\\h*+=");
    private static final Pattern NOTHING = Pattern.compile("\\h*+(?:#.*)?", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile("[ \\t]#");

    private static final Pattern BLANKS_AROUND = Pattern.compile("^\\h++|(?<!\\h)\\h++\\z");
    /** A name that begins like a comment, ends like an operator, or has a colon other than between words. */
    private static final Pattern ODD_NAME = Pattern.compile("^(;|//)|[+:?]$|:[^\\w]");

    private static final String AS_WRITTEN = "; to store the text as it is, put it in single quotes";
    private static final String VARIABLE = "\\$[A-Za-z_{($]";
    private static final String NOT_EXPANDED = "the import does not expand $NAME, ${...}, $(...) or $$" + AS_WRITTEN;

    private static final List<Flaw> UNQUOTED = List.of(
            new Flaw(VARIABLE, NOT_EXPANDED),
            new Flaw("`.*`", "backticks are a command to a shell, and quotes to Node" + AS_WRITTEN),
            new Flaw(
                    "\\\\\\z",
                    "a backslash at the end continues the line in a shell; join the lines, or write \\\\ in double quotes"),
            new Flaw("\\\\[ $\"']", "a shell would remove the unquoted backslash" + AS_WRITTEN));
    private static final List<Flaw> EXPORTED =
            List.of(new Flaw("[ \\t][A-Za-z_]\\w*+=", "export sets a second variable; give it a line of its own"));
    private static final List<Flaw> DOUBLE_QUOTED = List.of(
            new Flaw("(?<!\\\\)" + VARIABLE, NOT_EXPANDED),
            new Flaw(
                    "^[A-Z]:(?=\\\\).*\\\\[nrt]",
                    "\\n, \\r and \\t are escapes in double quotes, also in a path" + AS_WRITTEN));

    private record Assigned(int line, String value) {}

    private final String[] lines;
    /** The last value of each name. If all were written in order, {@code --if-absent} would keep the first. */
    private final Map<String, Assigned> assignments = new LinkedHashMap<>();

    private final Items items;
    /** Zero-based index of the .env file's line that is being parsed. */
    private int at;

    private DotEnv(String text, Items items) {
        this.lines = text.lines().toArray(String[]::new);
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
        for (Map.Entry<String, Assigned> last : file.assignments.entrySet()) {
            items.put(
                    "line " + last.getValue().line(),
                    last.getKey(),
                    last.getValue().value());
        }
    }

    /** Records an assignment. One with a flaw is invalid, and still replaces an earlier value. */
    private void assign(int line, String name, String value, Optional<String> flaw) {
        if (flaw.isPresent()) {
            assignments.remove(name);
            items.reject("line " + line, name, flaw.get());
        } else {
            assignments.put(name, new Assigned(line, value));
        }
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
        String key = assignment.group(2);
        if (ODD_NAME.matcher(key).find()) {
            items.reject(place, "", "the name is not a variable's; write NAME=value, or begin a comment with #");
            return false;
        }
        String rest = lines[at].substring(assignment.end());
        String start = rest.stripLeading();
        if (start.startsWith("\"") || start.startsWith("'")) {
            quoted(key, start.charAt(0), start.substring(1));
        } else {
            Matcher comment = COMMENT.matcher(rest);
            String value = BLANKS_AROUND
                    .matcher((comment.find() ? rest.substring(0, comment.start()) : rest).strip())
                    .replaceAll("");
            List<Flaw> ofExport = assignment.group(1) != null ? EXPORTED : List.of();
            assign(at + 1, key, value, Flaw.find(UNQUOTED, value).or(() -> Flaw.find(ofExport, value)));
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
                    String escapes = Flaw.withoutEscapedBackslashes(written.toString());
                    assign(
                            firstLine,
                            key,
                            value.toString(),
                            Flaw.find(quote == '"' ? DOUBLE_QUOTED : List.of(), escapes));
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
