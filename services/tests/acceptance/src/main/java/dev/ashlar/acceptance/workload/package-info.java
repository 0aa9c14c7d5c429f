/**
 * Clients that put load on a cluster over HTTP and record the outcomes.
 *
 * <p>{@link dev.ashlar.acceptance.workload.KvClient} turns one call into one request (and at most one retry), and the
 * answer into an outcome. {@link dev.ashlar.acceptance.workload.Workload} runs many clients,
 * {@link dev.ashlar.acceptance.workload.ShardProbes} measures when shards accept writes again, and
 * {@link dev.ashlar.acceptance.workload.Figures} keeps the measured times.
 */
package dev.ashlar.acceptance.workload;
