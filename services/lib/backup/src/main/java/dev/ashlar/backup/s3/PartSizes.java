package dev.ashlar.backup.s3;

import java.io.IOException;

/**
 * Sizes of the parts of an upload. Cloudflare R2 requires parts of one size, Scaleway allows 1,000 parts, and Amazon
 * {@value #PARTS_MAX}. All parts have one size when the length is known, or when {@value #VARIABLE} is set. Otherwise
 * they grow after 31 GiB, since equal parts for the largest stream would not fit into the memory of the pods.
 *
 * @param stepBytes the n-th thousand of parts has at least n times this size; 0 for parts of one size
 */
record PartSizes(int firstBytes, int stepBytes) {
    static final String VARIABLE = "ASHLAR_S3_PART_MIB";
    static final int PARTS_MAX = 10_000;

    /** 1,000 parts hold 15.6 GiB, and {@value #PARTS_MAX} parts 437 GiB. */
    static final PartSizes DEFAULT = new PartSizes(16 << 20, 8 << 20);

    private static final int PARTS_PER_STEP = 1_000;
    private static final int MIB_MIN = 5;
    private static final int MIB_MAX = 1_024;

    /** The sizes for a value of {@value #VARIABLE}. */
    static PartSizes parse(String text) throws IOException {
        int mib = text.matches("\\d{1,4}") ? Integer.parseInt(text) : 0;
        if (mib < MIB_MIN || mib > MIB_MAX) {
            throw new IOException(VARIABLE + " must be from " + MIB_MIN + " to " + MIB_MAX + ": " + text);
        }
        return new PartSizes(mib << 20, 0);
    }

    PartSizes forLength(long bytes) {
        return new PartSizes(Math.max(firstBytes, Math.toIntExact(Math.ceilDiv(bytes, PARTS_MAX))), 0);
    }

    /** The size of a part. The first has the number 1. */
    int bytesOf(int number) {
        return Math.max(firstBytes, Math.ceilDiv(Math.min(number, PARTS_MAX), PARTS_PER_STEP) * stepBytes);
    }
}
