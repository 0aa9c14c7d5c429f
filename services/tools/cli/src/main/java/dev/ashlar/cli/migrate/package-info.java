/**
 * {@code ashlar migrate}: copies a running etcd into a keyspace. {@link dev.ashlar.cli.migrate.Migration} is the procedure,
 * {@code Copier} moves and compares the keys, and {@code mvcc/EtcdCopy} is the side of the stores. Nothing here writes to
 * the source.
 *
 * <p>The source is read by gRPC, which every etcd serves. Its JSON gateway would exclude many of them: the gateway can be
 * switched off, it calls etcd with the server's certificate, which must then be valid for clients too, and with authentication
 * it refuses every client certificate that has a common name. The HTTP client of the JDK can neither read trailers nor begin
 * with HTTP/2 without TLS, and grpc-java would bring Netty or Guava and generated classes into the native executable. So OkHttp
 * carries the calls, and the few messages are encoded by their field numbers.
 */
package dev.ashlar.cli.migrate;
