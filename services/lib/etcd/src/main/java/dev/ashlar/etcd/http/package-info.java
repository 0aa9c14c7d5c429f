/**
 * HTTP/1.1 and HTTP/2 on the port of etcd's API, both as an {@link dev.ashlar.etcd.http.Exchange}. Vert.x accepts the
 * connections, and speaks TLS and HTTP/1.1. HTTP/2 (RFC 9113) is spoken by {@link dev.ashlar.etcd.http.Http2Connection}, since
 * the general implementation costs several times as much as the read that it carries (ADR 016). This package knows nothing of
 * etcd or gRPC. Each object belongs to one event loop.
 */
package dev.ashlar.etcd.http;
