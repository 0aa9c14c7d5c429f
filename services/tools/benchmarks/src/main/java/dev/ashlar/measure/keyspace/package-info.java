/**
 * Figures of etcd's API beside etcd: {@link dev.ashlar.measure.keyspace.GoClient} has its speed, and {@link
 * dev.ashlar.measure.keyspace.ManyKeyspaces} what it costs to give each team an etcd.
 */
package dev.ashlar.measure.keyspace;
