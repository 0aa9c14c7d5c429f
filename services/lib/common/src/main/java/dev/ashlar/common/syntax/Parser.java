package dev.ashlar.common.syntax;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the words of a command line.
 *
 * <ol>
 *   <li>Options may appear anywhere before {@code --}: {@code --ttl 30s}, {@code --ttl=30s}, {@code -o json},
 *       {@code -ojson}, and combined one-letter flags. After {@code --} every word is an argument.
 *   <li>A word with a dash that is no option is refused, so that a mistake is not taken for a key. A word that cannot
 *       be an option is an argument: a dash alone or before a blank, a negative number, and three dashes, with which
 *       certificates and YAML begin.
 *   <li>An option of the command hides a common one of the same name.
 *   <li>An option with a value is given once. A common option may be repeated after the name of the command, and the
 *       later value wins: an alias or a wrapper script puts its defaults in front.
 * </ol>
 */
public final class Parser {
    private static final int SHOWN_CHARS_MAX = 40;

    private final Syntax common;
    private final Syntax syntax;
    private final Given commonGiven;
    private final Given given;
    private final List<String> words = new ArrayList<>();
    /**
     * Options with a value that were seen so far. Cleared at the command's name, after which a common option may be
     * repeated.
     */
    private final Set<String> seen = new HashSet<>();

    private Parser(Syntax common, Syntax syntax) {
        this.common = common;
        this.syntax = syntax;
        this.commonGiven = new Given(common);
        this.given = new Given(syntax);
    }

    /**
     * The result of parsing a command line.
     *
     * @param common options that every command has
     */
    public record Parsed(Given common, Given given) {}

    /** Reads the words of a program without common options. */
    public static Given parse(Syntax syntax, List<String> line) {
        Parser parser = new Parser(new Syntax("", ""), syntax);
        parser.read(line, 0);
        parser.place();
        parser.complete();
        return parser.given;
    }

    /** Reads the words after the name of a command. */
    public static Parsed parse(Syntax common, Syntax syntax, List<String> line) {
        return parse(common, syntax, List.of(), line);
    }

    /** Reads the words before and after the name of a command. */
    public static Parsed parse(Syntax common, Syntax syntax, List<String> front, List<String> behind) {
        Parser parser = new Parser(common, syntax);
        List<String> line = new ArrayList<>(front);
        line.addAll(behind);
        parser.read(line, front.size());
        if (!parser.asksForHelp()) {
            parser.place();
            parser.complete();
        }
        return new Parsed(parser.commonGiven, parser.given);
    }

    /** Returns the index of the command's name, or -1. The name follows the common options and their values. */
    public static int command(Syntax common, List<String> line) {
        for (int i = 0; i < line.size(); i++) {
            String word = line.get(i);
            if (!word.startsWith("-")) {
                return i;
            }
            Syntax.Option option = common.find(word);
            if (option != null && !option.flag()) {
                i++;
            }
        }
        return -1;
    }

    private boolean asksForHelp() {
        return commonGiven.has("--help") || commonGiven.has("--version");
    }

    private void read(List<String> line, int commandAt) {
        for (int i = 0; i < line.size(); i++) {
            if (i == commandAt) {
                seen.clear();
            }
            String word = line.get(i);
            if (word.equals("--")) {
                words.addAll(line.subList(i + 1, line.size()));
                return;
            }
            if (!word.startsWith("-") || word.startsWith("---") || word.matches("-|-\\s(?s:.*)") || isNumber(word)) {
                words.add(word);
            } else {
                i += word.charAt(1) == '-' ? longOption(line, i) : shortOptions(line, i);
            }
        }
    }

    /** Whether a word that begins with a dash is a negative number in any notation, such as -1e3 or -0x1F. */
    private static boolean isNumber(String word) {
        return word.matches("-[0-9.](?s:.*)|-Infinity|-NaN");
    }

    /** Parses the long option at index {@code at}. Returns the number of following words that it consumed. */
    private int longOption(List<String> line, int at) {
        String word = line.get(at);
        int equals = word.indexOf('=');
        String name = name(word);
        Syntax.Option option = find(name);
        if (option == null) {
            unknown(word);
            return 0;
        }
        if (equals < 0) {
            return option.flag() ? set(option, "") : set(option, next(line, at, option)) + 1;
        }
        String value = word.substring(equals + 1);
        return option.flag() ? setFlag(option, value) : set(option, value);
    }

