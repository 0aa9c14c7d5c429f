package dev.ashlar.mvcc;

import com.google.protobuf.Message;

/**
 * Answer to a request.
 *
 * @param answer without the header, which the caller writes
 * @param revision revision of the keyspace after the request
 */
public record Applied(Message answer, long revision) {}
