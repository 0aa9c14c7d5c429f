package dev.ashlar.common.syntax;

import java.util.List;

/** The help of a command as text. */
public final class Usage {
    private static final int LEFT_CHARS = 30;
    private static final int WIDTH_CHARS = 110;

    private Usage() {}

    /** Returns the usage line (synopsis) of a command. */
    public static String line(Syntax syntax) {
        StringBuilder line = new StringBuilder("Usage: ashlar ").append(syntax.name());
        if (!syntax.options().isEmpty() || syntax.isPassingOn()) {
            line.append(" [OPTIONS]");
        }
        for (Syntax.Option option : syntax.options()) {
            if (option.required()) {
                line.append(' ').append(option.name()).append(' ').append(option.label());
            }
        }
        for (Syntax.Argument argument : syntax.arguments()) {
            String word = argument.many() ? argument.label() + "..." : argument.label();
            line.append(argument.required() ? " " + word : " [" + word + "]");
        }
        return line.toString();
    }

    /** Returns the full help of a command. */
    public static String of(Syntax syntax) {
        StringBuilder text = new StringBuilder();
        wrap(text, syntax.header(), 0);
        for (String paragraph : syntax.description()) {
            wrap(text, paragraph, 0);
        }
        text.append('\n').append(line(syntax)).append('\n');
        if (!syntax.arguments().isEmpty() || !syntax.options().isEmpty()) {
            text.append('\n');
        }
        for (Syntax.Argument argument : syntax.arguments()) {
            entry(text, argument.label(), argument.help());
        }
        options(text, syntax.options());
        footer(text, syntax.footer());
        return text.toString();
    }

    public static void options(StringBuilder text, List<Syntax.Option> options) {
        for (Syntax.Option option : options) {
            String names = (option.names().size() == 1 && option.name().startsWith("--") ? "    " : "")
                    + String.join(", ", option.names());
            entry(text, option.flag() ? names : names + " " + option.label(), option.help());
        }
    }

    public static void footer(StringBuilder text, List<String> lines) {
        for (String line : lines) {
            text.append(line).append('\n');
        }
    }

    /** Appends a row of the help: a name in the left column, and its description in the right column. */
    public static void entry(StringBuilder text, String left, String help) {
        text.append("  ").append(left);
        if (left.length() > LEFT_CHARS - 4) {
            text.append('\n').append(" ".repeat(LEFT_CHARS));
        } else {
            text.append(" ".repeat(LEFT_CHARS - 2 - left.length()));
        }
        wrap(text, help, LEFT_CHARS);
    }

    /** Breaks lines between words; the cursor is at {@code column} already. */
    private static void wrap(StringBuilder text, String words, int column) {
        int at = column;
        for (String word : words.split(" ", -1)) {
            if (at > column && at + 1 + word.length() > WIDTH_CHARS) {
                text.append('\n').append(" ".repeat(column));
                at = column;
            } else if (at > column) {
                text.append(' ');
                at++;
            }
            text.append(word);
            at += word.length();
        }
        text.append('\n');
    }
}
