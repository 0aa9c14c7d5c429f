/**
 * The {@code ashlar} command. {@link dev.ashlar.cli.Main} parses the arguments and reports errors, {@code command} has
 * one class per subcommand, {@code output} formats responses, and {@code dev} runs a whole cluster as local processes.
 *
 * <p>The command uses only the documented HTTP API and the Java record classes of {@code dev.ashlar.common}. It never
 * touches a data directory except that of {@code ashlar dev}.
 */
package dev.ashlar.cli;
