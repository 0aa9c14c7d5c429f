/**
 * Stores and coordinators as processes of one machine: {@link dev.ashlar.launch.Programs} says what to start,
 * {@link dev.ashlar.launch.ClusterPlan} with which settings, and {@link dev.ashlar.launch.LocalProcess} is one of them
 * over all its starts.
 *
 * <p>Used by {@code ashlar dev}, the acceptance tests and the figures. When a process starts, ends or starts again is
 * for them to decide. Everything listens on 127.0.0.1.
 */
package dev.ashlar.launch;
