/**
 * Watches of a cluster under faults: {@link dev.ashlar.acceptance.watch.WatchClient} records the events of one watch
 * over any number of connections, and {@link dev.ashlar.acceptance.watch.WatchCheck} compares them with the writes.
 */
package dev.ashlar.acceptance.watch;
