/**
 * Requests that the automatic rollout sends to single stores: probes with checked results, and scrapes of the metrics.
 * The probes write only to a keyspace of their own. Everything here blocks, so it never runs on an event loop.
 */
package dev.ashlar.coordinator.rollout.probe;
