/** The matrix of partial faults on real processes, which {@code docs/operations/health.md} describes. */
package dev.ashlar.acceptance.partial;
