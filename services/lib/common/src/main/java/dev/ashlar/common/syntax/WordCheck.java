package dev.ashlar.common.syntax;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.regex.Pattern;

import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Refuses the mistakes in one command line. picocli calls it before each option and argument. picocli's own rules would
 * refuse values such as a certificate, read Consul's {@code -keys} as {@code -k eys}, and quote values in messages.
 */
@SuppressWarnings("JdkObsolete") // picocli passes a Stack
final class WordCheck implements IParameterPreprocessor {
    /** Replaces the first {@code --}, which picocli would refuse in {@code --contains=--}. No argument has a NUL. */
    static final String END = "\0--";

    /** The start of an option. A dash alone or before a blank, a negative number, and three dashes are values. */
    private static final Pattern OPTION = Pattern.compile("-(?!\\z|\\s|--|[0-9.]|Infinity\\z|NaN\\z)");

    private static final int SHOWN_CHARS_MAX = 40;

    private final Syntax syntax;
    private final List<String> line = new ArrayList<>();
    private final int commandAt;
    private final int endAt;
    // The options before the command's name may be repeated after it, since an alias puts its defaults in front.
    private final Set<String> seenInFront = new HashSet<>();
    private final Set<String> seenBehind = new HashSet<>();

    WordCheck(Syntax syntax, List<String> front, List<String> behind) {
        this.syntax = syntax;
        line.addAll(front);
        line.addAll(behind);
        commandAt = front.size();
        endAt = line.contains("--") ? line.indexOf("--") : line.size();
    }

    /** Returns the words for picocli. */
    String[] words() {
        String[] words = line.toArray(String[]::new);
        if (endAt < words.length) {
            words[endAt] = END;
        }
        return words;
    }

    /** @param unread the remaining words; the top is the value, or the rest of a word such as {@code -ojson} */
    @Override
    public boolean preprocess(Stack<String> unread, CommandSpec spec, ArgSpec arg, Map<String, Object> info) {
        int at = line.size() - unread.size();
        String next = unread.isEmpty() ? END : unread.peek();
        String mistake = "";
        if (arg instanceof OptionSpec option) {
            mistake = ofOption(spec, option, (String) info.get("separator"), next, at);
        } else if (at < endAt && !syntax.isPassingOn() && OPTION.matcher(next).lookingAt()) {
            mistake = unknown(spec, next);
        }
        if (!mistake.isEmpty()) {
            throw new ParameterException(spec.commandLine(), mistake);
        }
        return false;
    }

    /** @param separator what precedes the value: a blank for the next word, "=", or nothing as in {@code -ojson} */
    private String ofOption(CommandSpec spec, OptionSpec option, String separator, String next, int at) {
        boolean isFlag = option.typeInfo().isBoolean();
        if (!separator.equals(" ") && (next.equals(END) || next.equals(line.get(at)))) {
            // picocli has dropped the blank rest of a word such as "-e ", and would take the next word instead.
            return unknown(spec, line.get(at - 1));
        }
        if (separator.isEmpty()) {
            String name = name(line.get(at));
            if (spec.optionsMap().containsKey("-" + name)
                    || !syntax.instead(name).isEmpty()
                    || (isFlag && spec.findOption(next.charAt(0)) == null)) {
                return unknown(spec, line.get(at));
            }
        }
        String name = option.longestName();
        if (isFlag) {
            // picocli would read the empty value of an unset shell variable as false.
            return separator.equals("=") && !next.matches("(?i)true|false") ? name + " takes no value" : "";
        }
        if (next.equals(END) || (separator.equals(" ") && spec.optionsMap().containsKey(next))) {
            return name + " needs a value: " + name + " " + option.paramLabel();
        }
        boolean isFirst = (at < commandAt ? seenInFront : seenBehind).add(name);
        return isFirst || option.isMultiValue() ? "" : name + " is given twice";
    }

    private String unknown(CommandSpec spec, String word) {
        String name = name(word);
        String instead = syntax.instead(name);
        // Consul's long options have one dash.
        String near = Words.nearest(
                name.startsWith("--") ? name : "-" + name,
                List.copyOf(spec.optionsMap().keySet()));
        if (instead.isEmpty() && !near.isEmpty()) {
            instead = "is " + near + " meant?";
        }
        if (instead.isEmpty() && !name.startsWith("--") && !syntax.arguments().isEmpty()) {
            instead = "keys and values that begin with a dash go after --, as in: ashlar " + syntax.name() + " -- "
                    + shown(word);
        }
        return "there is no option " + shown(name) + (instead.isEmpty() ? "" : "; " + instead);
    }

    private static String name(String word) {
        return word.split("=", 2)[0];
    }

    /** Truncates a word for an error message, since the word may be a value of any length. */
    static String shown(String word) {
        return word.length() <= SHOWN_CHARS_MAX ? word : word.substring(0, SHOWN_CHARS_MAX) + "…";
    }
}
