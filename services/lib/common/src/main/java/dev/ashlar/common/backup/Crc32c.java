package dev.ashlar.common.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * CRC-32C arithmetic. A native executable computes CRCs without the processor's instruction, so a second pass over the
 * same bytes would cost as much as copying them. So CRCs are combined as in zlib's {@code crc32_combine}, and a native
 * executable {@linkplain #folded folds} long data, in half the time that the JDK's tables take.
 */
public final class Crc32c {
    /** Castagnoli's polynomial, with the lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private static final int ONE = 1 << 31;
    private static final long INITIAL_VALUE = 0xffffffffL;

    /** Folding allocates 8 KiB, which shorter data would not repay. */
    static final int FOLDED_BYTES_MIN = 32 << 10;

    private static final int TAIL_WORDS = 209;
    private static final int BLOCK_WORDS = 256;
    private static final int RING_MASK = 2 * BLOCK_WORDS - 1;

    private static final boolean IS_NATIVE = System.getProperty("org.graalvm.nativeimage.imagecode") != null;

    private Crc32c() {}

    public static int of(byte[] bytes, int length) {
        return IS_NATIVE && length >= FOLDED_BYTES_MIN ? folded(bytes, length) : ofJdk(bytes, length);
    }

    /**
     * Shortens the data to {@value #TAIL_WORDS} words with the same CRC, by five XORs for each word of 8 bytes (the Chorba
     * method). Castagnoli's polynomial divides x^209 + x^144 + x^54 + x^39 + x^14 + 1, and so also its 64th power. A word
     * may therefore be replaced by adding it to five later words, whose distances are 209 minus the other exponents.
     */
    static int folded(byte[] bytes, int length) {
        int head = length / Long.BYTES - TAIL_WORDS;
        LongBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer();
        long[] ring = new long[RING_MASK + 1];
        for (int from = 0; from < head; from += BLOCK_WORDS) {
            int to = Math.min(head, from + BLOCK_WORDS);
            words.get(ring, from & RING_MASK, to - from);
            ring[0] ^= from == 0 ? INITIAL_VALUE : 0;
            // Without a call, which a native build might not inline.
            for (int i = from; i < to; i++) {
                ring[i & RING_MASK] ^= ring[(i - 65) & RING_MASK]
                        ^ ring[(i - 155) & RING_MASK]
                        ^ ring[(i - 170) & RING_MASK]
                        ^ ring[(i - 195) & RING_MASK]
                        ^ ring[(i - 209) & RING_MASK];
            }
        }
        long[] tail = new long[TAIL_WORDS];
        words.get(tail);
        for (int distance : new int[] {65, 155, 170, 195, 209}) {
            for (int i = 0; i < distance; i++) {
                tail[i] ^= ring[(head + i - distance) & RING_MASK];
            }
        }
        tail[0] ^= INITIAL_VALUE; // cancels the one that the JDK adds
        byte[] rest = Arrays.copyOfRange(bytes, head * Long.BYTES, length);
        ByteBuffer.wrap(rest).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().put(tail);
        return ofJdk(rest, rest.length);
    }

    private static int ofJdk(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** The CRC of two concatenated blocks, from the CRC of each. */
    public static int concatenated(int first, int second, int secondLength) {
        int shifted = first;
        int factor = ONE >>> Byte.SIZE;
        for (int rest = secondLength; rest != 0; rest >>>= 1) {
            shifted = (rest & 1) == 0 ? shifted : multiply(shifted, factor);
            factor = multiply(factor, factor);
        }
        return shifted ^ second;
    }

    private static int multiply(int a, int b) {
        int product = 0;
        for (int bit = ONE, term = b; bit != 0; bit >>>= 1) {
            product ^= (a & bit) == 0 ? 0 : term;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return product;
    }
}
