package dev.ashlar.cli;

import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** A subcommand of {@code ashlar}, such as {@code get}. Each instance runs once. */
public interface Command {
    /** The command's arguments, options and help text. */
    Syntax syntax();

    /** Text that is appended to the command's help, such as the load generator's options for {@code bench}. */
    default String moreHelp() {
        return "";
    }

    /**
     * Whether the command supports {@code --keyspace} and {@code ASHLAR_KEYSPACE}. Other commands refuse the option and
     * ignore the variable.
     */
    default boolean usesKeyspace() {
        return false;
    }

    /** Runs the command and returns its exit code. Errors that a user can cause are thrown as {@link CliException}. */
    int run(Session session, Given given) throws InterruptedException;
}
