package dev.ashlar.backup.s3;

import java.io.IOException;
import java.io.InputStream;

/**
 * A body with a known length that never ends early in silence, as the JDK's does when the connection is lost. After a
 * failure every read fails, so the end of this stream is always the end of the object.
 */
final class CompleteStream extends InputStream {
    private final InputStream in;
    private long left;
    private boolean failed;

    CompleteStream(InputStream in, long length) {
        this.in = in;
        this.left = length;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (left == 0) {
            return -1;
        }
        boolean failedBefore = failed;
        failed = true;
        int count = failedBefore ? -1 : in.read(into, offset, length);
        if (count < 0) {
            throw new IOException("the download ended " + left + " bytes before the end of the object");
        }
        failed = false;
        left -= count;
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
