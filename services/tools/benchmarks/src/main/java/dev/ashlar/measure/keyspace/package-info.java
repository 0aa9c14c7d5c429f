/** What it costs to give each team a keyspace, beside an etcd for each. */
package dev.ashlar.measure.keyspace;
