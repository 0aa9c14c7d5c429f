package dev.ashlar.common.syntax;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TraceLevel;

/**
 * Parses a command line with picocli. Options may appear anywhere before {@code --}, and an option of the command hides
 * a common one of the same name. Keys and values arrive unchanged: {@code @FILE}, <code>${NAME}</code> and quotes are
 * text. {@link WordCheck} decides which words are mistakes.
 */
public final class Parser {
    /**
     * The result of parsing a command line.
     *
     * @param common options that every command has
     */
    public record Parsed(Given common, Given given) {}

    private Parser() {}

    /** Parses the words of a program without common options. */
    public static Given parse(Syntax syntax, List<String> line) {
        return parse(new Syntax("", ""), syntax, line).given();
    }

    /** Parses the words after the name of a command. */
    public static Parsed parse(Syntax common, Syntax syntax, List<String> line) {
        return parse(common, syntax, List.of(), line);
    }

    /** Parses the words before and after the name of a command. With --help or --version, nothing is required. */
    public static Parsed parse(Syntax common, Syntax syntax, List<String> front, List<String> behind) {
        // JAVA_TOOL_OPTIONS may set these for another program. They would change values, and print passwords.
        System.clearProperty("picocli.trimQuotes");
        CommandLine.tracer().setLevel(TraceLevel.OFF);

        WordCheck check = new WordCheck(syntax, front, behind);
        List<ArgSpec> own = syntax.checkedBy(check);
        List<ArgSpec> shared = common.checkedBy(check);
        ArgSpec surplus = syntax.remaining().preprocessor(check).build();
        CommandSpec spec = model(own, shared);
        if (own.stream().noneMatch(arg -> arg.isPositional() && arg.isMultiValue())) {
            spec.add(surplus);
        }
        try {
            var unused = new CommandLine(spec).parseArgs(check.words());
        } catch (MissingParameterException missing) {
            if (!asksForHelp(spec)) {
                throw new UsageException(
                        syntax, Given.nameOf(missing.getMissing().getFirst()) + " is missing");
            }
        } catch (ParameterException wrong) {
            throw new UsageException(syntax, wrong.getMessage());
        }
        List<String> others = surplus.stringValues();
        if (!others.isEmpty() && !syntax.isPassingOn() && !asksForHelp(spec)) {
            throw new UsageException(syntax, "'" + WordCheck.shown(others.getFirst()) + "' is an unexpected argument");
        }
        return new Parsed(new Given(common, shared, List.of()), new Given(syntax, own, others));
    }

    /**
     * Returns the index of the command's name, or -1. The name follows the common options and their values. It is found
     * before parsing, so that only the model of that command is built.
     */
    public static int command(Syntax common, List<String> line) {
        List<String> withValue = new ArrayList<>();
        for (OptionSpec option : common.options()) {
            if (!option.typeInfo().isBoolean()) {
                withValue.addAll(List.of(option.names()));
            }
        }
        for (int i = 0; i < line.size(); i += withValue.contains(line.get(i)) ? 2 : 1) {
            if (!line.get(i).startsWith("-")) {
                return i;
            }
        }
        return -1;
    }

    private static CommandSpec model(List<ArgSpec> own, List<ArgSpec> shared) {
        CommandSpec spec = CommandSpec.create().interpolateVariables(false);
        spec.parser()
                .expandAtFiles(false)
                .endOfOptionsDelimiter(WordCheck.END)
                // WordCheck refuses the mistakes among these three.
                .unmatchedOptionsArePositionalParams(true)
                .allowOptionsAsOptionParameters(true)
                .overwrittenOptionsAllowed(true);
        own.forEach(spec::add);
        for (ArgSpec arg : shared) {
            if (Arrays.stream(((OptionSpec) arg).names()).noneMatch(spec.optionsMap()::containsKey)) {
                spec.add(arg);
            }
        }
        return spec;
    }

    /** Not picocli's {@code usageHelp}, with which {@code --help=false} would run a command without its arguments. */
    private static boolean asksForHelp(CommandSpec spec) {
        return spec.options().stream()
                .filter(option -> List.of("--help", "--version").contains(option.longestName()))
                .anyMatch(option -> Boolean.TRUE.equals(option.getValue()));
    }
}
