/**
 * Replicas that move under load: after a lost disk, the permanent loss of a store, a decommission, or the addition of a
 * store. The cluster repairs itself without commands.
 */
package dev.ashlar.acceptance.placement;
