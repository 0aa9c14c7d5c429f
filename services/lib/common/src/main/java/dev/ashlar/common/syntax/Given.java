package dev.ashlar.common.syntax;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The parsed options and arguments of a command. An option is looked up by its last (long) name, and an argument by its
 * label.
 */
public final class Given {
    private final Syntax syntax;
    private final Map<String, List<String>> values = new HashMap<>();
    private List<String> others = List.of();

    Given(Syntax syntax) {
        this.syntax = syntax;
    }

    void add(String name, String value) {
        List<String> all = values.get(name);
        if (all == null) {
            all = new ArrayList<>();
            values.put(name, all);
        }
        all.add(value);
    }

    void pass(List<String> words) {
        others = List.copyOf(words);
    }

    /** The words to pass on to another program, in their order; see {@link Syntax#passesOn()}. */
    public List<String> others() {
        return others;
    }

    public boolean has(String name) {
        known(name);
        return values.containsKey(name);
    }

    /** The value of an option or argument. If none was given, the option's default, or null. */
    public String text(String name) {
        String otherwise = known(name);
        List<String> all = values.get(name);
        return all == null ? otherwise : all.get(all.size() - 1);
    }

    public String text(String name, String otherwise) {
        String value = text(name);
        return value == null ? otherwise : value;
    }

    public List<String> texts(String name) {
        known(name);
        List<String> all = values.get(name);
        return all == null ? List.of() : List.copyOf(all);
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

    /**
     * Returns the default of an option, or null. Throws if the syntax does not declare the name, which is a bug in the
     * command.
     */
    private String known(String name) {
        Syntax.Option option = syntax.find(name);
        if (option != null) {
            return option.otherwise();
        }
        for (Syntax.Argument argument : syntax.arguments()) {
            if (argument.label().equals(name)) {
                return null;
            }
        }
        throw new IllegalArgumentException(syntax.name() + " declares no " + name);
    }
}
