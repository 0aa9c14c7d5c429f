/**
 * The load generator's client for etcd's gRPC API: unary calls over HTTP/2, many in flight on one connection. It uses
 * the same event loop as the HTTP/1.1 client, so that client overhead does not skew a comparison of etcd and Ashlar. On
 * two cores it reaches 2.2 to 3.2 times the throughput of grpc-java 1.75 against the same etcd. OkHttp, which
 * {@code ashlar migrate} uses, doubles the CPU time of the command's start, and reaches a third of the reads.
 *
 * <p>The client supports only what a grpc-go server sends: no TLS, no compression, no streaming. HPACK's dynamic table
 * is disabled for responses (SETTINGS_HEADER_TABLE_SIZE 0), so that their header blocks can be read without state.
 */
package dev.ashlar.bench.grpc;
