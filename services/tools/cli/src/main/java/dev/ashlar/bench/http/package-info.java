/**
 * The load generator's HTTP/1.1 client, with one request in flight per connection. It benchmarks Ashlar's HTTP API and
 * etcd's JSON gateway.
 *
 * <p>The response parser handles partial reads, chunked bodies, responses without a length and closed connections, and
 * never copies a body. Redirects, compression and TLS are not supported.
 */
package dev.ashlar.bench.http;
