package dev.ashlar.backup.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;

import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The content of an object, which continues with a range request when its connection breaks or stalls. After a failure
 * every read fails, so the end of this stream is always the end of the object. Not thread-safe.
 */
final class ResumingDownload extends InputStream {
    private final String address;
    private final Retries retries;
    private final Rest rest;
    private final GetObjectResponse first;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;
    private Optional<IOException> failure = Optional.empty();

    /** Requests the object from an offset on. */
    @FunctionalInterface
    interface Rest {
        ResponseInputStream<GetObjectResponse> from(long offset) throws IOException;
    }

    ResumingDownload(String address, Retries retries, ResponseInputStream<GetObjectResponse> body, Rest rest) {
        this.address = address;
        this.retries = retries;
        this.body = body;
        this.first = body.response();
        this.rest = rest;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        for (int attempt = 1; failure.isEmpty(); attempt++) {
            try {
                return length == 0 ? 0 : readBody(into, offset, length);
            } catch (IOException | SdkException broken) {
                discardBody();
                failure = attempt < retries.attempts()
                        ? resume(attempt + 1)
                        : Optional.of(new IOException(
                                address + ": the download broke " + attempt + " times at byte " + position + ": "
                                        + broken.getMessage(),
                                broken));
            }
        }
        throw failure.get();
    }

    private void discardBody() {
        body.abort();
        try {
            body.close();
        } catch (IOException | SdkException broken) {
            // The connection has failed already, and the caller handles that failure.
        }
    }

    private int readBody(byte[] into, int offset, int length) throws IOException {
        // A chunked body has no length, and fails by itself when it is cut.
        boolean hasLength = first.contentLength() != null;
        if (hasLength && position == first.contentLength()) {
            return -1;
        }
        int count = body.read(into, offset, length);
        if (count < 0 && hasLength) {
            throw new EOFException("the connection was closed");
        }
        position += Math.max(0, count);
        return count;
    }

    /** Returns the failure that ends the download, if any. The SDK has retried the request by then. */
    private Optional<IOException> resume(int attempt) {
        try {
            retries.pauseBefore(attempt);
            body = rest.from(position);
        } catch (IOException failed) {
            return Optional.of(failed);
        }
        if (!Objects.equals(body.response().eTag(), first.eTag())) {
            return Optional.of(new IOException(address + " was replaced during its download"));
        }
        return position == 0 || String.valueOf(body.response().contentRange()).startsWith("bytes " + position + "-")
                ? Optional.empty()
                : Optional.of(new IOException(address + ": the download broke, and the server ignores range requests"));
    }

    @Override
    public void close() throws IOException {
        body.close();
    }
}
