package dev.ashlar.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.common.disk.PrivateFiles;

/** The objects in one folder of a bucket. The SDK retries failed requests; what remains is an {@link IOException}. */
public final class Bucket implements AutoCloseable {
    private static final Duration STALL = Duration.ofSeconds(60);
    /** Covers the header of a backup, which has its cluster and time. */
    private static final int HEADER_BYTES = 4_096;

    private static final int ATTEMPTS = 6;

    /** Six attempts then outlast a fault of 8 to 15 s. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    private static final int NOT_FOUND = 404;

    /** Metadata with a backup's number of keys, which only the end of the file has. */
    private static final String KEYS = "ashlar-keys";

    /** S3 lists objects that it refuses to return: archived ones, and those under a forbidden or disabled KMS key. */
    private static final Set<Integer> REFUSED_STATUSES = Set.of(400, 403);

    private final S3Client s3;
    private final S3Location location;
    private final Retries retries;
    private final PartSizes partSizes;

    private Bucket(S3Client s3, S3Location location, Retries retries, PartSizes partSizes) {
        this.s3 = s3;
        this.location = location;
        this.retries = retries;
        this.partSizes = partSizes;
    }

    /** Opens the folder of a location. Sends no request. */
    public static Bucket open(S3Location location, Map<String, String> environment) throws IOException {
        return open(location, environment, STALL, FIRST_PAUSE);
    }

    static Bucket open(S3Location location, Map<String, String> environment, Duration stall, Duration firstPause)
            throws IOException {
        try {
            AwsSettings settings = new AwsSettings(environment);
            Retries retries = new Retries(settings.attempts().orElse(ATTEMPTS), firstPause);
            Optional<String> partMib = settings.variable(PartSizes.VARIABLE);
            PartSizes partSizes = partMib.isPresent() ? PartSizes.parse(partMib.get()) : PartSizes.DEFAULT;
            return new Bucket(S3Clients.of(location, settings, stall, retries), location, retries, partSizes);
        } catch (SdkException | IllegalArgumentException | IllegalStateException wrong) {
            throw new IOException("the settings of S3 cannot be used: " + wrong.getMessage(), wrong);
        }
    }

    /** The address of a backup, for messages. */
    public String address(String name) {
        return location.address(name);
    }

    /** All objects whose names end in {@code .backup}, newest first. Those that S3 refuses have no header. */
    public List<StoredBackup> list() throws IOException {
        List<S3Object> objects = call("", () -> s3
                .listObjectsV2Paginator(request -> request.bucket(location.bucket())
                        .prefix(location.folder())
                        .delimiter("/"))
                .contents()
                .stream()
                .filter(object -> object.key().endsWith(StoredBackup.SUFFIX))
                .toList());
        List<StoredBackup> backups = new ArrayList<>();
        for (S3Object object : objects) {
            String name = object.key().substring(location.folder().length());
            Optional<InputStream> header = call(name, () -> header(object));
            if (header.isPresent()) {
                backups.add(StoredBackup.of(
                        name, header.get(), object.lastModified().toEpochMilli(), object.size()));
            }
        }
        backups.sort(StoredBackup.NEWEST_FIRST);
        return backups;
    }

    /** The first bytes of an object, as far as they can be read; empty if it was deleted after the listing. */
    private Optional<InputStream> header(S3Object object) {
        if (object.size() == 0) {
            return Optional.of(InputStream.nullInputStream());
        }
        try {
            return Optional.of(s3.getObjectAsBytes(request ->
                            request.bucket(location.bucket()).key(object.key()).range("bytes=0-" + (HEADER_BYTES - 1)))
                    .asInputStream());
        } catch (S3Exception failed) {
            if (failed.statusCode() == NOT_FOUND) {
                return Optional.empty();
            }
            if (isRefusal(failed)) {
                return Optional.of(InputStream.nullInputStream());
            }
            throw failed;
        }
    }

    private static boolean isRefusal(Throwable failure) {
        return failure instanceof S3Exception refused && REFUSED_STATUSES.contains(refused.statusCode());
    }

    public boolean exists(String name) throws IOException {
        try {
            s3.headObject(request -> request.bucket(location.bucket()).key(location.folder() + name));
            return true;
        } catch (SdkException failed) {
            if (failed instanceof S3Exception refused && refused.statusCode() == NOT_FOUND) {
                return false;
            }
            throw failure(address(name), failed);
        }
    }

    /** The number of keys in a backup; empty unless its upload has recorded it, and the object can be read. */
    public OptionalLong keysOf(String name) {
        try {
            // Some servers capitalize the names of metadata.
            return s3
                    .headObject(request -> request.bucket(location.bucket()).key(location.folder() + name))
                    .metadata()
                    .entrySet()
                    .stream()
                    .filter(entry -> entry.getKey().equalsIgnoreCase(KEYS))
                    .mapToLong(entry -> Long.parseLong(entry.getValue()))
                    .findFirst();
        } catch (SdkException | NumberFormatException unknown) {
            return OptionalLong.empty();
        }
    }

