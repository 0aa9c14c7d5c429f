/**
 * {@code ashlar migrate}: copies a running etcd into a keyspace. {@link dev.ashlar.cli.migrate.Migration} runs the
 * steps, {@code Copier} copies and compares the keys, and {@code mvcc/EtcdCopy} is the server-side counterpart. Nothing
 * here writes to the source etcd.
 *
 * <p>The source is read through gRPC, which every etcd serves. etcd's JSON gateway is often unusable: it can be
 * switched off, it needs a server certificate that is also valid as a client certificate, and with authentication it
 * refuses every client certificate that has a common name. The JDK's HTTP client can neither read trailers nor start a
 * plaintext connection with HTTP/2, and grpc-java would bring Netty or Guava into the native executable. So the calls
 * use OkHttp.
 */
package dev.ashlar.cli.migrate;
