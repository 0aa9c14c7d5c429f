package dev.ashlar.cli;

import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

import dev.ashlar.common.error.MessageStream;

/**
 * Everything a command reads from and writes to besides the network, so that a test can be the terminal.
 *
 * @param err for messages; it escapes the control characters of each line
 * @param interactive whether a person sits at both ends: then a value ends with a line break on the screen, and
 *     standard input is not waited for
 */
public record Terminal(InputStream in, PrintStream out, PrintStream err, Map<String, String> env, boolean interactive) {
    public Terminal {
        err = new MessageStream(err);
    }

    /** The terminal of this process. JDK 25 again answers null where there is none. */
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

    /** For a command that waits for events: ends the process when nobody reads its output any more. */
    public void endWithReader() {
        if (out == StandardStream.out()) {
            PipeReader.endWithIt();
        }
    }

    /** For a command that only shows things: ends it without a word when nobody reads its output any more. */
    public void endUnread() {
        if (out.checkError()) {
            throw new CliException(ExitCode.OK, "");
        }
    }

    /** A variable of the environment; an empty one counts as not set. */
    public String variable(String name, String otherwise) {
        String value = env.get(name);
        return value == null || value.isBlank() ? otherwise : value.strip();
    }
}
