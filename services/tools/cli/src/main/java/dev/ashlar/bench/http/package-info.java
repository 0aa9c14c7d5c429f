/**
 * HTTP/1.1 for the load generator, one request in flight per connection, and the two targets that speak it: Ashlar and
 * etcd's JSON gateway.
 *
 * <p>The parser handles what servers may send (partial reads, chunked bodies, responses without a length, connections
 * that close) and copies no body. It is no general client: no redirects, no compression, no TLS.
 */
package dev.ashlar.bench.http;
