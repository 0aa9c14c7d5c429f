package dev.ashlar.bench.grpc;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * HPACK encoder for the request headers of one connection. The first call of each method adds its headers to the
 * server's dynamic table, and later calls send six bytes of indexes. Common gRPC clients do the same, so the server's
 * work is realistic.
 */
final class RequestHeaders {
    /** Maximum size of an encoded header block. */
    static final int BYTES_MAX = 256;

    private static final int METHOD_POST = 3;
    private static final int SCHEME_HTTP = 6;
    private static final int PATH = 4;
    private static final int AUTHORITY = 1;
    private static final int CONTENT_TYPE = 31;
    private static final int STATIC_ENTRIES = 61;

    private final String authority;
    private int inserted;
    private int commonOrder = -1;
    private final Map<String, Integer> pathOrder = new HashMap<>();

    RequestHeaders(String authority) {
        this.authority = authority;
    }

    /** Writes the HPACK header block of a gRPC call. */
    void encode(String path, ByteBuffer out) {
        out.put((byte) (0x80 | METHOD_POST)).put((byte) (0x80 | SCHEME_HTTP));
        if (!pathOrder.containsKey(path)) {
            pathOrder.put(path, insert(PATH, path, out));
        } else {
            reference(pathOrder.get(path), out);
        }
        if (commonOrder < 0) {
            commonOrder = insert(AUTHORITY, authority, out);
            insert(CONTENT_TYPE, "application/grpc", out);
            insertNamed("te", "trailers", out);
        } else {
            for (int i = 0; i < 3; i++) {
                reference(commonOrder + i, out);
            }
        }
    }

    private void reference(int order, ByteBuffer out) {
        out.put((byte) (0x80 | STATIC_ENTRIES + inserted - order));
    }

    private int insert(int name, String value, ByteBuffer out) {
        out.put((byte) (0x40 | name));
        text(value, out);
        return inserted++;
    }

    private void insertNamed(String name, String value, ByteBuffer out) {
        out.put((byte) 0x40);
        text(name, out);
        text(value, out);
        inserted++;
    }

    private static void text(String text, ByteBuffer out) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        if (bytes.length > 126) {
            throw new IllegalArgumentException("a header longer than 126 bytes: " + text);
        }
        out.put((byte) bytes.length).put(bytes);
    }
}
