/**
 * The closed-loop load generator: each simulated client waits for a response before it sends its next request. The
 * clients run on a few selector threads, without allocation per operation.
 *
 * <p>The generator shares the machine with the servers that it measures, so it must use little CPU: protocols are state
 * machines directly on {@code java.nio}, and requests are copied from bytes prepared before the run. Every result
 * reports the generator's own CPU time, about 7 µs per operation. A {@link dev.ashlar.bench.load.Target} supplies the
 * protocol and the servers; this package never starts or stops a process.
 */
package dev.ashlar.bench.load;
