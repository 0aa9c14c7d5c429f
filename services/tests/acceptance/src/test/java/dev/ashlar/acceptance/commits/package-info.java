/** The rollout commands of {@code bin/rollout} in real git repositories, without a cluster. */
package dev.ashlar.acceptance.commits;
