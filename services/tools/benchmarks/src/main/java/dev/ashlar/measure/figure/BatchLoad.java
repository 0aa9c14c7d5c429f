package dev.ashlar.measure.figure;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes many keys with random values by {@code /v1/batch}, in an order that is spread over all of them. */
record BatchLoad(HttpClient http, String url, int valueBytes) {
    private static final int ITEMS = 1_000;
    private static final int WRITERS = 3;
    private static final int TRIES_MAX = 20;
    private static final int TELL_EVERY = 1_000_000;
    /** A prime: its multiples reach every number below a count that it does not divide. */
    private static final long STRIDE = 7_368_787;

    /** The key with a number, which has ten digits. */
    static String key(String prefix, long number) {
        return prefix + Long.toString(10_000_000_000L + number).substring(1);
    }

    /**
     * @param count a multiple of {@value #ITEMS}
     * @param ttl such as {@code 1s}; empty for none
     */
    void write(String prefix, int count, String ttl) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                writers.add(threads.submit(() -> {
                    for (int first = next.getAndAdd(ITEMS); first < count; first = next.getAndAdd(ITEMS)) {
                        send(batch(prefix, first, count, ttl));
                        if (first > 0 && first % TELL_EVERY == 0) {
                            Scene.say("  %,d of %,d keys".formatted(first, count));
                        }
                    }
                    return null;
                }));
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        } catch (ExecutionException failed) {
            throw new IllegalStateException("the keys were not written", failed.getCause());
        }
    }

    private String batch(String prefix, int first, int count, String ttl) {
        SplittableRandom random = new SplittableRandom(first);
        byte[] value = new byte[valueBytes];
        StringBuilder items = new StringBuilder("{\"items\":[");
        for (int i = first; i < first + ITEMS; i++) {
            random.nextBytes(value);
            items.append(i == first ? "" : ",")
                    .append("{\"op\":\"put\",\"key\":\"")
                    .append(key(prefix, i * STRIDE % count))
                    .append(ttl.isEmpty() ? "" : "\",\"ttl\":\"" + ttl)
                    .append("\",\"value\":\"")
                    .append(Base64.getEncoder().encodeToString(value))
                    .append("\"}");
        }
        return items.append("]}").toString();
    }

    private void send(String batch) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/v1/batch"))
                .POST(BodyPublishers.ofString(batch))
                .build();
        for (int tries = 1; ; tries++) {
            HttpResponse<Void> answer = http.send(request, BodyHandlers.discarding());
            if (answer.statusCode() == 200) {
                return;
            }
            Scene.say("  a batch got " + answer.statusCode());
            if (tries == TRIES_MAX) {
                throw new IOException("a batch has failed " + tries + " times");
            }
        }
    }
}
