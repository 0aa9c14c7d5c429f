/**
 * The verdict on one step of a rollout, as a function of samples of the pods. It does no I/O and reads no clock.
 * {@code bin/canary.awk} has the same rules, apart from those for probes and healthy voters;
 * {@code services/tests/canary-verdicts.txt} tests both.
 */
package dev.ashlar.coordinator.rollout.verdict;
