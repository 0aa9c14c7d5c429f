/**
 * Recorded histories of clients, and the check whether a correct store could have answered like that.
 *
 * <p>{@link dev.ashlar.acceptance.history.History} collects operations while they run.
 * {@link dev.ashlar.acceptance.history.KeyChecker} decides per key whether they are linearizable,
 * {@link dev.ashlar.acceptance.history.ShardOrder} checks that the revisions of a shard agree with real time, and
 * {@link dev.ashlar.acceptance.history.HistoryCheck} runs both. Everything except the collecting is pure: no clock, no
 * network, no randomness. This package does not know how the operations were sent.
 */
package dev.ashlar.acceptance.history;
