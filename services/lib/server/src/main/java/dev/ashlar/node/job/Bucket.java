package dev.ashlar.node.job;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The backups in a bucket of S3-compatible storage, below one prefix.
 *
 * <p>Files are sent in parts, each with its SHA-256: an interrupted upload leaves no object, and a damaged part is refused
 * by the server. A request is repeated while the server does not answer or answers 5xx.
 *
 * <p>Settings: {@code ASHLAR_S3_URL}, such as {@code https://s3.example.com/bucket/prefix}; {@code ASHLAR_S3_CA_FILE}, the
 * CA that is trusted for it instead of those of the platform; and those that every S3 client has: {@code AWS_REGION},
 * {@code AWS_ACCESS_KEY_ID}, {@code AWS_SECRET_ACCESS_KEY}, {@code AWS_SESSION_TOKEN}.
 */
final class Bucket implements AutoCloseable {
    /** Every part but the last must have at least 5 MiB, and an object at most 10,000 parts. */
    private static final int PART_BYTES = 8 << 20;

    private static final int PARTS_MAX = 10_000;
    private static final int TRIES = 6;
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern KEY = Pattern.compile("<Key>([^<]*)</Key>");
    private static final Pattern NEXT = Pattern.compile("<NextContinuationToken>([^<]*)</NextContinuationToken>");
    private static final Pattern UPLOAD = Pattern.compile("<UploadId>([^<]*)</UploadId>");
    private static final Pattern MESSAGE = Pattern.compile("<Message>([^<]*)</Message>");

    private final HttpClient http;
    private final S3Signature signature;
    private final URI server;
    private final String bucket;
    private final String prefix;

    private Bucket(HttpClient http, S3Signature signature, URI url) {
        this.http = http;
        this.signature = signature;
        this.server = url.resolve("/");
        String[] path = url.getPath().substring(1).replaceAll("/+$", "").split("/", 2);
        this.bucket = path[0];
        this.prefix = path.length == 1 ? "" : path[1] + "/";
    }

    /** The bucket of the settings; empty without {@code ASHLAR_S3_URL}. */
    static Optional<Bucket> of(Map<String, String> environment) throws ApiFailure {
        String text = environment.getOrDefault("ASHLAR_S3_URL", "").strip();
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!text.matches("https?://[\\w.:\\[\\]-]+/[\\w.-]+(/[\\w./~%=+-]*)?")) {
            throw new ApiFailure("ASHLAR_S3_URL is not https://HOST/BUCKET or https://HOST/BUCKET/PREFIX: " + text);
        }
        S3Signature signature = new S3Signature(
                needed(environment, "AWS_ACCESS_KEY_ID"),
                needed(environment, "AWS_SECRET_ACCESS_KEY"),
                environment.getOrDefault("AWS_SESSION_TOKEN", "").strip(),
                environment.getOrDefault("AWS_REGION", "us-east-1").strip());
        HttpClient http = Clients.of(TIMEOUT, "ASHLAR_S3_CA_FILE", environment);
        return Optional.of(new Bucket(http, signature, URI.create(text)));
    }

    private static String needed(Map<String, String> environment, String name) throws ApiFailure {
        String value = environment.getOrDefault(name, "").strip();
        if (value.isEmpty()) {
            throw new ApiFailure("ASHLAR_S3_URL is set, and " + name + " is not");
        }
        return value;
    }

    /** The names of the backups, newest first: they sort by time. */
    List<String> names() throws IOException, ApiFailure, InterruptedException {
        List<String> names = new ArrayList<>();
        Optional<String> next = Optional.of("");
        while (next.isPresent()) {
            Map<String, String> query =
                    new TreeMap<>(Map.of("list-type", "2", "encoding-type", "url", "prefix", prefix + "ashlar-"));
            next.filter(token -> !token.isEmpty()).ifPresent(token -> query.put("continuation-token", token));
            String page = ask("GET", "", query, new byte[0], OK);
            Matcher key = KEY.matcher(page);
            while (key.find()) {
                String name =
                        URLDecoder.decode(key.group(1), StandardCharsets.UTF_8).substring(prefix.length());
                if (name.endsWith(".backup") && !name.contains("/")) {
                    names.add(name);
                }
            }
            next = first(NEXT, page);
        }
        names.sort(Comparator.reverseOrder());
        return names;
    }

    /** Copies a file into the bucket, under its own name. */
    void put(Path file) throws IOException, ApiFailure, InterruptedException {
        String name = file.getFileName().toString();
        String upload = first(UPLOAD, ask("POST", name, Map.of("uploads", ""), new byte[0], OK))
                .orElseThrow(() -> new ApiFailure(address(name) + " cannot be uploaded in parts"));
        try {
            String parts = send(file, name, upload);
            byte[] list = ("<CompleteMultipartUpload>" + parts + "</CompleteMultipartUpload>")
                    .getBytes(StandardCharsets.UTF_8);
            String answer = ask("POST", name, Map.of("uploadId", upload), list, OK);
            // A server that has begun to answer 200 can only say in the body that it failed.
            if (answer.contains("<Error>")) {
                throw new ApiFailure(
                        address(name) + ": " + first(MESSAGE, answer).orElse(answer));
            }
        } catch (IOException | ApiFailure e) {
            forget(name, upload, e);
            throw e;
        }
    }

    /** Deletes the parts of an upload that failed: storage is paid for, seen or not. */
    private void forget(String name, String upload, Exception failure) throws InterruptedException {
        try {
            ask("DELETE", name, Map.of("uploadId", upload), new byte[0], NO_CONTENT);
        } catch (IOException | ApiFailure also) {
            failure.addSuppressed(also);
        }
    }

    private String send(Path file, String name, String upload) throws IOException, ApiFailure, InterruptedException {
        int partBytes = Math.toIntExact(Math.max(PART_BYTES, Files.size(file) / (PARTS_MAX - 1)));
        StringBuilder parts = new StringBuilder();
        try (InputStream in = Files.newInputStream(file)) {
            byte[] part = in.readNBytes(partBytes);
            for (int number = 1; number == 1 || part.length > 0; number++) {
                Map<String, String> query =
                        new TreeMap<>(Map.of("partNumber", Integer.toString(number), "uploadId", upload));
                String tag = exchange("PUT", name, query, part, OK, BodyHandlers.ofString())
                        .headers()
                        .firstValue("ETag")
                        .orElseThrow(() -> new ApiFailure(address(name) + ": the answer to a part has no ETag"));
                parts.append("<Part><PartNumber>")
                        .append(number)
                        .append("</PartNumber><ETag>")
                        .append(tag)
                        .append("</ETag></Part>");
                part = in.readNBytes(partBytes);
            }
        }
        return parts.toString();
    }

    /** Copies a backup into a directory. It gets its name there when it is whole. */
    void get(String name, Path directory) throws IOException, ApiFailure, InterruptedException {
        Path part = directory.resolve(name + ".part");
        try {
            exchange("GET", name, Map.of(), new byte[0], OK, BodyHandlers.ofFile(part));
            Files.move(part, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    void delete(String name) throws IOException, ApiFailure, InterruptedException {
        ask("DELETE", name, Map.of(), new byte[0], NO_CONTENT);
    }

    /** The address of a backup, for messages. */
    String address(String name) {
        return server + bucket + "/" + prefix + name;
    }

    private String ask(String method, String name, Map<String, String> query, byte[] body, int wanted)
            throws IOException, ApiFailure, InterruptedException {
        return exchange(method, name, query, body, wanted, BodyHandlers.ofString())
                .body();
    }

    /** Sends a request about an object, or with an empty name about the bucket. */
    private <T> HttpResponse<T> exchange(
            String method, String name, Map<String, String> query, byte[] body, int wanted, BodyHandler<T> handler)
            throws IOException, ApiFailure, InterruptedException {
        String parameters = new TreeMap<>(query)
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + Percent.encode(entry.getValue(), ""))
                        .collect(Collectors.joining("&"));
        URI uri = URI.create(server
                + Percent.encode(bucket + (name.isEmpty() ? "" : "/" + prefix + name), "/")
                + (parameters.isEmpty() ? "" : "?" + parameters));
        for (int tries = 1; ; tries++) {
            String trouble;
            try {
                HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                        .timeout(TIMEOUT)
                        .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
                signature.headers(method, uri, body, Instant.now()).forEach(request::header);
                HttpResponse<T> response = http.send(request.build(), handler);
                if (response.statusCode() == wanted) {
                    return response;
                }
                trouble = "status " + response.statusCode()
                        + first(MESSAGE, String.valueOf(response.body()))
                                .map(message -> ", " + message)
                                .orElse("");
                if (response.statusCode() < 500) {
                    throw new ApiFailure(method + " " + address(name) + ": " + trouble);
                }
            } catch (IOException e) {
                trouble = String.valueOf(e.getMessage());
            }
            if (tries == TRIES) {
                throw new IOException(method + " " + address(name) + ": " + trouble);
            }
            TimeUnit.SECONDS.sleep(1L << (tries - 1));
        }
    }

    private static Optional<String> first(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    @Override
    public void close() {
        http.close();
    }
}
