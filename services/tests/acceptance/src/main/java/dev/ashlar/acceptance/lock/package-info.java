/**
 * Processes that count under a lock and are suspended while they hold it:
 * {@link dev.ashlar.acceptance.lock.CounterWorker}.
 */
package dev.ashlar.acceptance.lock;
