package dev.ashlar.cli;

import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

import dev.ashlar.common.error.MessageStream;

/**
 * The standard streams and the environment variables of a command, which tests can replace.
 *
 * @param err standard error; control characters in the printed lines are escaped
 * @param interactive whether input and output are both a TTY. If so, {@code get} prints a newline after the value, and
 *     {@code put} reports a missing value instead of waiting for standard input
 */
public record Terminal(InputStream in, PrintStream out, PrintStream err, Map<String, String> env, boolean interactive) {
    public Terminal {
        err = new MessageStream(err);
    }

    /** Returns the terminal of this process. On JDK 25, {@code System.console()} is null without a TTY. */
    @SuppressWarnings("SystemConsoleNull")
    public static Terminal ofProcess() {
        Console console = System.console();
        return new Terminal(
                System.in,
                StandardStream.out(),
                StandardStream.err(),
                System.getenv(),
                console != null && console.isTerminal());
    }

    /**
     * Makes the process exit as soon as the reader of its standard output closes the pipe. A command that waits for
     * events, such as {@code watch}, would otherwise notice that only at its next write.
     */
    public void endWithReader() {
        if (out == StandardStream.out()) {
            PipeReader.exitWhenClosed();
        }
    }

    /**
     * Ends the command with exit code 0 if its output pipe has been closed, as in {@code ashlar ls | head}. Only for
     * read-only commands, which can safely stop early.
     */
    public void endUnread() {
        if (out.checkError()) {
            throw new CliException(ExitCode.OK, "");
        }
    }

    /** Returns an environment variable, or {@code otherwise} if it is unset or blank. */
    public String variable(String name, String otherwise) {
        String value = env.get(name);
        return value == null || value.isBlank() ? otherwise : value.strip();
    }
}
