package dev.ashlar.common.backup;

import java.util.zip.CRC32C;

/**
 * CRC-32C arithmetic. A native executable computes CRCs without the processor's instruction, so a second pass over the
 * same bytes would cost as much as copying them. The method is that of zlib's {@code crc32_combine}.
 */
public final class Crc32c {
    /** Castagnoli's polynomial, with the lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private static final int ONE = 1 << 31;

    private Crc32c() {}

    public static int of(byte[] bytes, int length) {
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
