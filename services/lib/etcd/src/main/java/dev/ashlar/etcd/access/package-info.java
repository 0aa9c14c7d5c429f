/** Who may do what in a keyspace: the rights that a request needs, and etcd's users with their passwords and tokens. */
package dev.ashlar.etcd.access;
