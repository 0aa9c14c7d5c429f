package dev.ashlar.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.xml.stream.XMLStreamException;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A multipart upload as a stream. Closing it before {@link #complete} aborts it, and so do SIGINT and
 * SIGTERM: S3 would store and bill the parts forever. Memory: one part. Only {@link #close} is thread-safe.
 */
public final class Upload extends OutputStream {
    /** Metadata that tells the object of this upload from an earlier one with the same key. */
    private static final String MARKER = "ashlar-upload";

    /** The socket timeout applies to reads alone; this one ends an attempt whose server stopped reading. */
    private static final Duration PART_TIMEOUT = Duration.ofMinutes(5);

    /** Shorter than the grace period of a pod. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(20);

    private static final String MEDIA_TYPE = "application/vnd.ashlar.backup";

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final String address;
    private final String id;
    private final PartSizes sizes;
    private final Retries retries;
    private final List<CompletedPart> parts = new ArrayList<>();
    private final Thread atExit = new Thread(this::abortAtExit, "abort-upload");
    private final String marker = UUID.randomUUID().toString();
    private byte[] part;
    private int filled;
    private long sentBytes;
    private volatile boolean ended;

    Upload(
            S3Client s3,
            String bucket,
            String key,
            String address,
            PartSizes sizes,
            Retries retries,
            Map<String, String> metadata)
            throws IOException {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
        this.address = address;
        this.sizes = sizes;
        this.retries = retries;
        this.part = new byte[sizes.bytesOf(1)];
        Map<String, String> marked = new HashMap<>(metadata);
        marked.put(MARKER, marker);
        try {
            this.id = s3.createMultipartUpload(request -> request.bucket(bucket)
                            .key(key)
                            .contentType(MEDIA_TYPE)
                            .metadata(marked))
                    .uploadId();
        } catch (SdkException failed) {
            throw Bucket.failure(address, failed);
        }
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (filled == part.length) {
                send();
            }
            int count = Math.min(length - done, part.length - filled);
            System.arraycopy(bytes, offset + done, part, filled, count);
            filled += count;
            done += count;
        }
    }

    /** Sends the last part, and returns when the object is known to exist at its full size. */
    public void complete() throws IOException {
        send();
        for (int attempt = 1; !tryToComplete(); attempt++) {
            if (attempt >= retries.attempts()) {
                throw new IOException(address + ": the server has accepted the upload, but shows no object with its "
                        + sentBytes + " bytes");
            }
            retries.pauseBefore(attempt + 1);
        }
        ended = true;
    }

    /** S3 sends the status 200 before it creates the object, and may then end the response without a result. */
    private boolean tryToComplete() throws IOException {
        String tag;
        try {
            tag = s3.completeMultipartUpload(request ->
                            request.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts)))
                    .eTag();
        } catch (SdkException failed) {
            // When the response to the completion is lost, its retry gets NoSuchUpload although the object exists.
            boolean exists = exists(false);
            if (!exists && !(failed.getCause() instanceof XMLStreamException)) {
                throw Bucket.failure(address, failed);
            }
            return exists;
        }
        return exists(tag != null);
    }

    /** @param isConfirmed whether the server has reported the new object. Some servers keep no metadata */
    private boolean exists(boolean isConfirmed) throws IOException {
        try {
            HeadObjectResponse object =
                    s3.headObject(request -> request.bucket(bucket).key(key));
            return Objects.equals(object.contentLength(), sentBytes)
                    && (isConfirmed || object.metadata().containsValue(marker));
        } catch (NoSuchKeyException missing) {
            return false;
        } catch (SdkException unknown) {
            if (isConfirmed) {
                throw Bucket.failure(address + " was uploaded, but its size cannot be checked", unknown);
            }
            return false;
        }
    }

    private void send() throws IOException {
        int number = parts.size() + 1;
        String md5 = Md5Utils.md5AsBase64(new ByteArrayInputStream(part, 0, filled));
        try {
            String tag = s3.uploadPart(
                            request -> request.bucket(bucket)
                                    .key(key)
                                    .uploadId(id)
                                    .partNumber(number)
                                    .contentMD5(md5)
                                    .overrideConfiguration(limits -> limits.apiCallAttemptTimeout(PART_TIMEOUT)),
                            RequestBody.fromContentProvider(
                                    () -> new ByteArrayInputStream(part, 0, filled), filled, MEDIA_TYPE))
                    .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        } catch (SdkException failed) {
            throw Bucket.failure(
                    number == 1
                            ? address
                            : address + ", part " + number + " of " + (part.length >> 20) + " MiB (see "
                                    + PartSizes.VARIABLE + ")",
                    failed);
        }
        sentBytes += filled;
        filled = 0;
        if (sizes.bytesOf(number + 1) != part.length) {
            part = new byte[sizes.bytesOf(number + 1)];
        }
    }

    @Override
    public void close() throws IOException {
        try {
            abort();
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(atExit);
            } catch (IllegalStateException exiting) {
                // The hook has started, and finds the upload ended.
            }
        }
    }

    private void abortAtExit() {
        try {
            abort();
        } catch (IOException failed) {
            System.err.println("the upload was not aborted, so its parts stay in the bucket: " + failed.getMessage());
        }
    }

    private synchronized void abort() throws IOException {
        if (!ended) {
            ended = true;
            try {
                s3.abortMultipartUpload(request -> request.bucket(bucket)
                        .key(key)
                        .uploadId(id)
                        .overrideConfiguration(limits -> limits.apiCallTimeout(ABORT_TIMEOUT)));
            } catch (NoSuchUploadException gone) {
                // An earlier attempt has aborted the upload, and its response was lost.
            } catch (SdkException failed) {
                throw Bucket.failure(address, failed);
            }
        }
    }
}
