package dev.ashlar.store.http.scan;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.MIMEHeader;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Connections;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replicas;

/**
 * Serves key listings: {@code GET /v1/kv} and its equivalent for a named keyspace. To scan a shard on this store, other
 * stores call {@code GET /internal/v1/shards/{id}/scan} and {@code GET /internal/v1/keyspaces/{number}/scan}.
 *
 * <ol>
 *   <li>A page is merged from all shards ({@link ShardsMerge}), and is linearizable for each shard. Items that do not
 *       fit are read again for the next page. All pages are one snapshot ({@link ListSnapshot}).
 *   <li>{@code application/x-ndjson} streams all pages. The next page is read only when the client has received the
 *       previous one.
 * </ol>
 *
 * <p>Before a page is read, memory for the largest possible page is reserved. The reservation then shrinks to the
 * actual size, and is released once the client has received the page. {@link ScanThreads} read and encode the pages,
 * and event loops send them in small pieces.
 */
@Singleton
public class ScanRoute {
    /** Factor for memory reservations: a page of scan results is in memory twice, as objects and as JSON text. */
    private static final int PAGE_COPIES = 2;

    private static final long RETRY_MS = 200;

    /** Keys that a stream reads from the shards at a time. It ignores the client's {@code limit}. */
    private static final int NDJSON_PAGE_ITEMS = 500;

    /** Pages of single shards that one request for a count reads, so that it ends before the client's timeout. */
    private static final int COUNT_SHARD_PAGES_MAX = 32;

    private final Vertx vertx;
    private final ClusterMap map;
    private final ShardPages pages;
    private final Membership membership;
    private final AccessRoute access;
    private final ScanThreads threads;
    private final KeyScopes scopes;

