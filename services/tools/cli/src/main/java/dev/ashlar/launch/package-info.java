/**
 * Runs stores and coordinators as local processes. {@link dev.ashlar.launch.Programs} locates the executables,
 * {@link dev.ashlar.launch.ClusterPlan} provides their settings, and {@link dev.ashlar.launch.LocalProcess} runs one of
 * them.
 *
 * <p>Used by {@code ashlar dev} and the acceptance tests, which decide when a process starts, stops or
 * restarts. Everything listens on 127.0.0.1.
 */
package dev.ashlar.launch;
