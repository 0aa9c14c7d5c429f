/**
 * The comparison with etcd under equal conditions: the same client library, the same spread of clients over the
 * servers, and both APIs of the stores switched on.
 */
package dev.ashlar.measure.compare;
