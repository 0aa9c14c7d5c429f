package dev.ashlar.client.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The one {@link HttpClient} of a client's calls, routing and watches. A watch may outlive its client, so the users are
 * counted: the first creates the {@code HttpClient}, and the last shuts it down. An {@code HttpClient} that the
 * application has supplied is never shut down. Thread-safe.
 */
public final class SharedHttp {
    private static final long IDLE_THREAD_S = 60;

    private final Connection connection;
    private final Optional<HttpClient> given;
    private HttpClient own;
    private ThreadPoolExecutor threads;
    private int users;

    /** @param given the application's client, if it has one */
    public SharedHttp(Connection connection, Optional<HttpClient> given) {
        this.connection = connection;
        this.given = given;
    }

    /** For a single user. */
    public SharedHttp(Connection connection) {
        this(connection, Optional.empty());
    }

    /**
     * One user's reference to the HTTP client. Closing it drops the reference, because before Java 21 only garbage
     * collection shuts the client down.
     */
    public final class Use implements AutoCloseable {
        private final AtomicReference<HttpClient> http;

        private Use(HttpClient http) {
            this.http = new AtomicReference<>(http);
        }

        /**
         * Returns the client; after {@link #close}, throws a {@link ConnectException}, which marks a request as never
         * sent.
         */
        public HttpClient get() throws IOException {
            HttpClient open = http.get();
            if (open == null) {
                throw new ConnectException("the client was closed");
            }
            return open;
        }

        @Override
        public void close() {
            if (http.getAndSet(null) != null) {
                release();
            }
        }
    }

    public synchronized Use use() {
        if (users == 0 && given.isEmpty()) {
            threads = new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    IDLE_THREAD_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    SharedHttp::daemon);
            own = Tls.client(connection.trust()).executor(threads).build();
        }
        users++;
        return new Use(given.orElse(own));
    }

    private synchronized void release() {
        if (--users == 0 && own != null) {
            Java21.shutdownNow(own);
            // Not a shutdown: the requests in flight need threads to end.
            threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
            own = null;
        }
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(null, task, "ashlar-http", 0, false);
        thread.setDaemon(true);
        return thread;
    }
}
