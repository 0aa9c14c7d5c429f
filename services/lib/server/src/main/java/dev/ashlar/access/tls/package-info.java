/**
 * The TLS certificates of a process, loaded from a mounted directory and reloaded when they change. They secure the
 * connections of clients and peers; {@link dev.ashlar.access.tls.ApiProperties} enables TLS for the API.
 */
package dev.ashlar.access.tls;
