/**
 * The closed-loop load generator: clients that each wait for a response before they send the next request, one or two
 * threads with a selector each, no allocation per operation.
 *
 * <p>It shares the machine with the servers it measures, so it must use little CPU: protocols are hand-written state
 * machines over {@code java.nio}, requests are copied from bytes prepared before the run, and the client's own CPU,
 * some 7 µs per operation, is part of every result. A {@link dev.ashlar.bench.load.Target} says where operations go;
 * this package knows no protocol and no server, and never starts or stops a process.
 */
package dev.ashlar.bench.load;
