package dev.ashlar.store.membership;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import dev.ashlar.access.Access;
import dev.ashlar.access.HttpAnswer;
import dev.ashlar.access.peer.Discovery;
import dev.ashlar.access.peer.Responses;

/**
 * HTTP client for the leading coordinator.
 *
 * <ol>
 *   <li>A request goes first to the coordinator that responded last, then to every known one.
 *   <li>When a coordinator responds with 503 and names the leader in {@code Ashlar-Leader}, that leader is next.
 *   <li>The coordinator that responds with 200 is the first to be asked next time.
 *   <li>The response of a proxy or of another cluster counts as silence.
 * </ol>
 *
 * <p>Blocks: never call it on an event loop. Not thread-safe.
 */
final class CoordinatorClient {
    private static final long CALL_TIMEOUT_MS = 3_000;
    private static final int CONNECT_TIMEOUT_MS = 1_000;
    private static final long DISCOVERY_TIMEOUT_MS = 10_000;
    private static final int TRIES_MAX = 16;
    private static final int CONFLICT = 409;
    private static final int SERVER_ERRORS = 500;
    private static final Set<Integer> REFUSALS = Set.of(400, 404, CONFLICT);

    /** Failure of a request that no coordinator could carry out; the message has the response of each. */
    static final class UnreachableException extends Exception {
        private static final long serialVersionUID = 1;

        private final boolean refused;
        private final boolean unavailable;
        private final boolean unanimous;
        private final boolean otherCluster;

        UnreachableException(
                String message, boolean refused, boolean unavailable, boolean unanimous, boolean otherCluster) {
            super(message, null, false, false);
            this.refused = refused;
            this.unavailable = unavailable;
            this.unanimous = unanimous;
            this.otherCluster = otherCluster;
        }

        /**
         * Whether every coordinator belongs to another cluster. A single one may merely have got the address of a
         * former pod.
         */
        boolean isOtherCluster() {
            return otherCluster;
        }

        /**
         * Whether every coordinator was silent or responded with a server error, such as 503 without a leader. A retry
         * may help.
         */
        boolean isUnavailable() {
            return unavailable;
        }

        /** Whether every coordinator that was asked refused the request: none was silent or had a server error. */
        boolean isUnanimous() {
            return unanimous;
        }

        /** Whether a coordinator refused the request: a retry would get the same response. */
        boolean isRefused() {
            return refused;
        }
    }

    private record Reply(int status, String leader, Buffer body, boolean isOfOtherCluster) {}

    private final HttpClient http;
    private final Discovery addresses;
    private final ObjectMapper json;
    private final Access access;
    private String last = "";

    CoordinatorClient(Vertx vertx, Discovery addresses, ObjectMapper json, Access access) {
        this.http = access.client(
                vertx,
                new HttpClientOptions()
                        .setConnectTimeout(CONNECT_TIMEOUT_MS)
                        .setMaxPoolSize(2)
                        .setKeepAliveTimeout(20));
        this.addresses = addresses;
        this.json = json;
        this.access = access;
    }

    /** Base URL of the coordinator that responded to the last request; empty when none did. */
    String last() {
        return last;
    }

    <T> T post(String path, Object request, Class<T> answer) throws UnreachableException, InterruptedException {
        Buffer body = encode(request);
        List<String> queue = new ArrayList<>();
        if (!last.isEmpty()) {
            queue.add(last);
        }
        boolean resolved = false;
        Set<String> tried = new LinkedHashSet<>();
        List<String> refusals = new ArrayList<>();
        boolean refused = false;
        boolean unavailable = true;
        boolean unanimous = true;
        int ofOtherCluster = 0;
        while (tried.size() < TRIES_MAX) {
            if (queue.isEmpty() && !resolved) {
                resolved = true;
                queue.addAll(discover());
                continue;
            }
            if (queue.isEmpty()) {
                break;
            }
            String base = queue.removeFirst();
            if (!tried.add(base)) {
                continue;
            }
            try {
                Reply reply = call(base + path, body);
                if (reply.status() == 200) {
                    T value = json.readValue(reply.body().getBytes(), answer);
                    last = base;
                    return value;
                }
                refused |= REFUSALS.contains(reply.status());
                unanimous &= REFUSALS.contains(reply.status());
                unavailable &= reply.status() >= SERVER_ERRORS;
                ofOtherCluster += reply.isOfOtherCluster() ? 1 : 0;
                refusals.add(base + describe(reply));
                if (!reply.leader().isEmpty()) {
                    queue.addFirst(reply.leader());
                }
            } catch (ExecutionException | TimeoutException e) {
                unanimous = false;
                refusals.add(base + ": " + reason(e));
            } catch (java.io.IOException e) {
                unanimous = false;
                refusals.add(base + ": not a valid response");
            }
        }
        last = "";
        throw new UnreachableException(
                refusals.isEmpty() ? "no coordinator was found" : String.join("; ", refusals),
                refused,
                unavailable,
                refused && unanimous,
                ofOtherCluster > 0 && ofOtherCluster == tried.size());
    }

    /** The {@code host:port} of the coordinators that a search would try. */
    List<String> addresses() {
        return addresses.known().stream()
                .map(url -> url.replaceFirst("^https?://", ""))
                .toList();
    }

    private List<String> discover() throws InterruptedException {
        try {
            return addresses
                    .find()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(DISCOVERY_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            return addresses.known();
        }
    }

    private Reply call(String url, Buffer body) throws ExecutionException, TimeoutException, InterruptedException {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setAbsoluteURI(url)
                .setTimeout(CALL_TIMEOUT_MS)
                .putHeader("Content-Type", "application/json");
        return access.exchange(http, options, body)
                .compose(response -> response.isProxyError()
                        ? Future.<Reply>failedFuture(Responses.describeProxy(response.status()))
                        : Future.succeededFuture(reply(response)))
                .toCompletionStage()
                .toCompletableFuture()
                .get(CALL_TIMEOUT_MS + CONNECT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static Reply reply(HttpAnswer answer) {
        String leader = answer.headers().get("Ashlar-Leader");
        return new Reply(
                answer.status(),
                leader == null ? "" : leader.replaceFirst("/$", ""),
                answer.body(),
                Responses.isOfOtherCluster(answer.headers()));
    }

    private String describe(Reply reply) throws java.io.IOException {
        if (reply.isOfOtherCluster()) {
            return " belongs to another cluster";
        }
        return reply.status() == CONFLICT
                ? " refuses: "
                        + json.readTree(reply.body().getBytes()).path("detail").asText()
                : " responded with " + reply.status();
    }

    private Buffer encode(Object request) {
        try {
            return Buffer.buffer(json.writeValueAsBytes(request));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a request cannot be encoded: " + request, e);
        }
    }

    private static String reason(Exception e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
