package dev.ashlar.common.syntax;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The arguments and options of one command, with their help. Built by one thread. */
public final class Syntax {
    /**
     * A positional argument.
     *
     * @param many whether it takes all remaining words
     */
    public record Argument(String label, String help, boolean required, boolean many) {}

    /**
     * An option: a word that begins with a dash.
     *
     * @param names all names of the option; the last one is the name for {@link Given}
     * @param label name of its value in the help; empty for a flag
     * @param otherwise the default value, or null
     * @param many whether it may be given more than once
     */
    public record Option(
            List<String> names, String label, String help, String otherwise, boolean required, boolean many) {
        public String name() {
            return names.get(names.size() - 1);
        }

        public boolean flag() {
            return label.isEmpty();
        }
    }

    private final String name;
    private final String header;
    private final List<String> description = new ArrayList<>();
    private final List<Argument> arguments = new ArrayList<>();
    private final List<Option> options = new ArrayList<>();
    private final List<String> footer = new ArrayList<>();
    private final Map<String, String> habits = new HashMap<>();
    private boolean passesOn;

    public Syntax(String name, String header) {
        this.name = name;
        this.header = header;
    }

    public Syntax description(String... paragraphs) {
        description.addAll(List.of(paragraphs));
        return this;
    }

    /** Adds a required positional argument. */
    public Syntax argument(String label, String help) {
        arguments.add(new Argument(label, help, true, false));
        return this;
    }

    /** Adds an optional positional argument. */
    public Syntax optional(String label, String help) {
        arguments.add(new Argument(label, help, false, false));
        return this;
    }

    /** Adds a positional argument that takes all remaining words, which may be none. */
    public Syntax rest(String label, String help) {
        arguments.add(new Argument(label, help, false, true));
        return this;
    }

    /** An option without a value. */
    public Syntax flag(String names, String help) {
        return option(names, "", help);
    }

    /** An option with a value; {@code names} have a comma between them, the long one last. */
    public Syntax option(String names, String label, String help) {
        options.add(new Option(split(names), label, help, null, false, false));
        return this;
    }

    /** An option that may be given more than once. */
    public Syntax list(String names, String label, String help) {
        options.add(new Option(split(names), label, help, null, false, true));
        return this;
    }

    /** Makes the most recently added option required. */
    public Syntax required() {
        Option last = options.remove(options.size() - 1);
        options.add(new Option(last.names, last.label, last.help, null, true, last.many));
        return this;
    }

    /** Sets the default value of the most recently added option. */
    public Syntax otherwise(String value) {
        Option last = options.remove(options.size() - 1);
        options.add(new Option(last.names, last.label, last.help, value, false, last.many));
        return this;
    }

    /**
     * Adds a hint for users who type an option of another program: {@code instead} says what to do here. {@code name}
     * has no dashes, since other programs write one or two.
     */
    public Syntax habit(String name, String instead) {
        habits.put(name, instead);
        return this;
    }

    /**
     * Makes the parser keep unknown options and all arguments unchanged, for another program; see {@link Given#others}.
     */
    public Syntax passesOn() {
        passesOn = true;
        return this;
    }

    public Syntax examples(String... lines) {
        return footer("Examples:", lines);
    }

    public Syntax footer(String heading, String... lines) {
        footer.add("");
        footer.add(heading);
        footer.addAll(List.of(lines));
        return this;
    }

    public String name() {
        return name;
    }

    public String header() {
        return header;
    }

    public List<String> description() {
        return description;
    }

    public List<Argument> arguments() {
        return arguments;
    }

    public List<Option> options() {
        return options;
    }

    public List<String> footer() {
        return footer;
    }

    /** Returns the {@link #habit} hint for an unknown option, or the empty string. */
    String instead(String option) {
        return habits.getOrDefault(option.replaceFirst("^-{1,2}", ""), "");
    }

    boolean isPassingOn() {
        return passesOn;
    }

    /** The option with this name, or null. */
    Option find(String named) {
        for (Option option : options) {
            if (option.names.contains(named)) {
                return option;
            }
        }
        return null;
    }

    private static List<String> split(String names) {
        int comma = names.indexOf(", ");
        return comma < 0 ? List.of(names) : List.of(names.substring(0, comma), names.substring(comma + 2));
    }
}
