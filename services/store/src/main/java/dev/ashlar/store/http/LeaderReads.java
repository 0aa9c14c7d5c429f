package dev.ashlar.store.http;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;

/**
 * Reads of what is no key: linearizable, and answered by the leader whichever store is asked, as those of
 * {@link Reads}.
 */
@Singleton
public class LeaderReads {
    /** What is read, as JSON; empty when there is none. On the event loop of the request. */
    public interface Question {
        Optional<String> ask(Replica replica) throws IOException;
    }

    /** The same, read on another thread. */
    public interface LongQuestion {
        CompletableFuture<String> ask(Replica replica);
    }

    private final Vertx vertx;
    private final Reads reads;
    private final RequestDeadlines deadlines;
    private final Membership membership;

    @Inject
    LeaderReads(Vertx vertx, Reads reads, RequestDeadlines deadlines, Membership membership) {
        this.vertx = vertx;
        this.reads = reads;
        this.deadlines = deadlines;
        this.membership = membership;
    }

    /**
     * Answers 200, or 404.
     *
     * @param name what is asked for, of {@code shard}
     * @param none what a 404 says
     */
    public void read(HttpServerRequest request, String name, int shard, Question question, String none) {
        reads.read(exchange(request, name, shard), ReadOptions.PLAIN, (asked, options, replica) -> question.ask(replica)
                .ifPresentOrElse(found -> answer(asked, replica, found), () -> asked.fail(ErrorCode.NOT_FOUND, none)));
    }

    /** Answers 200 with what takes too long for an event loop. What the question fails with becomes the answer. */
    public void read(HttpServerRequest request, String name, int shard, LongQuestion question) {
        reads.read(exchange(request, name, shard), ReadOptions.PLAIN, (asked, options, replica) -> question.ask(replica)
                .whenComplete((found, failed) -> asked.onLoop(() -> {
                    if (failed == null) {
                        answer(asked, replica, found);
                    } else {
                        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
                        asked.fail(
                                cause instanceof ApiException refused
                                        ? refused
                                        : new ApiException(
                                                ErrorCode.INTERNAL, "it cannot be read: " + cause.getMessage()));
                    }
                })));
    }

    private PendingRequest exchange(HttpServerRequest request, String name, int shard) {
        PendingRequest exchange =
                new PendingRequest(request, vertx.getOrCreateContext(), KeyspaceRef.KEY_TABLE, name, shard);
        deadlines.add(exchange, System.nanoTime());
        return exchange;
    }

    private void answer(PendingRequest asked, Replica replica, String found) {
        if (asked.claim()) {
            asked.head(200, membership.name(), replica.kv().revision())
                    .headers()
                    .set(HttpHeaders.CONTENT_TYPE, Headers.JSON)
                    .set(Headers.CONSISTENCY, Headers.LINEARIZABLE);
            asked.end(found.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        }
    }
}
