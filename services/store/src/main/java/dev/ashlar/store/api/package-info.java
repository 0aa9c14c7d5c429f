/**
 * What the two protocol adapters, {@code store.http} and {@code store.etcd}, share: the routes in front of all others
 * ({@link dev.ashlar.store.api.AccessRoute}), admission ({@link dev.ashlar.store.api.StoreAdmission}), the metrics of requests,
 * and the reading of bodies and headers. Both adapters use this package, which knows neither of them.
 */
package dev.ashlar.store.api;
