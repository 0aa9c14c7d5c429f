package dev.ashlar.common.syntax;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The arguments and options of one command, with their help: a builder of picocli's model. Built by one thread. */
public final class Syntax {
    private final String name;
    private final String header;
    private final List<String> description = new ArrayList<>();
    private final List<PositionalParamSpec.Builder> arguments = new ArrayList<>();
    private final List<OptionSpec.Builder> options = new ArrayList<>();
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
        return add(single(label, help).arity("1").required(true));
    }

    /** Adds an optional positional argument. */
    public Syntax optional(String label, String help) {
        return add(single(label, help).arity("0..1"));
    }

    /** Adds a positional argument that takes all remaining words, which may be none. */
    public Syntax rest(String label, String help) {
        return add(remaining().paramLabel(label).description(help));
    }

    /** Adds an option without a value. */
    public Syntax flag(String names, String help) {
        return add(named(names, help).type(boolean.class));
    }

    /** Adds an option with a value; {@code names} have a comma between them. */
    public Syntax option(String names, String label, String help) {
        return add(named(names, help).paramLabel(label).type(String.class));
    }

    /** Adds an option that may be given more than once. */
    public Syntax list(String names, String label, String help) {
        return add(named(names, help).paramLabel(label).type(List.class).auxiliaryTypes(String.class));
    }

    /** Makes the most recently added option required. */
    public Syntax required() {
        OptionSpec.Builder last = options.getLast();
        last.required(true).description(last.description()[0] + " Required.");
        return this;
    }

    /** Sets the default value of the most recently added option. */
    public Syntax otherwise(String value) {
        options.getLast().initialValue(value);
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

    /** Returns new models of the arguments. picocli stores the values of one command line in a model. */
    public List<PositionalParamSpec> arguments() {
        return arguments.stream().map(PositionalParamSpec.Builder::build).toList();
    }

    /** Returns new models of the options. */
    public List<OptionSpec> options() {
        return options.stream().map(OptionSpec.Builder::build).toList();
    }

    public List<String> footer() {
        return footer;
    }

    /** Returns new models of the arguments and options, which call {@code check} before they take a word. */
    List<ArgSpec> checkedBy(WordCheck check) {
        List<ArgSpec> all = new ArrayList<>();
        arguments.forEach(argument -> all.add(argument.preprocessor(check).build()));
        options.forEach(option -> all.add(option.preprocessor(check).build()));
        return all;
    }

    /** Returns the {@link #habit} hint for an unknown option, or the empty string. */
    String instead(String option) {
        return habits.getOrDefault(option.replaceFirst("^-{1,2}", ""), "");
    }

    boolean isPassingOn() {
        return passesOn;
    }

    /** Returns an argument that takes, one by one, the words after the arguments that were added so far. */
    PositionalParamSpec.Builder remaining() {
        return PositionalParamSpec.builder()
                .index(arguments.size() + "..*")
                .arity("0..1")
                .type(List.class)
                .auxiliaryTypes(String.class);
    }

    private PositionalParamSpec.Builder single(String label, String help) {
        return PositionalParamSpec.builder()
                .index(String.valueOf(arguments.size()))
                .paramLabel(label)
                .description(help)
                .type(String.class);
    }

    private static OptionSpec.Builder named(String names, String help) {
        return OptionSpec.builder(names.split(", ", -1)).description(help);
    }

    private Syntax add(PositionalParamSpec.Builder argument) {
        arguments.add(argument);
        return this;
    }

    private Syntax add(OptionSpec.Builder option) {
        options.add(option);
        return this;
    }
}