    @Inject
    ScanRoute(
            Vertx vertx,
            ClusterMap map,
            ShardPages pages,
            ScanThreads threads,
            Membership membership,
            AccessRoute access,
            KeyScopes scopes) {
        this.vertx = vertx;
        this.map = map;
        this.pages = pages;
        this.threads = threads;
        this.membership = membership;
        this.access = access;
        this.scopes = scopes;
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.SCAN, this::scan);
        router.route("/internal/v1/shards/:shard/scan").handler(routing -> checked(routing, this::shardPage));
        router.route("/internal/v1/keyspaces/:number/scan").handler(routing -> checked(routing, this::keyspacePage));
    }

    private static void checked(RoutingContext routing, Consumer<RoutingContext> handler) {
        try {
            HttpMethod method = routing.request().method();
            if (!method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD)) {
                routing.response().putHeader(HttpHeaders.ALLOW, "GET, HEAD, DELETE");
                throw new ApiException(ErrorCode.METHOD_NOT_ALLOWED, method + " is not supported for a scan");
            }
            handler.accept(routing);
        } catch (ApiException refused) {
            ProblemAnswer.send(routing.request(), refused);
        }
    }

    private void scan(RoutingContext routing, KeyScope scope) {
        HttpServerRequest request = routing.request();
        ScanParameters.Query query = ScanParameters.parseList(request.query());
        ScanRequest scan = query.scan();
        String history = map.state().clusterId() + "/" + scope.keyspace().number();
        ListSnapshot snapshot = new ListSnapshot(query, history, scope.shards(), pages.readsRevisions());

        request.response().putHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT);
        boolean lines = !query.counts() && prefersLines(routing);
        if (lines && request.method().equals(HttpMethod.HEAD)) {
            request.response()
                    .putHeader(HttpHeaders.CONTENT_TYPE, Headers.NDJSON)
                    .end();
            return;
        }
        Listing listing = new Listing(request, scope, snapshot, vertx.getOrCreateContext());
        if (lines) {
            request.response().setChunked(true).putHeader(HttpHeaders.CONTENT_TYPE, Headers.NDJSON);
            listing.stream(scan.inPages(NDJSON_PAGE_ITEMS, scan.keysOnly()), query.skips());
        } else if (query.counts()) {
            listing.count(scan.forCount(scope.shards()), COUNT_SHARD_PAGES_MAX / scope.shards(), 0, false);
        } else {
            listing.page(scan);
        }
    }

    /** Reserves enough of the memory budget for the largest page of results that this scan can return. */
    private static Future<Reservation> reservePage(HttpServerRequest request, ScanRequest scan, long pageBytesMax) {
        long itemBytes = 2L * Limits.KEY_BYTES_MAX + (scan.keysOnly() ? 0 : Limits.STORED_VALUE_BYTES_MAX);
        return MemoryWait.reserve(
                ConnectionMemory.of(request).account(),
                Resource.RESPONSE_BYTES,
                PAGE_COPIES * Math.min(pageBytesMax, scan.limit() * itemBytes));
    }

    /**
     * Whether {@code Accept} prefers NDJSON to JSON. Of equally weighted types the first one wins: clients generated
     * from the OpenAPI document list both types, JSON first, and can parse only JSON.
     */
    private static boolean prefersLines(RoutingContext routing) {
        List<MIMEHeader> accepted = routing.parsedHeaders().accept();
        // The order of the media types in Accept breaks ties between equal weights. Take it from the raw header, since
        // Vert.x moves types with parameters to the front.
        List<String> order = accepted.size() < 2
                ? List.of()
                : Stream.of(routing.request().getHeader(HttpHeaders.ACCEPT).split(","))
                        .map(String::strip)
                        .toList();
        return accepted.stream()
                .filter(type -> type.weight() > 0)
                .filter(type -> Headers.isLines(type.value()) || type.value().equalsIgnoreCase("application/json"))
                .min(Comparator.comparingDouble((MIMEHeader type) -> -type.weight())
                        .thenComparingInt(type -> order.indexOf(type.rawValue().strip())))
                .filter(type -> Headers.isLines(type.value()))
                .isPresent();
    }

    private void shardPage(RoutingContext routing) {
        pageForPeer(routing.request(), shard(routing.pathParam("shard")), KeyspaceRef.KEY_TABLE, map.shards());
    }

    private void keyspacePage(RoutingContext routing) {
        String number = routing.pathParam("number");
        if (!number.matches("\\d{1,9}")) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "there is no keyspace with the number '" + number + "'");
        }
        pageForPeer(routing.request(), Replicas.KEYSPACES, scopes.reference(Integer.parseInt(number)), 1);
    }

    private void pageForPeer(HttpServerRequest request, int shard, KeyspaceRef keyspace, int shards) {
        ScanRequest scan = ScanParameters.parse(request.query());
        long pageBytesMax = Math.max(ShardsMerge.shareBytes(shards), Limits.STORED_VALUE_BYTES_MAX);
        reservePage(request, scan, pageBytesMax)
                .onSuccess(memory -> {
                    ConnectionMemory.of(request).holdUntilEnd(memory);
                    if (!request.response().closed()) {
                        shardPage(request, shard, keyspace, scan, memory);
                    }
                })
                .onFailure(late -> ProblemAnswer.send(request, problem(late)));
    }

    private void shardPage(
            HttpServerRequest request, int shard, KeyspaceRef keyspace, ScanRequest scan, Reservation memory) {
        Context context = vertx.getOrCreateContext();
        var unused = pages.localPage(shard, keyspace, scan)
                .thenCompose(page -> threads.run(keyspace, () -> PageText.of(KvFrames.page(page))))
                .whenComplete((page, failed) -> context.runOnContext(now -> {
                    OptionalLong timeMs = pages.shardTimeMs(shard);
                    if (failed != null) {
                        ProblemAnswer.send(request, problem(failed));
                    } else if (timeMs.isEmpty()) {
                        ProblemAnswer.send(request, LeaderWait.noLeader(shard, "this store no longer leads it"));
                    } else {
                        memory.resize(page.length());
                        HttpServerResponse response = request.response();
                        response.putHeader(Headers.SHARD_TIME_MS, Long.toString(timeMs.getAsLong()))
                                .putHeader(HttpHeaders.CONTENT_TYPE, ShardPages.FRAMES)
                                .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(page.length()));
                        new PageWriter(vertx, request, Limits.STALLED_CLIENT_MS).write(page, response::end);
                    }
                }));
    }

    private int shard(String text) {
        if (text.matches("\\d{1,4}") && Integer.parseInt(text) < map.shards()) {
            return Integer.parseInt(text);
        }
        throw new ApiException(ErrorCode.INVALID_ARGUMENT, "there is no shard '" + text + "'");
    }

    private static ApiException omission() {
        return new ApiException(
                ErrorCode.CONFLICT,
                "the range has a key of etcd's API that a list cannot return: its name is not UTF-8 or has more than"
                        + " 1,024 bytes, or, until `ashlar finalize`, its value has more than 1 MiB. Add skip=true to"
                        + " list the other keys");
    }

    private static ApiException problem(Throwable failed) {
        Throwable cause =
                failed instanceof CompletionException && failed.getCause() != null ? failed.getCause() : failed;
        return cause instanceof ApiException known
                ? known
                : new ApiException(ErrorCode.INTERNAL, "the scan failed: " + cause.getMessage());
    }

    /** The state of one client request that lists keys. Confined to the event loop of its connection. */
    private final class Listing {
        private final HttpServerRequest request;
        private final HttpServerResponse response;
        private final KeyScope scope;
        private final ListSnapshot snapshot;
        private final Context context;
        private final PageWriter writer;
        /** The memory reservation for the page of scan results that is being sent to the client. */
        private Optional<Reservation> sending = Optional.empty();

        private boolean over;

        Listing(HttpServerRequest request, KeyScope scope, ListSnapshot snapshot, Context context) {
            this.scope = scope;
            this.snapshot = snapshot;
            this.request = request;
            this.response = request.response();
            this.context = context;
            response.headers().set(Headers.SERVED_BY, membership.name()).set(Headers.CONSISTENCY, Headers.LINEARIZABLE);
            this.writer = new PageWriter(vertx, request, Limits.STALLED_CLIENT_MS);
            response.closeHandler(closed -> over());
        }

        void page(ScanRequest scan) {
            Function<ScanPage, PageText> text = page -> ScanJson.page(
                    page,
                    new ScanJson.Ending(
                            snapshot.cursor(page, scan.reverse()),
                            snapshot.isPinned(),
                            page.omits(),
                            OptionalLong.empty()),
                    scan.keysOnly(),
                    System.currentTimeMillis());
            merged(scan, Limits.LEADER_WAIT_MS, text, (_, body) -> send(body));
        }

        /** Counts the keys of up to {@code pagesLeft} pages, and responds with a cursor if there are more. */
        void count(ScanRequest scan, int pagesLeft, long before, boolean omitted) {
            merged(scan, Limits.LEADER_WAIT_MS, _ -> new PageText(), (page, _) -> {
                long count = before + page.counted() + page.items().size();
                boolean omits = omitted || page.omits();
                if (page.more() && pagesLeft > 1) {
                    count(scan.after(page.items().getLast().key()), pagesLeft - 1, count, omits);
                } else {
                    ScanJson.Ending ending = new ScanJson.Ending(
                            snapshot.cursor(page, scan.reverse()), snapshot.isPinned(), omits, OptionalLong.of(count));
                    send(ScanJson.page(ScanPage.EMPTY, ending, true, 0));
                }
            });
        }

        private void send(PageText body) {
            response.putHeader(HttpHeaders.CONTENT_TYPE, Headers.JSON)
                    .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(body.length()));
            if (request.method().equals(HttpMethod.HEAD)) {
                end();
            } else {
                writer.write(body, this::end);
            }
        }

        void stream(ScanRequest scan, boolean skips) {
            Function<ScanPage, PageText> text =
                    page -> ScanJson.lines(page.items(), scan.keysOnly(), System.currentTimeMillis());
            merged(scan, Limits.STREAM_LEADER_WAIT_MS, text, (page, body) -> {
                Optional<ApiException> refused = access.refusalNow(request, scope.path(HttpCall.SCAN.path()));
                if (refused.isPresent()) {
                    abort(refused.get());
                } else if (page.omits() && !skips) {
                    fail(omission());
                } else if (page.items().isEmpty()) {
                    end();
                } else {
                    Runnable next = page.more()
                            ? () -> stream(scan.after(page.items().getLast().key()), skips)
                            : this::end;
                    writer.write(body, next);
                }
            });
        }

        private void end() {
            response.end();
            over();
        }

        /**
         * Aborts a streamed listing. Sends an error line, and closes the connection without HTTP's terminating chunk,
         * so that the client sees that the listing is incomplete.
         */
        private void abort(ApiException refused) {
            long timer = vertx.setTimer(Limits.STALLED_CLIENT_MS, _ -> Connections.cut(request));
            response.write(JsonText.object(
                            json -> JsonText.error(json, refused.code(), String.valueOf(refused.getMessage()))))
                    .onComplete(written -> {
                        vertx.cancelTimer(timer);
                        request.connection().close();
                    });
            over();
        }

        /**
         * Reserves memory for one page of results, reads and merges the keys of all shards, and encodes the page on the
         * scan thread pool.
         */
        private void merged(
                ScanRequest scan,
                long leaderWaitMs,
                Function<ScanPage, PageText> text,
                BiConsumer<ScanPage, PageText> then) {
            sending.ifPresent(Reservation::close);
            if (over) {
                return;
            }
            reservePage(request, scan, Limits.SCAN_PAGE_BYTES_MAX)
                    .onSuccess(memory -> read(scan, leaderWaitMs, text, then, memory))
                    .onFailure(late -> {
                        // No memory could be reserved in time for the next page of keys. Send an error if the response
                        // has not begun. Otherwise keep waiting for memory, since aborting the stream would look like a
                        // server fault to the client.
                        if (response.headWritten()) {
                            merged(scan, leaderWaitMs, text, then);
                        } else if (!over) {
                            fail(late);
                        }
                    });
        }

        private void read(
                ScanRequest scan,
                long leaderWaitMs,
                Function<ScanPage, PageText> text,
                BiConsumer<ScanPage, PageText> then,
                Reservation memory) {
            if (over) {
                memory.close();
                return;
            }
            Executor onLoop = task -> context.runOnContext(now -> task.run());
            ShardsMerge.Pages each = (shard, part) -> pages.page(shard, scope.keyspace(), part, leaderWaitMs);
            var unused = ShardsMerge.page(snapshot.of(each), scope.shards(), scan, onLoop)
                    .thenCompose(page -> threads.run(scope.keyspace(), () -> text.apply(page))
                            .thenAcceptAsync(
                                    body -> {
                                        if (!over) {
                                            memory.resize(Math.min(memory.amount(), PAGE_COPIES * body.length()));
                                            sending = Optional.of(memory);
                                            then.accept(page, body);
                                        }
                                    },
                                    onLoop))
                    .whenCompleteAsync(
                            (done, failed) -> {
                                if (failed != null
                                        && response.headWritten()
                                        && problem(failed).code() == ErrorCode.TOO_MANY_REQUESTS) {
                                    memory.close();
                                    vertx.setTimer(RETRY_MS, later -> merged(scan, leaderWaitMs, text, then));
                                } else if (failed != null && !over) {
                                    fail(failed);
                                }
                                if (over) {
                                    memory.close();
                                }
                            },
                            onLoop);
        }

        private void fail(Throwable failed) {
            if (response.headWritten()) {
                abort(problem(failed));
            } else {
                response.setChunked(false);
                ProblemAnswer.send(request, problem(failed));
            }
            over();
        }

        private void over() {
            over = true;
            sending.ifPresent(Reservation::close);
        }
    }
}
