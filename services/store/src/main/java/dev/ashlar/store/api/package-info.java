/**
 * Code that the protocol adapters {@code store.http} and {@code store.etcd} share: the routes that precede all others
 * ({@link dev.ashlar.store.api.AccessRoute}), admission control ({@link dev.ashlar.store.api.StoreAdmission}), request
 * metrics, JSON output, and the reading of bodies and headers. This package depends on neither adapter.
 */
package dev.ashlar.store.api;
