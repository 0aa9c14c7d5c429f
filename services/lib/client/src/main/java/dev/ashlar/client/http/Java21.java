package dev.ashlar.client.http;

import java.net.http.HttpClient;

/**
 * Virtual threads and the shutdown of an HTTP client, which Java has from 21 on. The classes of the client are for Java
 * 17, so they find both by reflection; native images need no configuration for it, since all names are constants.
 */
public final class Java21 {
    private Java21() {}

    /** Starts a virtual thread, or a daemon thread before Java 21. Neither keeps a program from ending. */
    public static Thread start(String name, Runnable task) {
        Thread thread;
        try {
            thread = (Thread)
                    Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, task);
            thread.setName(name);
        } catch (ReflectiveOperationException olderJava) {
            thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.start();
        }
        return thread;
    }

    /**
     * Aborts the requests of a client and closes its connections. Before Java 21 requests end by their timeout, and
     * connections when the client is garbage-collected.
     */
    public static void shutdownNow(HttpClient http) {
        try {
            var unused = HttpClient.class.getMethod("shutdownNow").invoke(http);
        } catch (ReflectiveOperationException olderJava) {
            // Nothing is left to do.
        }
    }
}
