package dev.ashlar.cli;

import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

import dev.ashlar.common.error.MessageStream;

/**
 * The standard streams and the environment of a command, which tests can replace.
 *
 * @param err for messages; it escapes the control characters of each line
 * @param interactive whether input and output are both a TTY. If so, printed values end with a newline, and commands do
 *     not wait for standard input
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

    /** Makes the process exit as soon as its output pipe is closed. For commands that wait for events. */
    public void endWithReader() {
        if (out == StandardStream.out()) {
            PipeReader.exitWhenClosed();
        }
    }

    /** Ends the command silently if its output pipe has been closed. For commands that only print. */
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