    /** Whether a listed object is known to have only the first part of a file, as a faulty upload may leave it. */
    public boolean isCutCopyOf(StoredBackup object, Path file) throws IOException {
        if (object.bytes() >= Files.size(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = read(object.name(), HEADER_BYTES).orElse(new byte[0]);
            return Arrays.equals(start, in.readNBytes(start.length));
        } catch (IOException failed) {
            if (isRefusal(failed.getCause())) {
                return false;
            }
            throw failed;
        }
    }

    /** Begins a new object, which exists only after {@link Upload#complete}. */
    public Upload upload(String name) throws IOException {
        return upload(name, partSizes, Map.of());
    }

    private Upload upload(String name, PartSizes sizes, Map<String, String> metadata) throws IOException {
        return new Upload(s3, location.bucket(), location.folder() + name, address(name), sizes, retries, metadata);
    }

    /** Copies a file into the folder, under its own name. */
    public void put(Path file) throws IOException {
        put(file, file.getFileName().toString(), OptionalLong.empty());
    }

    /** @param keys the number that {@link #keysOf} will return */
    public void put(Path file, String name, OptionalLong keys) throws IOException {
        Map<String, String> metadata = keys.isPresent() ? Map.of(KEYS, Long.toString(keys.getAsLong())) : Map.of();
        PartSizes sizes = partSizes.forLength(Files.size(file));
        try (Upload upload = upload(name, sizes, metadata)) {
            Files.copy(file, upload);
            upload.complete();
        }
    }

    /** Uploads an object in one request. */
    public void put(String name, byte[] bytes) throws IOException {
        call(
                name,
                () -> s3.putObject(
                        request -> request.bucket(location.bucket())
                                .key(location.folder() + name)
                                .contentMD5(Md5Utils.md5AsBase64(bytes))
                                .overrideConfiguration(limits -> limits.apiCallAttemptTimeout(STALL)),
                        RequestBody.fromContentProvider(
                                () -> new ByteArrayInputStream(bytes), bytes.length, "application/octet-stream")));
    }

    /** The first bytes of an object; empty if it does not exist. */
    public Optional<byte[]> read(String name, int bytesMax) throws IOException {
        Optional<InputStream> content = stream(name);
        if (content.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = content.get()) {
            return Optional.of(in.readNBytes(bytesMax));
        }
    }

    /** The content of an object as it arrives; empty if it does not exist. */
    public Optional<InputStream> stream(String name) throws IOException {
        try {
            return Optional.of(download(name));
        } catch (NoSuchKeyException missing) {
            return Optional.empty();
        } catch (SdkException failed) {
            throw failure(address(name), failed);
        }
    }

    private InputStream download(String name) {
        return new ResumingDownload(
                address(name), retries, request(name, 0), offset -> call(name, () -> request(name, offset)));
    }

    private ResponseInputStream<GetObjectResponse> request(String name, long offset) {
        return s3.getObject(request -> request.bucket(location.bucket())
                .key(location.folder() + name)
                .range(offset == 0 ? null : "bytes=" + offset + "-"));
    }

    /** Receives the name and size of an object, and returns whether the listing continues. */
    @FunctionalInterface
    public interface KeyVisitor {
        boolean visit(String name, long bytes) throws IOException;
    }

    /** Visits the objects with a prefix in the order of their names, one page in memory. {@code after} may be empty. */
    public void forEachKey(String prefix, String after, KeyVisitor visitor) throws IOException {
        String folder = location.folder();
        try {
            for (S3Object object : s3.listObjectsV2Paginator(request -> request.bucket(location.bucket())
                            .prefix(folder + prefix)
                            .startAfter(after.isEmpty() ? null : folder + after))
                    .contents()) {
                if (!visitor.visit(object.key().substring(folder.length()), object.size())) {
                    return;
                }
            }
        } catch (SdkException failed) {
            throw failure(address(prefix), failed);
        }
    }

    /** Whether a failure of this class is a refusal of the credentials. */
    public static boolean isDenied(IOException failure) {
        return Retries.isDenied(failure.getCause());
    }

    /** Copies an object into a file. A download that fails leaves no file. */
    public void get(String name, Path file) throws IOException {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try (InputStream in = call(name, () -> download(name))) {
            try (FileChannel channel = PrivateFiles.ofProcess().create(part)) {
                in.transferTo(Channels.newOutputStream(channel));
            }
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    public void delete(String name) throws IOException {
        call(
                name,
                () -> s3.deleteObject(
                        request -> request.bucket(location.bucket()).key(location.folder() + name)));
    }

    @Override
    public void close() {
        s3.close();
    }

    private <T> T call(String name, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (SdkException failed) {
            throw failure(address(name), failed);
        }
    }

    static IOException failure(String address, SdkException failed) {
        if (!(failed instanceof S3Exception refused) || refused.awsErrorDetails() == null) {
            return new IOException(address + ": " + failed.getMessage(), failed);
        }
        var details = refused.awsErrorDetails();
        String region = details.sdkHttpResponse() == null
                ? ""
                : details.sdkHttpResponse()
                        .firstMatchingHeader("x-amz-bucket-region")
                        .map(name -> " (the region of the bucket is " + name + ")")
                        .orElse("");
        return new IOException(
                address + ": status " + refused.statusCode()
                        + (details.errorCode() == null ? "" : ", " + details.errorCode())
                        + (details.errorMessage() == null ? "" : ": " + details.errorMessage()) + region,
                failed);
    }
}
