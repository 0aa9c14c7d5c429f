package dev.ashlar.etcd.server;

import com.google.protobuf.ByteString;

/**
 * Some whole fields of a response that is never in memory as a whole.
 *
 * @param offset size of the fields before them
 * @param totalBytes size of the response
 */
record MessagePart(ByteString fields, long offset, long totalBytes) {
    boolean isFirst() {
        return offset == 0;
    }

    boolean isLast() {
        return offset + fields.size() == totalBytes;
    }
}
