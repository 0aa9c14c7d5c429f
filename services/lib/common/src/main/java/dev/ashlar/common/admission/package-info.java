/**
 * Admission for both ports of a store, so that the other keyspaces go on whatever the clients of one do.
 * {@link dev.ashlar.common.admission.Load} has the limits of one keyspace: its rate, its adaptive limit on requests in flight,
 * and its share of the memory. This package only counts, and knows no protocol.
 */
package dev.ashlar.common.admission;
