package dev.ashlar.client.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Sends one request to one server and reads the whole response. Thread-safe. */
interface Transport extends AutoCloseable {
    /** Fails with the exceptions of {@link HttpClient}. */
    Answer send(URI endpoint, Call call, Duration limit) throws IOException, InterruptedException;

    @Override
    void close();

    /**
     * Transport on the JDK's HTTP client, which pools connections, follows no redirect, and repeats only a GET after a
     * lost connection. {@code HttpURLConnection} starts faster, but either repeats a PUT silently or, in its streaming
     * mode, drops the body of a 401.
     */
    record Pooled(SharedHttp.Use http, Connection connection) implements Transport {
        /** The limit of the JDK's client ends with the headers, so the time that is left limits a pause of the body. */
        @Override
        public Answer send(URI endpoint, Call call, Duration limit) throws IOException, InterruptedException {
            long endNanos = System.nanoTime() + limit.toNanos();
            HttpResponse<InputStream> response = http.get()
                    .send(
                            request(endpoint, call, limit),
                            headers -> new BodyStream(Duration.ofNanos(endNanos - System.nanoTime())));
            try (InputStream body = response.body()) {
                // The JDK's client accepts these, although the end of the body is unknown (RFC 9112, 6.3).
                List<String> lengths = response.headers().allValues("Content-Length");
                if (lengths.stream().anyMatch(length -> length.startsWith("-") || !length.equals(lengths.get(0)))) {
                    throw new IOException("the response has negative or different Content-Lengths: " + lengths);
                }
                return new Answer(endpoint, response.statusCode(), response.headers(), body.readAllBytes());
            } catch (InterruptedIOException interrupted) {
                Thread.interrupted();
                throw new InterruptedException();
            }
        }

        /** Like {@link #send}, but asynchronous. The future completes on a thread of the HTTP client. */
        CompletableFuture<Answer> begin(URI endpoint, Call call, Duration limit) {
            try {
                return http.get()
                        .sendAsync(request(endpoint, call, limit), BodyHandlers.ofByteArray())
                        .thenApply(response -> answer(endpoint, response));
            } catch (IOException closed) {
                return CompletableFuture.failedFuture(closed);
            }
        }

        /** As {@link #send}, with the body as it arrives. The limit applies to the headers, and then to each read. */
        HttpResponse<InputStream> open(URI endpoint, Call call, Duration limit)
                throws IOException, InterruptedException {
            return http.get().send(request(endpoint, call, limit), headers -> new BodyStream(limit));
        }

        /**
         * Sends a stream as the body of a call. The limit applies to each pause of the upload, and then to the
         * response.
         */
        Answer upload(URI endpoint, Call call, InputStream body, Duration limit)
                throws IOException, InterruptedException {
            AtomicLong readNanos = new AtomicLong(System.nanoTime());
            InputStream watched = new FilterInputStream(body) {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    readNanos.set(System.nanoTime());
                    return in.read(into, offset, length);
                }
            };
            HttpRequest.Builder request = connection
                    .request(endpoint, call.path())
                    .method(call.method(), BodyPublishers.ofInputStream(() -> watched));
            call.headers().forEach((name, value) -> Connection.header(request, name, value));
            CompletableFuture<HttpResponse<byte[]>> response =
                    http.get().sendAsync(request.build(), BodyHandlers.ofByteArray());
            try {
                while (System.nanoTime() - readNanos.get() < limit.toNanos()) {
                    try {
                        return answer(endpoint, response.get(1, TimeUnit.SECONDS));
                    } catch (TimeoutException inFlight) {
                        // The loop checks the progress.
                    }
                }
                throw new HttpTimeoutException("the upload has stalled");
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof IOException io ? io : new IOException(failed.getCause());
            } finally {
                response.cancel(true);
            }
        }

        private HttpRequest request(URI endpoint, Call call, Duration limit) {
            HttpRequest.Builder request = connection
                    .request(endpoint, call.path())
                    .timeout(limit)
                    .method(
                            call.method(),
                            call.body().map(BodyPublishers::ofByteArray).orElseGet(BodyPublishers::noBody));
            call.headers().forEach((name, value) -> Connection.header(request, name, value));
            return request.build();
        }

        private static Answer answer(URI endpoint, HttpResponse<byte[]> response) {
            return new Answer(endpoint, response.statusCode(), response.headers(), response.body());
        }

        @Override
        public void close() {
            http.close();
        }
    }
}
