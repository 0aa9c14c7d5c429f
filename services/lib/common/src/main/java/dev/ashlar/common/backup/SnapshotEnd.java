package dev.ashlar.common.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Trailer of a backup that is sent to etcd's clients as a snapshot: zeros up to a multiple of {@value #BLOCK_BYTES}
 * bytes, and the SHA-256 of everything before it. {@code etcdctl snapshot save} refuses a file of another length.
 */
final class SnapshotEnd {
    private static final int BLOCK_BYTES = 512;
    private static final int HASH_BYTES = 32;
    static final int BYTES_MAX = BLOCK_BYTES - 1 + HASH_BYTES;

    private SnapshotEnd() {}

    /** @param digest has already been updated with the {@code length} bytes of the backup */
    static void write(OutputStream out, long length, MessageDigest digest) throws IOException {
        byte[] zeros = new byte[Math.floorMod(-length, BLOCK_BYTES)];
        out.write(zeros);
        out.write(digest.digest(zeros));
    }

    /** @param digest has already been updated with the bytes of the backup */
    static boolean matches(byte[] end, MessageDigest digest) {
        int zeros = end.length - HASH_BYTES;
        if (zeros < 0 || end.length > BYTES_MAX) {
            return false;
        }
        digest.update(end, 0, zeros);
        return Arrays.equals(digest.digest(), Arrays.copyOfRange(end, zeros, end.length));
    }
}
