/**
 * Metrics of etcd's API and of keyspaces, under Ashlar's names and under etcd's.
 */
package dev.ashlar.store.etcd.metrics;
