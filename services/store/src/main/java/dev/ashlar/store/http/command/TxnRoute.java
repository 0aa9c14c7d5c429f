package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.List;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.Fences;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;

/**
 * Serves transactions at {@code POST /v1/txn}.
 *
 * <ol>
 *   <li>The body is parsed strictly. A transaction whose keys span several shards gets 409 {@code cross_shard}.
 *   <li>The shard's leader appends the transaction to the log, or serves a read-only transaction from its state. Both
 *       are linearizable, whichever store the client calls (promise S2 in docs/architecture.md).
 *   <li>The status is 200 whether or not the comparisons held; the body says which branch ran.
 * </ol>
 */
@Singleton
public class TxnRoute {
    private final KeyScopes scopes;
    private final Commands commands;
    private final Bodies bodies;
    private final RouteSupport calls;
    private final AccessRoute access;
    private final ValueLimit valueLimit;
    private final KeyedWrites keyed;

    @Inject
    TxnRoute(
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
        scopes.on(router, HttpCall.TXN, (routing, scope) -> handle(routing.request(), scope));
    }

    private void handle(HttpServerRequest request, KeyScope scope) {
        KeyedWrites.refuseParameter(request);
        bodies.read(
                request,
                Limits.JSON_BODY_BYTES_MAX,
                body -> calls.guarded(request, () -> run(request, TxnJson.fields(body), scope)),
                refused -> calls.fail(request, refused));
    }

    private void run(HttpServerRequest request, JsonFields body, KeyScope scope) {
        KvCommand.Txn txn = TxnJson.parse(body);
        permitted(request, txn, scope);
        valueLimit.check(txn);
        int shards = scope.shards();
        int shard = shard(txn, shards);
        RouteSupport.fence(request).ifPresent(fence -> Fences.check(fence, shard, shards));
        CommandCall supported = scopes.supported(new CommandCall(
                txn, RouteSupport.idempotencyKey(request), RouteSupport.fence(request), scope.keyspace()));
        CommandCall call = keyed.arrived(supported, keyed.isReplay(request, body));
        commands.submit(shard, call, request.response()::closed, scope.author(), outcome -> {
            switch (outcome) {
                case Outcome.Failed(ApiException problem) -> calls.fail(request, shard, problem);
                case Outcome.Applied(KvResult.TxnDone done) ->
                    calls.json(request, 200, shard, done.revision(), TxnJson.response(txn, done));
                case Outcome.Applied(KvResult.Rejected(ErrorCode code, String detail)) ->
                    calls.fail(request, shard, new ApiException(code, detail));
                case Outcome.Applied(KvResult other) ->
                    throw new IllegalStateException("a transaction got the unexpected result " + other);
            }
        });
    }

    /**
     * Checks that the bearer token permits access to each key of a transaction. The access filter cannot, since the
     * keys are in the request body.
     */
    private void permitted(HttpServerRequest request, KvCommand.Txn txn, KeyScope scope) {
        for (TxnCompare compare : txn.compares()) {
            access.require(request, scope.need(new Permission.Read(compare.key())));
        }
        for (List<TxnOp> ops : List.of(txn.then(), txn.otherwise())) {
            for (TxnOp op : ops) {
                access.require(
                        request,
                        scope.need(
                                op instanceof TxnOp.Get
                                        ? new Permission.Read(op.key())
                                        : new Permission.Write(op.key())));
            }
        }
    }

    private static int shard(KvCommand.Txn txn, int shards) {
        List<String> keys = new ArrayList<>(
                txn.compares().size() + txn.then().size() + txn.otherwise().size());
        for (TxnCompare compare : txn.compares()) {
            keys.add(compare.key());
        }
        for (List<TxnOp> ops : List.of(txn.then(), txn.otherwise())) {
            for (TxnOp op : ops) {
                keys.add(op.key());
            }
        }
        String first = keys.getFirst();
        int shard = ShardHash.shardOf(first, shards);
        for (String key : keys) {
            int other = ShardHash.shardOf(key, shards);
            if (other != shard) {
                throw new ApiException(
                        ErrorCode.CROSS_SHARD,
                        "the keys '" + first + "' and '" + key + "' live in shards " + shard + " and " + other
                                + ". A transaction is limited to one shard: give its keys one {tag}, such as {order-7}/state and"
                                + " {order-7}/log. Nothing was changed");
            }
        }
        return shard;
    }
}
