/**
 * The adaptive limits on requests in flight, one for each keyspace. Both ports of a store admit requests for keys here. This
 * package only counts, and knows no protocol.
 */
package dev.ashlar.common.admission;
