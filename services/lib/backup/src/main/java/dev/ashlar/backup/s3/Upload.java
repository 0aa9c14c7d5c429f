package dev.ashlar.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A multipart upload as a stream. Closing it before {@link #complete} aborts it, and so do SIGINT and
 * SIGTERM: S3 would store and bill the parts forever. Memory: one part. Only {@link #close} is thread-safe.
 */
public final class Upload extends OutputStream {
    /** The limit of Amazon's S3. */
    static final int PARTS_MAX = 10_000;

    /** Cloudflare R2 requires parts of one size. Scaleway allows 1,000 parts, which hold 15.6 GiB. */
    private static final String PART_MIB = "16";

    /** A stream of unknown length gets larger parts from here on, so that {@link #PARTS_MAX} parts hold 437 GiB. */
    private static final int PARTS_OF_ONE_SIZE = 4_000;

    private static final int LATE_PART_BYTES = 64 << 20;
    private static final String PART_VARIABLE = "ASHLAR_S3_PART_MIB";
    private static final int PART_MIB_MIN = 5;
    private static final int PART_MIB_MAX = 1_024;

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
    private final List<CompletedPart> parts = new ArrayList<>();
    private final Thread atExit = new Thread(this::abortAtExit, "abort-upload");
    private final String marker = UUID.randomUUID().toString();
    private byte[] part;
    private int filled;
    private volatile boolean ended;

    Upload(S3Client s3, String bucket, String key, String address, int partBytes) throws IOException {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
        this.address = address;
        this.part = new byte[partBytes];
        try {
            this.id = s3.createMultipartUpload(request -> request.bucket(bucket)
                            .key(key)
                            .contentType(MEDIA_TYPE)
                            .metadata(Map.of(MARKER, marker)))
                    .uploadId();
        } catch (SdkException failed) {
            throw Bucket.failure(address, failed);
        }
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    static int partBytes(AwsSettings settings) throws IOException {
        String text = settings.variable(PART_VARIABLE).orElse(PART_MIB);
        int mib = text.matches("\\d{1,4}") ? Integer.parseInt(text) : 0;
        if (mib < PART_MIB_MIN || mib > PART_MIB_MAX) {
            throw new IOException(
                    PART_VARIABLE + " must be from " + PART_MIB_MIN + " to " + PART_MIB_MAX + ": " + text);
        }
        return mib << 20;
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

    /** Sends the last part and creates the object. */
    public void complete() throws IOException {
        send();
        try {
            s3.completeMultipartUpload(request ->
                    request.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts)));
        } catch (SdkException failed) {
            if (!isComplete()) {
                throw Bucket.failure(address, failed);
            }
        }
        ended = true;
    }

    /** When the response to the completion is lost, its retry gets NoSuchUpload although the object exists. */
    private boolean isComplete() {
        try {
            return s3.headObject(request -> request.bucket(bucket).key(key))
                    .metadata()
                    .containsValue(marker);
        } catch (SdkException unknown) {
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
                            : address + ", part " + number + " with " + PART_VARIABLE + "=" + (part.length >> 20),
                    failed);
        }
        filled = 0;
        if (number == PARTS_OF_ONE_SIZE && part.length < LATE_PART_BYTES) {
            part = new byte[LATE_PART_BYTES];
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
