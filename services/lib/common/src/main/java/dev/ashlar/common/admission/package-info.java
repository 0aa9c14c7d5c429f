/**
 * Admission control for the HTTP port and etcd's port of a store, so that the clients of one keyspace cannot starve the
 * other keyspaces. {@link dev.ashlar.common.admission.Load} has the limits of one keyspace: its rate, its adaptive
 * limit on requests in flight, and its share of the memory. This package only counts, and knows no protocol.
 */
package dev.ashlar.common.admission;
