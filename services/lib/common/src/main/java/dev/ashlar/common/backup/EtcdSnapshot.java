package dev.ashlar.common.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Recognises the file of {@code etcdctl snapshot save}, which is a bbolt database and which Ashlar cannot read. */
public final class EtcdSnapshot {
    /** How many bytes {@link #begins} needs: a page header of 16 bytes, then bbolt's magic number. */
    public static final int START_BYTES = 20;

    /** What to do with such a file, as a message to the user. */
    public static final String ADVICE = "this is a snapshot of etcd, which only etcd can read. Unpack it with"
            + " `etcdutl snapshot restore FILE --data-dir DIR`, start an etcd there on free ports, and copy it with"
            + " `ashlar migrate --from URL --cutover` (docs/import.md#from-a-snapshot)";

    private static final int MAGIC = 0xED0CDAED;

    private EtcdSnapshot() {}

    /** Whether a file with these first bytes is a snapshot. bbolt writes in the byte order of its machine. */
    public static boolean begins(byte[] start) {
        if (start.length < START_BYTES) {
            return false;
        }
        int magic = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN).getInt(START_BYTES - Integer.BYTES);
        return magic == MAGIC || Integer.reverseBytes(magic) == MAGIC;
    }
}
