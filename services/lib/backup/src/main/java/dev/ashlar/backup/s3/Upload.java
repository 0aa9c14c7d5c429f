package dev.ashlar.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A multipart upload as a stream. Closing it before {@link #complete} aborts it, and so do SIGINT and
 * SIGTERM: S3 would store and bill the parts forever. Memory: one part. Only {@link #close} is thread-safe.
 */
public final class Upload extends OutputStream {
    private static final int PART_BYTES = 8 << 20;
    /** S3 allows 10,000 parts. They grow by {@link #PART_BYTES} after every so many, which makes room for 429 GiB. */
    private static final int PARTS_OF_ONE_SIZE = 1_000;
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
    private final List<CompletedPart> parts = new ArrayList<>();
    private final Thread atExit = new Thread(this::abortAtExit, "abort-upload");
    private byte[] part = new byte[PART_BYTES];
    private int filled;
    private volatile boolean ended;

    Upload(S3Client s3, String bucket, String key, String address) throws IOException {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
        this.address = address;
        try {
            this.id = s3.createMultipartUpload(
                            request -> request.bucket(bucket).key(key).contentType(MEDIA_TYPE))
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
                send(part);
            }
            int count = Math.min(length - done, part.length - filled);
            System.arraycopy(bytes, offset + done, part, filled, count);
            filled += count;
            done += count;
        }
    }

    /** Sends the last part and creates the object. */
    public void complete() throws IOException {
        send(Arrays.copyOf(part, filled));
        try {
            s3.completeMultipartUpload(request ->
                    request.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts)));
            ended = true;
        } catch (SdkException failed) {
            throw Bucket.failure(address, failed);
        }
    }

    private void send(byte[] bytes) throws IOException {
        int number = parts.size() + 1;
        try {
            String tag = s3.uploadPart(
                            request -> request.bucket(bucket)
                                    .key(key)
                                    .uploadId(id)
                                    .partNumber(number)
                                    .contentMD5(Md5Utils.md5AsBase64(bytes))
                                    .overrideConfiguration(limits -> limits.apiCallAttemptTimeout(PART_TIMEOUT)),
                            RequestBody.fromContentProvider(
                                    () -> new ByteArrayInputStream(bytes), bytes.length, MEDIA_TYPE))
                    .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        } catch (SdkException failed) {
            throw Bucket.failure(address, failed);
        }
        filled = 0;
        if (number % PARTS_OF_ONE_SIZE == 0) {
            part = new byte[part.length + PART_BYTES];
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
            } catch (SdkException failed) {
                throw Bucket.failure(address, failed);
            }
        }
    }
}
