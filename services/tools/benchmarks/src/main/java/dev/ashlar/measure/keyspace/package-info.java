/** What it costs to give each team an etcd of its own, as keyspaces or as processes of etcd. */
package dev.ashlar.measure.keyspace;
