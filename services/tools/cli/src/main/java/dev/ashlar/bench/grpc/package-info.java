/**
 * etcd's gRPC API for the load generator: unary calls over HTTP/2, many in flight on one connection, in the same loop
 * as the HTTP/1.1 client, so that neither side of a comparison pays for a heavier client. Against the same etcd it
 * reaches 2.2 to 3.2 times the throughput of grpc-java 1.75 on two cores, so that the client does not hold etcd back.
 *
 * <p>The client supports only what a grpc-go server sends: no TLS, no compression, no streaming. HPACK's dynamic table
 * is disabled for responses (SETTINGS_HEADER_TABLE_SIZE 0), so that their header blocks can be read without state.
 */
package dev.ashlar.bench.grpc;
