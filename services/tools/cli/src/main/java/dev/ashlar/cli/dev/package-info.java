/**
 * {@code ashlar dev}, which runs a whole cluster as local processes.
 *
 * <p>The decisions are pure functions with table-driven tests: {@link dev.ashlar.cli.dev.PortPlan} assigns ports,
 * {@link dev.ashlar.cli.dev.ProcessPlan} builds commands and environments, {@link dev.ashlar.cli.dev.DevLayout} checks
 * whether existing data can be reused with the requested numbers of processes and shards, and
 * {@link dev.ashlar.cli.dev.RestartPolicy} schedules restarts. {@link dev.ashlar.cli.dev.Supervisor} carries them out.
 *
 * <p>By default everything binds to 127.0.0.1. The cluster is for development only: all replicas are on one disk.
 */
package dev.ashlar.cli.dev;
