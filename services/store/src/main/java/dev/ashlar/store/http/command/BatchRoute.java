package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;

import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.Fences;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.Keys;

/**
 * {@code POST /v1/batch}, in two formats.
 *
 * <ol>
 *   <li>JSON: all items are parsed before the first is applied, and an invalid item refuses the whole request. The
 *       status is 200 if every item succeeded, and 207 otherwise. With an {@code Idempotency-Key}, the items of each
 *       shard are one command, with one stored response.
 *   <li>{@code application/x-ndjson}: any number of items, one on each line. The results stream back in the same order
 *       while items still arrive. Reading pauses while too many writes are in flight, or the client reads no results.
 *       An invalid or forbidden line gets an error with its line number and, if readable, its key, and the stream
 *       continues. A revoked token ends it.
 * </ol>
 */
@Singleton
public class BatchRoute {

    /**
     * Size limit for one line of an NDJSON batch. It fits the largest value in base64, the longest key with every
     * character escaped, and the field names.
     */
    private static final int LINE_BYTES_MAX = Limits.VALUE_BYTES_MAX / 3 * 4 + 6 * Limits.KEY_BYTES_MAX + 2_048;

    private final KeyScopes scopes;
    private final Commands commands;
    private final Bodies bodies;
    private final RouteSupport calls;
    private final AccessRoute access;
    private final ValueLimit valueLimit;
    private final KeyedWrites keyed;

