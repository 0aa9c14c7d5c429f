package dev.ashlar.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/**
 * A store that answers calls as it was told to, the last answer again and again, and remembers them; and the cluster as
 * it was told.
 */
public final class ScriptedStore implements AutoCloseable {
    /** What was asked. */
    record Asked(String method, String uri, Map<String, List<String>> headers, String body, long nanos) {
        String header(String name) {
            return headers.getOrDefault(name, List.of("")).getFirst();
        }
    }

    private record Answer(int status, String body, String... headers) {}

    private static final Answer BROKEN = new Answer(0, "");
    private static final String CUT = "cut";
    private static final String STREAM = "stream";

    final List<Asked> asked = new CopyOnWriteArrayList<>();
    final List<Asked> askedForCluster = new CopyOnWriteArrayList<>();

    /** The requests that arrived outside an {@link #outage}. */
    final List<Asked> served = new CopyOnWriteArrayList<>();

    private final NavigableMap<String, Answer> rules = new ConcurrentSkipListMap<>();
    private volatile boolean outage;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Deque<Answer> answers = new ConcurrentLinkedDeque<>();
    private final HttpServer server;
    private volatile String cluster = "";
    private volatile Duration pause = Duration.ZERO;
    private volatile Runnable beforeResponse = () -> {};

    ScriptedStore() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    ScriptedStore answers(int status, String body, String... headers) {
        answers.add(new Answer(status, body, headers));
        return this;
    }

    /** Sets the response to all requests that begin as in {@code PUT /v1/kv}. The longest match wins, also over the script. */
    ScriptedStore on(String request, int status, String body, String... headers) {
        rules.put(request, new Answer(status, body, headers));
        return this;
    }

    /** During an outage every response is {@code no_leader}. */
    void outage(boolean lasts) {
        outage = lasts;
    }

    ScriptedStore refuses(int status, String code, String... headers) {
        return answers(status, "{\"code\":\"" + code + "\",\"detail\":\"because\"}", headers);
    }

    ScriptedStore written(int revision, String... headers) {
        String[] all = java.util.Arrays.copyOf(headers, headers.length + 2);
        all[headers.length] = "ETag";
        all[headers.length + 1] = "\"" + revision + "\"";
        return answers(201, "{\"key\":\"k\",\"revision\":" + revision + ",\"shard\":0}", all);
    }

    /** Closes the connection instead of an answer. */
    ScriptedStore breaks() {
        answers.add(BROKEN);
        return this;
    }

    /** Begins an answer, says nothing more for a while, and breaks off. */
    ScriptedStore cuts(String begin, Duration silence) {
        return answers(200, begin, CUT, silence.toString());
    }

    /** Sends events, and then a heartbeat each second. */
    ScriptedStore streams(String events) {
        return answers(200, events, STREAM);
    }

    /** How long it takes for every answer from now on. */
    void hesitates(Duration time) {
        pause = time;
    }

    void beforeEachResponse(Runnable action) {
        beforeResponse = action;
    }

    void cluster(String json) {
        cluster = json;
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    String url() {
        return "http://" + address();
    }

    /** An address of this machine on which nobody listens. */
    static String deadAddress() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        Asked request = new Asked(
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                Map.copyOf(exchange.getRequestHeaders()),
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                System.nanoTime());
        if (request.uri().equals("/v1/cluster")) {
            askedForCluster.add(request);
            send(exchange, new Answer(cluster.isEmpty() ? 404 : 200, cluster));
            return;
        }
        asked.add(request);
        sleep(pause);
        beforeResponse.run();
        exchange.getResponseHeaders().set("Ashlar-Revision", "1");
        Answer next = answerTo(request);
        if (next == BROKEN) {
            exchange.close();
        } else if (List.of(next.headers).equals(List.of(STREAM))) {
            exchange.sendResponseHeaders(next.status, 0);
            for (String text = next.body; !Thread.currentThread().isInterrupted(); text = ":\n\n") {
                exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
                exchange.getResponseBody().flush();
                sleep(Duration.ofSeconds(1));
            }
        } else if (next.headers.length == 2 && next.headers[0].equals(CUT)) {
            byte[] begin = next.body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(next.status, begin.length + 1);
            exchange.getResponseBody().write(begin);
            exchange.getResponseBody().flush();
            sleep(Duration.parse(next.headers[1]));
            exchange.close();
        } else {
            send(exchange, next);
        }
    }

    private Answer answerTo(Asked request) {
        if (outage) {
            return new Answer(503, "{\"code\":\"no_leader\"}");
        }
        served.add(request);
        return rules.descendingMap().entrySet().stream()
                .filter(rule -> (request.method() + " " + request.uri()).startsWith(rule.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> answers.size() > 1 ? answers.removeFirst() : answers.getFirst());
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        for (int i = 0; i < answer.headers.length; i += 2) {
            exchange.getResponseHeaders().set(answer.headers[i], answer.headers[i + 1]);
        }
        byte[] bytes = answer.body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(answer.status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
