/**
 * The load generator of {@code ashlar bench}. {@link dev.ashlar.cli.bench.LoadRun} has the options, {@link
 * dev.ashlar.cli.bench.LoadGenerator} runs the clients, and a {@link dev.ashlar.cli.bench.Target} sends their
 * operations through a client that other commands use too. This package never starts or stops a process.
 */
package dev.ashlar.cli.bench;
