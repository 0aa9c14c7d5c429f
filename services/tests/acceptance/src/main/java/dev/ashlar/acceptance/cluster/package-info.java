/**
 * A complete cluster as processes on this machine, for tests that break it: the built jars or native executables, on
 * free ports of 127.0.0.1, with data in a temporary directory.
 *
 * <p>{@link dev.ashlar.acceptance.cluster.LocalCluster} starts and stops the cluster and waits for the conditions that
 * tests need. {@link dev.ashlar.acceptance.cluster.ServerProcess} is one process that can be killed, frozen and
 * restarted. This package observes a cluster only from outside, through {@code GET /v1/cluster}, and never reads a data
 * directory. When a cluster is closed, {@link dev.ashlar.acceptance.cluster.LogCheck} checks its logs.
 */
package dev.ashlar.acceptance.cluster;
