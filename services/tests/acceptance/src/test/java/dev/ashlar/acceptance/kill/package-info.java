/**
 * Processes are killed, frozen and restarted under load, and the recorded history must be linearizable (S1, S2).
 *
 * <p>To run it by hand: {@code mvn verify -pl services/tests/acceptance -am -Dtest=KillLoopTest
 * -Dashlar.acceptance.rounds=20 -Dashlar.acceptance.clients=32 -Dashlar.acceptance.seed=7}. The measured times are
 * printed and written to {@code target/acceptance-figures/*.json}. They fail a test only when they exceed its very
 * generous limits.
 */
package dev.ashlar.acceptance.kill;
