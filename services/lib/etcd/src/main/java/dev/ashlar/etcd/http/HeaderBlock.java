package dev.ashlar.etcd.http;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Headers or trailers of an answer, encoded by HPACK (RFC 7541). They use no dynamic table, so one block serves all
 * connections. Immutable.
 */
public final class HeaderBlock {
    /** The entry {@code :status: 200} of the static table. */
    private static final int OK = 0x88;

    private static final int LITERAL = 0;
    private static final int SHORT_LENGTH_MAX = 127;

    private final byte[] bytes;

    private HeaderBlock(byte[] bytes) {
        this.bytes = bytes;
    }

    /** @param fields names in lower case and their values, in turn; all of them ASCII, and 16 KiB together at most */
    public static HeaderBlock of(String... fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i += 2) {
            if (fields[i].equals(":status") && fields[i + 1].equals("200")) {
                out.write(OK);
            } else {
                out.write(LITERAL);
                write(out, fields[i]);
                write(out, fields[i + 1]);
            }
        }
        return new HeaderBlock(out.toByteArray());
    }

    private static void write(ByteArrayOutputStream out, String text) {
        int rest = text.length();
        if (rest >= SHORT_LENGTH_MAX) {
            out.write(SHORT_LENGTH_MAX);
            for (rest -= SHORT_LENGTH_MAX; rest > SHORT_LENGTH_MAX; rest >>>= 7) {
                out.write(rest | 0x80);
            }
        }
        out.write(rest);
        out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    byte[] bytes() {
        return bytes;
    }
}
