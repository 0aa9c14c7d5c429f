/**
 * One class per subcommand, with its syntax, requests and output. A command ends with an exit code or with a
 * {@link dev.ashlar.cli.CliException}; it never prints a stack trace for something a user can cause.
 */
package dev.ashlar.cli.command;
