/**
 * Planned operations: rolling restarts under load, two processes with one identity, two versions in one cluster. Uses
 * only processes and the API (S5, S6, S7).
 */
package dev.ashlar.acceptance.rollout;
