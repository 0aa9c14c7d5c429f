package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/** A proxy in front of a store that passes one request at a time, and interrupts a restore at a chosen one. */
public final class RestoreProxy implements AutoCloseable {
    /** The kind of the requests that bring keys to a closed keyspace. */
    public static final String KEY_ROWS = "POST rows with keys";

    /** What happens to a request. After a failure all later requests fail too, as if the client had been killed. */
    public enum Fate {
        PASSES,
        FAILS_BEFORE,
        FAILS_AFTER
    }

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer server;
    private final String store;
    private final List<String> kinds = new ArrayList<>();
    private String chosenKind = "";
    private int chosenNumber;
    private Supplier<Fate> action = () -> Fate.PASSES;
    private boolean isBroken;
    private String undercounted = "";

    public RestoreProxy(String store) throws IOException {
        this.store = store;
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Runs an action before a request of a kind. The next such request has the number 1. */
    public synchronized void at(String kind, int number, Supplier<Fate> then) {
        kinds.clear();
        isBroken = false;
        chosenKind = kind;
        chosenNumber = number;
        action = then;
    }

    public void reset() {
        at("", 0, () -> Fate.PASSES);
    }

    /** Lowers each count of a keyspace by one, as if the cluster had lost a key. */
    synchronized void undercount(String keyspace) {
        undercounted = keyspace;
    }

    /** Fails all further requests. */
    synchronized void cut() {
        isBroken = true;
    }

    public synchronized boolean isBroken() {
        return isBroken;
    }

    /** The kinds of the requests since {@link #at} or {@link #reset}. */
    synchronized List<String> kinds() {
        return List.copyOf(kinds);
    }

    private synchronized void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            String kind = exchange.getRequestMethod() + " " + kind(exchange.getRequestURI(), body);
            kinds.add(kind);
            boolean isChosen = kind.equals(chosenKind) && Collections.frequency(kinds, kind) == chosenNumber;
            Fate fate = isBroken ? Fate.FAILS_BEFORE : isChosen ? action.get() : Fate.PASSES;
            isBroken = fate != Fate.PASSES;
            if (fate != Fate.FAILS_BEFORE) {
                HttpResponse<byte[]> response = forward(exchange, body);
                if (!isBroken) {
                    boolean lowers = kind.equals("POST count")
                            && exchange.getRequestURI().getPath().endsWith("/" + undercounted + "/rows");
                    respond(exchange, response, lowers ? lowered(response.body()) : response.body());
                    return;
                }
            }
            exchange.sendResponseHeaders(500, -1);
        }
    }

    private static String kind(URI uri, byte[] body) {
        if (!uri.getPath().endsWith("/rows")) {
            return uri.getPath()
                    .replaceFirst("/keyspaces/[^/]+", "/keyspaces/NAME")
                    .replaceFirst("/kv/.+", "/kv/KEY");
        }
        return Stream.of("check", "count", "missing")
                .filter(flag -> uri.getQuery().contains(flag + "=true"))
                .findFirst()
                .orElseGet(() ->
                        body.length == 0 ? "begin" : body[Integer.BYTES] >> 3 == 1 ? "rows with keys" : "last rows");
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(store + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body));
        for (String name : List.of("Content-Type", "If-None-Match")) {
            exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
        }
        return client.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
    }

    private static byte[] lowered(byte[] count) {
        return Pattern.compile("(?<=\"keys\":)\\d+")
                .matcher(new String(count, StandardCharsets.UTF_8))
                .replaceFirst(keys -> Long.toString(Long.parseLong(keys.group()) - 1))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static void respond(HttpExchange exchange, HttpResponse<byte[]> response, byte[] body) throws IOException {
        for (String name : List.of("Content-Type", "Ashlar-Revision", "Ashlar-Expires-In-Ms")) {
            response.headers().firstValue(name).ifPresent(value -> exchange.getResponseHeaders()
                    .set(name, value));
        }
        exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        client.close();
    }
}