    private int setFlag(Syntax.Option option, String value) {
        boolean isTrue = value.equalsIgnoreCase("true");
        if (!isTrue && !value.equalsIgnoreCase("false")) {
            throw new UsageException(syntax, option.name() + " takes no value");
        }
        return isTrue ? set(option, "") : 0;
    }

    private int shortOptions(List<String> line, int at) {
        String word = line.get(at);
        if (word.length() > 2 && find("-" + name(word)) != null) {
            unknown(word);
            return 0;
        }
        for (int i = 1; i < word.length(); i++) {
            Syntax.Option option = find("-" + word.charAt(i));
            if (option == null) {
                unknown(word);
                return 0;
            }
            if (!option.flag()) {
                String value = word.substring(i + 1);
                return value.isEmpty()
                        ? set(option, next(line, at, option)) + 1
                        : set(option, value.startsWith("=") ? value.substring(1) : value);
            }
            if (word.startsWith("=", i + 1)) {
                return setFlag(option, word.substring(i + 2));
            }
            set(option, "");
        }
        return 0;
    }

    private Syntax.Option find(String name) {
        Syntax.Option option = syntax.find(name);
        return option == null ? common.find(name) : option;
    }

    private int set(Syntax.Option option, String value) {
        Given to = syntax.find(option.name()) == option ? given : commonGiven;
        if (!option.flag() && !option.many() && !seen.add(option.name())) {
            throw new UsageException(syntax, option.name() + " is given twice");
        }
        to.add(option.name(), value);
        return 0;
    }

    private String next(List<String> line, int at, Syntax.Option option) {
        String value = at + 1 < line.size() ? line.get(at + 1) : "--";
        if (value.equals("--") || find(value) != null) {
            throw new UsageException(syntax, option.name() + " needs a value: " + option.name() + " " + option.label());
        }
        return value;
    }

    private static String name(String word) {
        int equals = word.indexOf('=');
        return equals < 0 ? word : word.substring(0, equals);
    }

    private void unknown(String word) {
        if (syntax.isPassingOn()) {
            words.add(word);
            return;
        }
        String name = name(word);
        String instead = syntax.instead(name);
        if (instead.isEmpty()) {
            instead = nearest(name);
        }
        if (instead.isEmpty() && !name.startsWith("--") && !syntax.arguments().isEmpty()) {
            instead = "keys and values that begin with a dash go after --, as in: ashlar " + syntax.name() + " -- "
                    + shown(word);
        }
        throw new UsageException(
                syntax, "there is no option " + shown(name) + (instead.isEmpty() ? "" : "; " + instead));
    }

    private String nearest(String name) {
        // Consul's long options have one dash.
        String near = Words.nearest(name.startsWith("--") ? name : "-" + name, optionNames());
        return near.isEmpty() ? "" : "is " + near + " meant?";
    }

    /** Truncates a word for an error message, since the word may be a value of any length. */
    private static String shown(String word) {
        return word.length() <= SHOWN_CHARS_MAX ? word : word.substring(0, SHOWN_CHARS_MAX) + "…";
    }

    private List<String> optionNames() {
        List<String> names = new ArrayList<>();
        for (Syntax.Option option : syntax.options()) {
            names.addAll(option.names());
        }
        for (Syntax.Option option : common.options()) {
            names.addAll(option.names());
        }
        return names;
    }

    private void place() {
        if (syntax.isPassingOn()) {
            given.pass(words);
            return;
        }
        int next = 0;
        for (Syntax.Argument argument : syntax.arguments()) {
            if (next == words.size() && argument.required()) {
                throw new UsageException(syntax, argument.label() + " is missing");
            }
            int end = argument.many() ? words.size() : Math.min(next + 1, words.size());
            for (; next < end; next++) {
                given.add(argument.label(), words.get(next));
            }
        }
        if (next < words.size()) {
            throw new UsageException(syntax, "'" + words.get(next) + "' is an unexpected argument");
        }
    }

    private void complete() {
        for (Syntax.Option option : syntax.options()) {
            if (option.required() && !given.has(option.name())) {
                throw new UsageException(syntax, option.name() + " is missing");
            }
        }
    }
}
