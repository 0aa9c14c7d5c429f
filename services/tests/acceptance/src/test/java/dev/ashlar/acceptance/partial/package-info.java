/** The matrix of partial faults on real processes, which {@code docs/operations/partial-faults.md} describes. */
package dev.ashlar.acceptance.partial;
