package dev.ashlar.acceptance.workload;

import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Random;

/**
 * The stores that a client of a test uses.
 *
 * @param urls base URLs of all stores, running or not: a frozen store may execute a request when it thaws, long after
 *     the client gave up
 * @param token bearer token of the requests; empty for none
 */
public record Stores(List<String> urls, String token) {
    public Stores {
        urls = List.copyOf(urls);
    }

    /** The base URL of a random store. */
    public String any(Random random) {
        return urls.get(random.nextInt(urls.size()));
    }

    /** A request with a bearer token, unless that is empty. */
    public static HttpRequest.Builder request(String url, String token) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }
}
