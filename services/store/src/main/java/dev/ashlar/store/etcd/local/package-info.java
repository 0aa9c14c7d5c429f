/**
 * Executes requests of etcd's API on this store's replica, with their permissions and limits. Never forwards a request.
 */
package dev.ashlar.store.etcd.local;
