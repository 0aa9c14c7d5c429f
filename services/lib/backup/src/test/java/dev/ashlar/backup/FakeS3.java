package dev.ashlar.backup;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A bucket in memory that can fail as Amazon's S3 does. Like a bucket with Object Lock, it refuses a part without a
 * checksum. It lists two objects a page. S3Test of the acceptance tests uses a real server.
 */
public final class FakeS3 implements AutoCloseable {
    private static final String KEYS = "x-amz-meta-ashlar-keys";
    private static final String MARKER = "x-amz-meta-ashlar-upload";

    /** A response in place of the right one. */
    @FunctionalInterface
    public interface Fault {
        void respond(HttpExchange exchange) throws IOException;
    }

    /** The request takes effect, and its connection is closed after this share of the response's body. */
    public record Cut(double share) implements Fault {
        @Override
        public void respond(HttpExchange exchange) {
            exchange.setStreams(null, new FilterOutputStream(exchange.getResponseBody()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    out.write(bytes, offset, (int) (length * share));
                    out.flush();
                    throw new IOException("cut");
                }
            });
        }
    }

    public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    /** The parts of uploads that are neither complete nor aborted. */
    public final Map<String, Map<Integer, byte[]>> uploads = new ConcurrentHashMap<>();
    /** The next fault of an operation: list, put, create, part, complete, header, get or rest. Each happens once. */
    public final Map<String, Fault> faults = new ConcurrentHashMap<>();

    /** The response to every read of an object, by its key. The list still has the object. */
    public final Map<String, Fault> unreadable = new ConcurrentHashMap<>();

    public final List<String> authorizations = new CopyOnWriteArrayList<>();
    /** Chooses a fault for each request that has none in {@link #faults}, by its operation. */
    public volatile Function<String, Optional<Fault>> chaos = _ -> Optional.empty();

    private final Map<String, String> markers = new ConcurrentHashMap<>();
    private final Map<String, String> keyCounts = new ConcurrentHashMap<>();
    private final HttpServer server;

    public FakeS3() {
        System.setProperty("aws.disableEc2Metadata", "true");
        // Tests must not read the profiles of the machine.
        System.setProperty("aws.configFile", "/dev/null");
        System.setProperty("aws.sharedCredentialsFile", "/dev/null");
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** The settings of a Job whose backups are in the folder {@code team a}. */
    public Map<String, String> settings() {
        return new HashMap<>(Map.of(
                "ASHLAR_S3_URL",
                url() + "/bucket/team%20a/",
                "AWS_ACCESS_KEY_ID",
                "tester\n",
                "AWS_SECRET_ACCESS_KEY",
                "secret",
                "AWS_EC2_METADATA_DISABLED",
                "true"));
    }

    public static Fault error(int status, String code) {
        return exchange -> send(exchange, status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
        String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
        Map<String, String> query = query(exchange);
        String range = exchange.getRequestHeaders().getFirst("Range");
        String operation =
                switch (exchange.getRequestMethod()) {
                    case "POST" -> query.containsKey("uploads") ? "create" : "complete";
                    case "PUT" -> query.containsKey("partNumber") ? "part" : "put";
                    case "DELETE" -> query.containsKey("uploadId") ? "abort" : "delete";
                    case "HEAD" -> "head";
                    default -> key.isEmpty() ? "list" : range == null ? "get" : range.endsWith("-") ? "rest" : "header";
                };
        Fault fault = Optional.ofNullable(faults.remove(operation))
                .or(() -> Optional.ofNullable(unreadable.get(key))
                        .filter(_ -> List.of("GET", "HEAD").contains(exchange.getRequestMethod())))
                .or(() -> chaos.apply(operation))
                .orElse(null);
        if (fault != null) {
            fault.respond(exchange);
            if (!(fault instanceof Cut)) {
                return;
            }
        }
        if (query.containsKey("uploadId") && !uploads.containsKey(key)) {
            error(404, "NoSuchUpload").respond(exchange);
            return;
        }
        if (objects.containsKey(key)) {
            exchange.getResponseHeaders().set("ETag", Integer.toString(Arrays.hashCode(objects.get(key))));
        } else if (List.of("get", "rest").contains(operation)) {
            error(404, "NoSuchKey").respond(exchange);
            return;
        }
        switch (operation) {
            case "list" -> list(exchange, query);
            case "create" -> {
                markers.put(
                        "upload " + key,
                        String.valueOf(exchange.getRequestHeaders().getFirst(MARKER)));
                keyCounts.put(key, String.valueOf(exchange.getRequestHeaders().getFirst(KEYS)));
                uploads.put(key, new ConcurrentSkipListMap<>());
                send(
                        exchange,
                        200,
                        "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
            }
            case "part" -> part(exchange, key, Integer.parseInt(query.get("partNumber")), body);
            case "put" -> {
                objects.put(key, body);
                send(exchange, 200, "");
            }
            case "complete" -> {
                ByteArrayOutputStream whole = new ByteArrayOutputStream();
                uploads.remove(key).values().forEach(whole::writeBytes);
                objects.put(key, whole.toByteArray());
                markers.put(key, markers.get("upload " + key));
                send(exchange, 200, "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>");
            }
            case "abort", "delete" -> {
                (operation.equals("abort") ? uploads : objects).remove(key);
                send(exchange, 204, "");
            }
            case "head" -> {
                exchange.getResponseHeaders().set("Content-Length", "" + objects.getOrDefault(key, new byte[0]).length);
                exchange.getResponseHeaders().set(MARKER, markers.getOrDefault(key, "none"));
                exchange.getResponseHeaders().set(KEYS, keyCounts.getOrDefault(key, "none"));
                send(exchange, objects.containsKey(key) ? 200 : 404, "");
            }
            case "rest" -> {
                byte[] object = objects.get(key);
                int from = Integer.parseInt(range.replaceAll("\\D", ""));
                exchange.getResponseHeaders()
                        .set("Content-Range", "bytes " + from + "-" + (object.length - 1) + "/" + object.length);
                send(exchange, 206, Arrays.copyOfRange(object, from, object.length));
            }
            case "header" ->
                send(exchange, 206, Arrays.copyOf(objects.get(key), Math.min(1024, objects.get(key).length)));
            default -> send(exchange, 200, objects.get(key));
        }
    }

    private void part(HttpExchange exchange, String key, int number, byte[] body) throws IOException {
        if (!Md5Utils.md5AsBase64(body).equals(exchange.getRequestHeaders().getFirst("Content-MD5"))) {
            error(400, "InvalidRequest").respond(exchange);
            return;
        }
        uploads.get(key).put(number, body);
        exchange.getResponseHeaders().set("ETag", "\"" + number + "\"");
        send(exchange, 200, "");
    }

    private void list(HttpExchange exchange, Map<String, String> query) throws IOException {
        String prefix = query.get("prefix");
        List<String> page = objects
                .tailMap(query.getOrDefault("continuation-token", query.getOrDefault("start-after", "")), false)
                .keySet()
                .stream()
                .filter(key -> key.startsWith(prefix)
                        && (!query.containsKey("delimiter") || key.indexOf('/', prefix.length()) < 0))
                .limit(2)
                .toList();
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        for (String key : page) {
            xml.append("<Contents><Key>%s</Key><Size>%d</Size>".formatted(key, objects.get(key).length))
                    .append("<LastModified>1970-01-01T00:00:00.015Z</LastModified></Contents>");
        }
        if (page.size() == 2) {
            xml.append("<IsTruncated>true</IsTruncated><NextContinuationToken>" + page.getLast()
                    + "</NextContinuationToken>");
        }
        send(exchange, 200, xml + "</ListBucketResult>");
    }

    private static Map<String, String> query(HttpExchange exchange) {
        Map<String, String> query = new HashMap<>();
        for (String pair :
                String.valueOf(exchange.getRequestURI().getRawQuery()).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return query;
    }

    public static void send(HttpExchange exchange, int status, String body) throws IOException {
        send(exchange, status, body.getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
        exchange.close();
    }
}
