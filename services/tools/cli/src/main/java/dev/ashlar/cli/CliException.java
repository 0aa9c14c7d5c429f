package dev.ashlar.cli;

import java.util.Objects;

/** Ends a command with a one-line message and an exit code. It has no stack trace, since it does not indicate a bug. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ExitCode exit;

    public CliException(ExitCode exit, String message) {
        super(Objects.requireNonNull(message), null, false, false);
        this.exit = Objects.requireNonNull(exit);
    }

    public ExitCode exit() {
        return exit;
    }
}
