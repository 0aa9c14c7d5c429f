package dev.ashlar.common.syntax;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The parsed options and arguments of a command. An option is looked up by its long name, and an argument by its
 * label.
 */
public final class Given {
    private final Syntax syntax;
    private final Map<String, ArgSpec> declared = new HashMap<>();
    private final List<String> others;

    /** @param parsed picocli's models of the options and arguments, which hold their values */
    Given(Syntax syntax, List<? extends ArgSpec> parsed, List<String> others) {
        this.syntax = syntax;
        this.others = List.copyOf(others);
        parsed.forEach(arg -> declared.put(nameOf(arg), arg));
    }

    static String nameOf(ArgSpec arg) {
        return arg instanceof OptionSpec option ? option.longestName() : arg.paramLabel();
    }

    /** The words to pass on to another program, in their order; see {@link Syntax#passesOn()}. */
    public List<String> others() {
        return others;
    }

    /** Whether the option or argument was given. {@code --flag=false} counts as not given. */
    public boolean has(String name) {
        ArgSpec arg = declared(name);
        return !arg.stringValues().isEmpty() && !Boolean.FALSE.equals(arg.getValue());
    }

    /** The value of an option or argument. If none was given, the option's default, or null. */
    public String text(String name) {
        List<String> all = texts(name);
        return all.isEmpty() ? (String) declared(name).initialValue() : all.getLast();
    }

    public String text(String name, String otherwise) {
        String value = text(name);
        return value == null ? otherwise : value;
    }

    public List<String> texts(String name) {
        return List.copyOf(declared(name).stringValues());
    }

    /** A whole number, or null. */
    public Long number(String name) {
        String text = text(name);
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException notANumber) {
            throw new UsageException(syntax, name + " takes a whole number, not '" + text + "'");
        }
    }

    /** The value as an int. The value must have been given, or the option must have a default. */
    public int whole(String name) {
        long number = number(name);
        if (number != (int) number) {
            throw new UsageException(syntax, name + " is too large: " + number);
        }
        return (int) number;
    }

    public Path path(String name) {
        String text = text(name);
        return text == null ? null : Path.of(text);
    }

    public List<Path> paths(String name) {
        List<Path> paths = new ArrayList<>();
        for (String text : texts(name)) {
            paths.add(Path.of(text));
        }
        return paths;
    }

    /** Throws if the syntax does not declare the name, which is a bug in the command. */
    private ArgSpec declared(String name) {
        ArgSpec arg = declared.get(name);
        if (arg == null) {
            throw new IllegalArgumentException(syntax.name() + " declares no " + name);
        }
        return arg;
    }
}
