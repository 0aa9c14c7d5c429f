package dev.ashlar.cli;

import java.nio.file.InvalidPathException;
import java.util.List;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Parser;
import dev.ashlar.common.syntax.Syntax;
import dev.ashlar.common.syntax.Usage;
import dev.ashlar.common.syntax.UsageException;

/** The {@code ashlar} command. Also callable in-process by {@link #run}, which never ends the JVM. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        Terminal terminal = Terminal.ofProcess();
        int exit;
        try {
            exit = run(terminal, TypedArguments.of(args));
        } catch (CliException notText) {
            exit = report(terminal, notText);
        } catch (RuntimeException | Error fault) {
            // On an uncaught exception the JVM would exit with 1, which scripts would read as "key not found".
            fault.printStackTrace(terminal.err());
            exit = report(terminal, new CliException(ExitCode.REFUSED, "this is a bug in ashlar: " + fault));
        }
        System.exit(exit);
    }

    /** Runs one command line and returns its exit code ({@link ExitCode}). */
    public static int run(Terminal terminal, String... args) {
        int exit;
        try {
            exit = execute(terminal, List.of(args));
            terminal.out().flush();
        } catch (UsageException wrong) {
            terminal.err().println(Usage.line(wrong.syntax()));
            exit = report(
                    terminal,
                    new CliException(
                            ExitCode.USAGE,
                            wrong.getMessage() + (wrong.getMessage().endsWith("?") ? "" : ".") + " `ashlar help "
                                    + wrong.syntax().name() + "` says more."));
        } catch (CliException failure) {
            exit = report(terminal, failure);
        } catch (ApiException invalid) {
            // The parsers that the command line shares with the servers refuse an argument in this way.
            exit = report(terminal, new CliException(ExitCode.USAGE, invalid.getMessage()));
        } catch (InvalidPathException unnameable) {
            exit = report(
                    terminal,
                    new CliException(
                            ExitCode.USAGE,
                            "the file name " + unnameable.getInput()
                                    + " cannot be used in this locale; set LC_ALL=C.UTF-8"));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            exit = ExitCode.UNREACHABLE.number();
        }
        terminal.err().flush();
        return exit;
    }

    private static int execute(Terminal terminal, List<String> line) throws InterruptedException {
        // Checked before parsing, whose messages could quote the token as an unknown command or argument.
        if (line.stream().takeWhile(word -> !word.equals("--")).anyMatch(word -> word.matches("(?s)--token(=.*)?"))) {
            throw new CliException(
                    ExitCode.USAGE,
                    "there is no option --token, since other users see the arguments of a process. Use ASHLAR_TOKEN"
                            + " or --token-file; nothing was sent");
        }
        Syntax common = Session.syntax();
        int at = Parser.command(common, line);
        String word = at < 0 ? "" : line.get(at);
        if (word.equals("help") || word.equals("version")) {
            List<String> rest = line.subList(at + 1, line.size());
            int about = Parser.command(common, rest);
            return about(terminal, word, about < 0 ? "" : rest.get(about));
        }
        Command command = Commands.named(word);
        if (command == null) {
            return noCommand(terminal, common, word, line);
        }
        Parser.Parsed parsed =
                Parser.parse(common, command.syntax(), line.subList(0, at), line.subList(at + 1, line.size()));
        if (parsed.common().has("--help")) {
            return about(terminal, "help", word);
        }
        if (parsed.common().has("--version")) {
            return about(terminal, "version", "");
        }
        Given given = parsed.given();
        Session session = new Session(terminal, parsed.common(), command.usesKeyspace());
        try (session) {
            return command.run(session, given);
        } catch (AshlarException failed) {
            if (failed.status() == 401 && session.withholdsToken()) {
                terminal.err()
                        .println(
                                "ashlar: your token was not sent, since it is set for other addresses. If these belong to"
                                        + " the same cluster, put them into ASHLAR_ENDPOINT and ASHLAR_COORDINATOR, or into the context.");
            }
            throw Advice.of(failed, session.namesCluster());
        }
    }

    private static int noCommand(Terminal terminal, Syntax common, String word, List<String> line) {
        if (!word.isEmpty()) {
            throw new CliException(ExitCode.USAGE, Help.unknown(word));
        }
        Given given = Parser.parse(common, new Syntax("", ""), line).common();
        if (given.has("--help") || given.has("--version")) {
            return about(terminal, given.has("--help") ? "help" : "version", "");
        }
        terminal.err().print(Help.all());
        throw new CliException(ExitCode.USAGE, "the command is missing");
    }

    private static int about(Terminal terminal, String what, String word) {
        if (what.equals("version")) {
            terminal.out().println(Version.text());
            return ExitCode.OK.number();
        }
        Command command = Commands.named(word);
        if (command == null && !word.isEmpty()) {
            throw new CliException(ExitCode.USAGE, Help.unknown(word));
        }
        terminal.out().print(command == null ? Help.all() : Help.of(command));
        return ExitCode.OK.number();
    }

    private static int report(Terminal terminal, CliException failure) {
        if (!failure.getMessage().isEmpty()) {
            terminal.err().println("ashlar: " + failure.getMessage());
        }
        return failure.exit().number();
    }
}
