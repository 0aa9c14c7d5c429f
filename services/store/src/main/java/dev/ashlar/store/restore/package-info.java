/**
 * The stores' side of a restore (ADR 011). The command line or the Job decides the steps, and calls these routes:
 *
 * <ul>
 *   <li>{@link dev.ashlar.store.restore.SeedRoute} stages the first state of a cluster that waits for a restore.
 *   <li>{@link dev.ashlar.store.restore.RestoreStepsRoute} raises the revisions, and closes and opens the keys.
 *   <li>{@link dev.ashlar.store.restore.RestoreRoute} writes and counts the rows of a keyspace.
 * </ul>
 *
 * <p>This package keeps no state: the shards record whether a restore is unfinished.
 */
package dev.ashlar.store.restore;
