package dev.ashlar.store.forward;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;

/** Result of a request that was sent to another store. */
public sealed interface Forwarded {
    /** The store itself responded, and not a proxy in its place. */
    record Answered(int status, MultiMap headers, Buffer body) implements Forwarded {}

    /** The store has received nothing: there was no connection, or another cluster has its address. */
    record NotSent(String reason) implements Forwarded {}

    /** The request was sent, or may have been, and no response of the store came. */
    record Lost(String reason) implements Forwarded {}
}
