package dev.ashlar.bench.grpc;

import dev.ashlar.common.protobuf.ProtoWriter;

/** The few protobuf messages that a benchmark of etcd sends, encoded by hand. Names are those of etcd's rpc.proto. */
final class Protobuf {
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private Protobuf() {}

    /**
     * Encodes etcd's {@code RangeRequest} for one key. The read is linearizable, since {@code serializable} is left
     * false.
     */
    static byte[] range(byte[] key) {
        return ProtoWriter.field(KEY, key);
    }

    /** Encodes the key field of a {@code PutRequest}. The caller appends a {@link #value}. */
    static byte[] putKey(byte[] key) {
        return ProtoWriter.field(KEY, key);
    }

    /** Encodes the value field of a {@code PutRequest}. */
    static byte[] value(byte[] value) {
        return ProtoWriter.field(VALUE, value);
    }

    /**
     * Whether the protobuf message {@code bytes[from..to)} has a non-zero varint in {@code field}. False if the message
     * cannot be parsed.
     */
    static boolean isSet(int field, byte[] bytes, int from, int to) {
        int at = from;
        while (at < to) {
            int tag = bytes[at++];
            long value = 0;
            for (int shift = 0; at < to; shift += 7) {
                byte b = bytes[at++];
                value |= (long) (b & 0x7f) << shift;
                if (b >= 0) {
                    break;
                }
            }
            if (tag == (field << 3 | VARINT)) {
                return value != 0;
            }
            if ((tag & 7) == LENGTH_DELIMITED) {
                at += Math.clamp(value, 0, to - at);
            } else if ((tag & 7) != VARINT) {
                return false;
            }
        }
        return false;
    }
}
