package dev.ashlar.cli;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.ashlar.client.http.JsonValue;

/** A store with one lock, which lasts until it is released or forgotten; it can stop answering. */
final class LockingStore implements Closeable {
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<String> owner = Optional.empty();
    private long token;
    private long grantedNanos;
    private boolean silent;

    LockingStore() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    synchronized Optional<String> owner() {
        return owner;
    }

    /** When the last request that was granted came, by {@link System#nanoTime}. */
    synchronized long grantedNanos() {
        return grantedNanos;
    }

    /** The lock's time is over. */
    synchronized void forget() {
        owner = Optional.empty();
    }

    /** Takes requests from now on, and answers none. */
    synchronized void fallSilent() {
        silent = true;
    }

    private void handle(HttpExchange exchange) throws IOException {
        long nowNanos = System.nanoTime();
        JsonValue asked = JsonValue.parse(exchange.getRequestBody().readAllBytes());
        boolean isFenced = exchange.getRequestHeaders().containsKey("Ashlar-Fencing");
        Optional<String> answer =
                answer(exchange.getRequestMethod(), asked.path("owner").asText(), isFenced, nowNanos);
        if (answer.isEmpty()) {
            try {
                closed.await();
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
            exchange.close();
            return;
        }
        exchange.getResponseHeaders().set("Ashlar-Revision", "1");
        byte[] body = answer.get().substring(4).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(
                Integer.parseInt(answer.get().substring(0, 3)), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** Status and body. */
    private synchronized Optional<String> answer(String method, String who, boolean isFenced, long nowNanos) {
        if (silent) {
            return Optional.empty();
        }
        if (isFenced && owner.isEmpty()) {
            return Optional.of("412 {\"code\":\"fenced\",\"detail\":\"nobody holds the lock\"}");
        }
        if (owner.isPresent() && !owner.get().equals(who)) {
            return Optional.of("409 {\"code\":\"locked\",\"detail\":\"the lock is held by '" + owner.get() + "'\"}");
        }
        if (method.equals("DELETE")) {
            boolean held = owner.isPresent();
            owner = Optional.empty();
            return Optional.of(held ? "204 " : "404 {\"code\":\"not_found\",\"detail\":\"nobody holds the lock\"}");
        }
        if (owner.isEmpty()) {
            token++;
            owner = Optional.of(who);
        }
        grantedNanos = nowNanos;
        return Optional.of("200 {\"fencing_token\":" + token + "}");
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