    @Inject
    BatchRoute(
            KeyScopes scopes,
            Commands commands,
            Bodies bodies,
            RouteSupport calls,
            AccessRoute access,
            ValueLimit valueLimit,
            KeyedWrites keyed) {
        this.keyed = keyed;
        this.scopes = scopes;
        this.commands = commands;
        this.bodies = bodies;
        this.calls = calls;
        this.access = access;
        this.valueLimit = valueLimit;
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.BATCH, (routing, scope) -> handle(routing.request(), scope));
    }

    private void handle(HttpServerRequest request, KeyScope scope) {
        KeyedWrites.refuseParameter(request);
        Optional<FencingToken> fence = RouteSupport.fence(request);
        String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
        if (Headers.isLines(type)) {
            if (RouteSupport.idempotencyKey(request).isPresent()) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT,
                        "a streamed batch has no Idempotency-Key; give each item an idempotency_key");
            }
            bodies.check(request);
            Reservation slot = ConnectionMemory.of(request)
                    .account()
                    .tryReserve(Resource.BATCH_STREAMS, 1)
                    .orElseThrow(() -> new ApiException(
                            ErrorCode.TOO_MANY_REQUESTS,
                            "too many batches are streamed at the moment. Nothing was changed",
                            1_000));
            new Stream(request, scope, fence, slot).start();
        } else {
            bodies.read(
                    request,
                    Limits.JSON_BODY_BYTES_MAX,
                    body -> calls.guarded(request, () -> document(request, body, scope, fence)),
                    refused -> calls.fail(request, refused));
        }
    }

    private void document(HttpServerRequest request, byte[] body, KeyScope scope, Optional<FencingToken> fence) {
        JsonFields document = JsonFields.parse(body, "the batch", Set.of("items", KeyedWrites.REPLAY));
        if (!document.has("items")) {
            throw document.refusal("it has no 'items'");
        }
        boolean restores = QueryString.findFlag(request.query(), "restore");
        Precondition absent = restores ? Precondition.RESTORED : Precondition.ABSENT;
        List<CommandCall> items = new ArrayList<>();
        for (JsonFields item : document.objects("items", Limits.BATCH_ITEMS_MAX, BatchItem.FIELDS)) {
            try {
                items.add(BatchItem.parse(item, fence, absent));
            } catch (ApiException refused) {
                throw new ApiException(
                        refused.code(),
                        "nothing was written, since " + item.named() + " is refused: " + refused.getMessage());
            }
        }
        boolean isReplay = keyed.isReplay(request, document);
        Optional<String> key = RouteSupport.idempotencyKey(request);
        key.ifPresent(given -> checkKeyed(given, items));
        if (keyed.takesBatches()) {
            request.response().putHeader(Headers.KEYED_ITEMS_MAX, Integer.toString(Limits.KEYED_BATCH_ITEMS_MAX));
        }
        if (items.isEmpty()) {
            calls.json(request, 200, BatchItem.document(List.of()));
            return;
        }
        boolean isLimited = !valueLimit.exempts(request, body, items);
        Document batch =
                new Document(request, key.isEmpty() ? submitter(scope) : submitter(scope, key, isReplay), items.size());
        for (int i = 0; i < items.size(); i++) {
            offer(request, batch.pipe, items.get(i), 0, scope, i == 0 || key.isPresent(), isLimited);
        }
        if (key.isEmpty()) {
            batch.pipe.send();
        } else {
            // A retry must be the same command, so the rate limit cannot take single items out of it.
            scope.chargeWrites(items.size() - 1);
            batch.pipe.sendUndivided();
        }
    }

    /** Throws unless a batch with these items can have this idempotency key. */
    private void checkKeyed(String key, List<CommandCall> items) {
        keyed.requireBatches();
        Keys.checkIdempotencyKey(key);
        if (items.stream().anyMatch(item -> item.idempotencyKey().isPresent())) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "a batch has an Idempotency-Key, or its items have an idempotency_key, but not both. Nothing was"
                            + " changed");
        }
        KvCommand.Batch.checkSize(items.stream().map(CommandCall::command).toList());
    }

    /**
     * Authorizes and validates one write of a batch, and queues it for its key's shard. A refusal fails only that write
     * and not the batch, since the Java client combines the puts of unrelated callers in one batch.
     *
     * @param isCounted whether the rate limit has counted the write already, as it has the first with the HTTP request
     * @param isLimited whether the {@link ValueLimit} applies; false if the batch restores a backup
     */
    private void offer(
            HttpServerRequest request,
            BatchPipe pipe,
            CommandCall item,
            long line,
            KeyScope scope,
            boolean isCounted,
            boolean isLimited) {
        String key = BatchItem.key(item.command());
        int shard = ShardHash.shardOf(key, scope.shards());
        CommandCall call;
        try {
            // Authorize each key here. The access filter cannot, since the keys of a batch are in the request body.
            access.require(request, scope.need(new Permission.Write(key)));
            if (isLimited) {
                valueLimit.check(item.command());
            }
            item.fence().ifPresent(fence -> Fences.check(fence, shard, scope.shards()));
            call = keyed.arrived(scopes.supported(item.in(scope.keyspace())), /* isReplay= */ false);
            if (!isCounted) {
                scope.countWrite();
            }
        } catch (ApiException refused) {
            pipe.refused(new BatchPipe.Origin(line, key), refused);
            return;
        }
        pipe.offer(shard, line, call);
    }

    private BatchPipe.Submit submitter(KeyScope scope) {
        return (shard, writes, done) -> commands.submit(shard, writes, scope.author(), done);
    }

    /** Submits the writes of a shard as one command under the idempotency key of their batch. */
    private BatchPipe.Submit submitter(KeyScope scope, Optional<String> key, boolean isReplay) {
        return (shard, writes, done) -> {
            KvCommand batch = new KvCommand.Batch(
                    writes.stream().map(CommandCall::command).toList());
            CommandCall call = new CommandCall(batch, key, writes.getFirst().fence(), scope.keyspace());
            commands.submit(
                    shard,
                    keyed.arrived(call, isReplay),
                    LeaderClient.NEVER_CANCELLED,
                    scope.author(),
                    outcome -> done.accept(outcomes(outcome, writes.size())));
        };
    }

    private static List<Outcome> outcomes(Outcome ofBatch, int writes) {
        return ofBatch instanceof Outcome.Applied(KvResult.BatchDone(List<KvResult> results))
                ? results.stream().<Outcome>map(Outcome.Applied::new).toList()
                : Collections.nCopies(writes, ofBatch);
    }

    /** A JSON batch, whose results are sent as one document. */
    private final class Document {
        private final HttpServerRequest request;
        private final List<BatchItem.Result> results = new ArrayList<>();
        private final BatchPipe pipe;
        private final int items;

        Document(HttpServerRequest request, BatchPipe.Submit submit, int items) {
            this.request = request;
            this.pipe = new BatchPipe(submit, this::onResult, () -> {});
            this.items = items;
        }

        private void onResult(BatchPipe.Origin origin, Outcome outcome) {
            results.add(new BatchItem.Result(origin, outcome));
            if (results.size() == items) {
                int status = results.stream().anyMatch(BatchItem.Result::isFailure) ? 207 : 200;
                calls.json(request, status, BatchItem.document(results));
            }
        }
    }

    /** A streamed batch, whose items and results are JSON lines. Confined to its event loop. */
    private final class Stream {
        private final HttpServerRequest request;
        private final HttpServerResponse response;
        private final KeyScope scope;
        private final Optional<FencingToken> fence;
        private final Lines lines = new Lines(LINE_BYTES_MAX);
        private final BatchPipe pipe;
        private final List<BatchItem.Result> unsent = new ArrayList<>();
        private final Account account;
        private final Reservation memory;
        private final Reservation slot;
        private boolean begun;
        private boolean ended;
        private boolean over;

        Stream(HttpServerRequest request, KeyScope scope, Optional<FencingToken> fence, Reservation slot) {
            this.slot = slot;
            this.request = request;
            this.response = request.response();
            this.scope = scope;
            this.fence = fence;
            this.pipe = new BatchPipe(submitter(scope), this::onResult, this::flush);
            this.account = ConnectionMemory.of(request).account();
            this.memory = account.empty(Resource.REQUEST_BYTES);
        }

        void start() {
            response.setChunked(true)
                    .putHeader(HttpHeaders.CONTENT_TYPE, Headers.NDJSON)
                    .closeHandler(gone -> over());
            response.exceptionHandler(broken -> over());
            request.exceptionHandler(broken -> over());
            request.handler(this::more);
            request.endHandler(end -> {
                ended = true;
                lines.end(this::line);
                pipe.send();
                flush();
            });
            bodies.sendContinue(request);
            access.onRevocation(request, scope.path(HttpCall.BATCH.path()), this::revoked);
        }

        /** Refuses the next line, and ends the response after the results of the earlier lines. */
        private void revoked(ApiException why) {
            if (over || ended) {
                return;
            }
            ended = true;
            pipe.refused(new BatchPipe.Origin(lines.number(), ""), why);
            request.handler(discarded -> {}).endHandler(null).resume();
            pipe.send();
            flush();
        }

        private void more(Buffer piece) {
            if (over || ended) {
                return;
            }
            if (!lines.take(piece, this::line)) {
                ended = true;
                pipe.refused(
                        new BatchPipe.Origin(lines.number(), JsonFields.keyIn(lines.cutOff())),
                        new ApiException(
                                ErrorCode.VALUE_TOO_LARGE,
                                "a line has more than " + LINE_BYTES_MAX + " bytes; nothing after it is read"));
                request.handler(discarded -> {});
            }
            pipe.send();
            applyBackpressure();
        }

        private void line(byte[] line) {
            if (over) {
                return;
            }
            if (!begun && JsonFields.isWide(line)) {
                // The batch has one item per line, but looks like UTF-16 or UTF-32, which cannot be split at line feed
                // bytes. No item has been applied yet, so the request can still be refused as a whole.
                over();
                response.setChunked(false);
                calls.fail(
                        request,
                        new ApiException(
                                ErrorCode.INVALID_ARGUMENT,
                                "the lines are not UTF-8 but look like UTF-16 or UTF-32, as some shells write files. Nothing"
                                        + " was written: convert them first"));
                return;
            }
            begun = true;
            try {
                CommandCall call = BatchItem.parse(
                        JsonFields.parse(line, "the line", BatchItem.FIELDS), fence, Precondition.ABSENT);
                offer(request, pipe, call, lines.number(), scope, lines.number() == 1, /* isLimited= */ true);
            } catch (ApiException refused) {
                pipe.refused(new BatchPipe.Origin(lines.number(), JsonFields.keyIn(line)), refused);
            }
        }

        private void onResult(BatchPipe.Origin origin, Outcome outcome) {
            unsent.add(new BatchItem.Result(origin, outcome));
        }

        private void flush() {
            if (over) {
                return;
            }
            if (!unsent.isEmpty()) {
                response.write(Buffer.buffer(BatchItem.lines(unsent)));
                unsent.clear();
            }
            if (ended && pipe.isEmpty()) {
                response.end();
                over();
            } else {
                applyBackpressure();
            }
        }

        /**
         * Pauses reading the request body while too many writes are in flight, the memory budget is exhausted, or the
         * client is not consuming the response. Resumes reading otherwise.
         */
        private void applyBackpressure() {
            if (over || ended) {
                return;
            }
            // Charge the pending writes to the memory budget unconditionally, since they are already in memory. Pause
            // reading if the budget cannot fit another NDJSON line, unless no write is pending: only a finishing write
            // would resume the reading.
            memory.resize(2 * pipe.bytes());
            boolean hasRoom = pipe.isEmpty() || account.hasRoom(Resource.REQUEST_BYTES, LINE_BYTES_MAX);
            if (response.writeQueueFull()) {
                request.pause();
                response.drainHandler(drained -> applyBackpressure());
            } else if (!hasRoom || pipe.full()) {
                request.pause();
            } else {
                request.resume();
            }
        }

        private void over() {
            if (!over) {
                over = true;
                pipe.stop();
                memory.close();
                slot.close();
            }
        }
    }
}
