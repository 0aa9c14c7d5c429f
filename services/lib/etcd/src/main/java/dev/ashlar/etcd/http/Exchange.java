package dev.ashlar.etcd.http;

import java.util.function.Consumer;

import io.vertx.core.Future;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;

/** One request with its answer. What is sent after the end of the answer, or to a client that has gone, is dropped. */
public interface Exchange {
    String method();

    /** The path without the query. */
    String path();

    /** The query without its {@code ?}; empty when there is none. */
    String query();

    /** The value of a header whose name is given in lower case; empty when there is none. */
    String header(String name);

    Origin origin();

    /** Completes when the client does not wait for the answer any more. */
    Future<Void> gone();

    /**
     * Names the account for the memory of the body and of the unsent response. Until then they count as anonymous.
     *
     * @param noRoom ends the exchange when the body cannot wait for memory any longer
     */
    void charge(Account account, Runnable noRoom);

    /** The account that was charged last. */
    Account account();

    /** Keeps the body until {@link #read} is called, which may then happen in a later task. */
    void hold();

    /** Reads the whole body. Calls one of the two, or neither when the client goes away first. */
    void read(int bytesMax, Consumer<byte[]> whole, Runnable tooLong);

    /** Hands the reservation of the body that was just read to its reader, who has to close it. */
    Reservation takeBodyMemory();

    /** Sends a whole answer. */
    void answer(int status, String contentType, byte[] body);

    /** Begins a successful answer whose length is not known. */
    void begin(String contentType);

    /** Begins a successful response of a known length, which HTTP/1.1 then sends without chunks. */
    default void begin(String contentType, long length) {
        begin(contentType);
    }

    /**
     * Sends a part of the response. The bytes must not be changed afterwards. They count against the budget until the client
     * has received them, so the caller may release its own reservation after this call.
     */
    void write(byte[] part);

    /**
     * Sends a part that goes to many clients, and whose memory the caller keeps reserved.
     *
     * @param done runs once, when the part was sent or dropped
     */
    void writeShared(byte[] part, Runnable done);

    void end();

    /** Breaks off the response to a request that has changed nothing, so that the client takes no part of it for the whole. */
    void abort();

    /** Whether the client has too much to read already. */
    boolean isFull();

    /** Has a task run each time the client has read what it had, in place of the task before. */
    void whenRead(Runnable task);
}
