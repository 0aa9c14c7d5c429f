package dev.ashlar.coordinator.rollout.probe;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.parsetools.RecordParser;

import dev.ashlar.access.Access;
import dev.ashlar.access.HttpAnswer;

/** Blocking requests to stores, with the credentials of the peers. Thread-safe. */
final class StoreCalls {
    /** Longer than a store waits for a leader, so that its own error arrives. */
    private static final int TIMEOUT_MS = 4_000;

    private static final int LINES_MAX = 64;
    private static final int LINE_BYTES_MAX = 16_384;
    private static final int EXCERPT_CHARS = 160;

    /** A streamed response. */
    record Lines(HttpClientRequest request, BlockingQueue<String> received) implements AutoCloseable {
        /** Returns the next line that contains the text. */
        String await(String text) throws IOException, InterruptedException {
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
            String last = "nothing";
            while (deadline - System.nanoTime() > 0) {
                String line = received.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (line != null && line.contains(text)) {
                    return line;
                }
                last = line == null || line.isBlank() ? last : line;
            }
            throw new IOException("no event within " + TIMEOUT_MS + " ms; last received: " + excerpt(last));
        }

        @Override
        public void close() {
            request.reset();
        }
    }

    private final Vertx vertx;
    private final Access access;
    private final HttpClient client;

    StoreCalls(Vertx vertx, Access access) {
        this.vertx = vertx;
        this.access = access;
        this.client = access.client(vertx, new HttpClientOptions().setConnectTimeout(TIMEOUT_MS));
    }

    static RequestOptions request(HttpMethod method, String host, int port, String uri) {
        return new RequestOptions()
                .setMethod(method)
                .setHost(host)
                .setPort(port)
                .setURI(uri)
                .setTimeout(TIMEOUT_MS);
    }

    /** Returns the body of a successful response. */
    String send(RequestOptions request, String body) throws IOException, InterruptedException {
        return body(await(access.exchange(client, request, Buffer.buffer(body))));
    }

    /** The management port has no TLS, so it gets no token. */
    String metrics(ProbeTarget store) throws IOException, InterruptedException {
        RequestOptions request = request(HttpMethod.GET, store.podIp(), store.managementPort(), "/q/metrics")
                .setSsl(false)
                .putHeader("Accept", "text/plain");
        return body(await(HttpAnswer.of(client.request(request), Buffer.buffer())));
    }

    Lines stream(RequestOptions options, String body) throws IOException, InterruptedException {
        BlockingQueue<String> received = new ArrayBlockingQueue<>(LINES_MAX);
        Promise<HttpClientRequest> opened = Promise.promise();
        vertx.runOnContext(now -> access.request(client, options)
                .compose(request -> request.send(body).compose(response -> {
                    if (response.statusCode() != 200) {
                        return response.body()
                                .compose(text ->
                                        Future.<HttpClientRequest>failedFuture(response.statusCode() + " " + text));
                    }
                    RecordParser.newDelimited("\n", response)
                            .maxRecordSize(LINE_BYTES_MAX)
                            .exceptionHandler(broken -> request.reset())
                            .handler(line -> received.offer(line.toString()));
                    return Future.succeededFuture(request);
                }))
                .onComplete(opened));
        try {
            return new Lines(await(opened.future()), received);
        } catch (IOException late) {
            opened.future().onSuccess(HttpClientRequest::reset);
            throw late;
        }
    }

    static String excerpt(String text) {
        return text.substring(0, Math.min(text.length(), EXCERPT_CHARS))
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
    }

    private static String body(HttpAnswer response) throws IOException {
        if (response.status() / 100 != 2) {
            throw new IOException(
                    response.status() + " " + excerpt(response.body().toString()));
        }
        return response.body().toString();
    }

    private static <T> T await(Future<T> result) throws IOException, InterruptedException {
        try {
            return result.toCompletionStage().toCompletableFuture().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(excerpt(String.valueOf(failed.getCause().getMessage())), failed);
        } catch (TimeoutException late) {
            throw new IOException("no response within " + TIMEOUT_MS + " ms", late);
        }
    }
}
