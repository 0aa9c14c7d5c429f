/**
 * etcd's API of this store ({@link dev.ashlar.etcd.server}), connected to the keyspaces: the store that leads them answers,
 * and every other one asks it. Watches read the local replica. What the HTTP API needs too is in
 * {@link dev.ashlar.store.api}.
 */
package dev.ashlar.store.etcd;
