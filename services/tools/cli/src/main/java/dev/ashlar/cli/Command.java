package dev.ashlar.cli;

import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** One word of the command line. An object runs once. */
public interface Command {
    /** What it takes. */
    Syntax syntax();

    /** What its help says besides: options of another program, say. */
    default String moreHelp() {
        return "";
    }

    /** Whether it takes {@code --keyspace} and {@code ASHLAR_KEYSPACE}. Other commands refuse the first and ignore the second. */
    default boolean usesKeyspace() {
        return false;
    }

    /** Does it, and gives the exit code. It ends with a {@link CliException} for what a user can cause. */
    int run(Session session, Given given) throws InterruptedException;
}
