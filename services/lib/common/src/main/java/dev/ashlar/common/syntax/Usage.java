package dev.ashlar.common.syntax;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/** The help of a command as text, in picocli's layout. */
public final class Usage {
    private static final int NAMES_CHARS = 26;
    private static final int WIDTH_CHARS = 120;

    private Usage() {}

    /** Returns the usage line (synopsis) of a command. */
    public static String line(Syntax syntax) {
        return "Usage: " + model(syntax).getHelp().synopsis(0).strip();
    }

    /** Returns the full help of a command. */
    public static String of(Syntax syntax) {
        return model(syntax).getUsageMessage();
    }

    /** Returns a table of the options. */
    public static String options(Syntax syntax) {
        return model(syntax).getHelp().optionList();
    }

    /** Returns a table of the commands' names and headers. */
    public static String commands(List<Syntax> commands) {
        Map<String, String> rows = new LinkedHashMap<>();
        commands.forEach(command -> rows.put(command.name(), command.header()));
        return model(new Syntax("", "")).getHelp().createTextTable(rows).toString();
    }

    private static CommandLine model(Syntax syntax) {
        CommandSpec spec = CommandSpec.create().interpolateVariables(false).name("ashlar " + syntax.name());
        syntax.arguments().forEach(spec::addPositional);
        syntax.options().forEach(spec::addOption);
        spec.usageMessage()
                .width(WIDTH_CHARS)
                .longOptionsMaxWidth(NAMES_CHARS)
                .header(literal(Stream.concat(Stream.of(syntax.header()), syntax.description().stream())))
                .synopsisHeading("%nUsage: ")
                .abbreviateSynopsis(true)
                .parameterListHeading("%nArguments:%n")
                .optionListHeading("%nOptions:%n")
                .sortOptions(false)
                .footer(literal(syntax.footer().stream()));
        if (syntax.isPassingOn()) {
            spec.usageMessage().customSynopsis(spec.name() + " [OPTIONS]");
        }
        return new CommandLine(spec).setSeparator(" ").setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
    }

    /** Escapes lines that picocli reads as format strings. */
    private static String[] literal(Stream<String> lines) {
        return lines.map(line -> line.replace("%", "%%")).toArray(String[]::new);
    }
}
