/** Watches under faults. For a long run: {@code -Dashlar.acceptance.rounds=50 -Dashlar.acceptance.seed=7}. */
package dev.ashlar.acceptance.watch;
