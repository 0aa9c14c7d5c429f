package dev.ashlar.store.http;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The value of an {@code Authorization} header that the store has accepted before. HTTP/1.1 repeats it in each request,
 * and a JWT has about a thousand characters, so {@link RequestHead} reuses this string instead of scanning and copying
 * them again. This grants nothing: the token is still checked for each request.
 */
final class KnownAuthorization {
    static final KnownAuthorization NONE = new KnownAuthorization("");

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final String value;
    private final byte[] bytes;

    /** The value must come from a {@link RequestHead}, since the parser does not check its characters again. */
    KnownAuthorization(String value) {
        this.value = value;
        this.bytes = value.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Whether the parser has found this value in the request. */
    @SuppressWarnings("ReferenceEquality") // the parser then returns this very string
    boolean wasFoundIn(RequestHead head) {
        return head.authorization().isPresent() && head.authorization().get() == value;
    }

    String value() {
        return value;
    }

    /**
     * Whether the input has this value at the index. A value shorter than eight bytes never matches. The value may be
     * another client's, so the duration does not depend on where the bytes differ. {@code MessageDigest.isEqual} also
     * takes constant time, but is slower, because it compares single bytes.
     */
    boolean isAt(byte[] in, int from) {
        int last = bytes.length - Long.BYTES;
        if (last < 0) {
            return false;
        }
        long difference = (long) LONGS.get(in, from + last) ^ (long) LONGS.get(bytes, last);
        for (int i = 0; i < last; i += Long.BYTES) {
            difference |= (long) LONGS.get(in, from + i) ^ (long) LONGS.get(bytes, i);
        }
        return difference == 0;
    }
}
