package dev.ashlar.store.forward.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.raft.Command;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.KeyspaceHeader;
import dev.ashlar.store.forward.Protocol;
import dev.ashlar.store.forward.Protocol.Effect;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;

/** Commands of the HTTP API as requests for the leader: {@code POST /internal/v1/shards/{id}/commands}. */
@Singleton
public class CommandProtocol implements Protocol<CommandCall, KvResult> {
    /** Detail of the 400 by which every release refuses a command that it does not know. */
    public static final String UNKNOWN_COMMAND = "the body is not a valid list of commands";

    /** Header with the time that the oldest keyed write of a message has spent in stores, in milliseconds. */
    private static final String AGE = "Ashlar-Age-Ms";

    private static final Pattern NUMBER = Pattern.compile("\\d{1,12}");

    /** Compares and steps of a transaction that may share a message. */
    private static final int SHORT_TXN_ROWS = 8;

    /** Estimate for what a command has besides its values. */
    private static final int ROW_BYTES = 256;

    private final LocalCommands local;
    private final String storeName;

    @Inject
    CommandProtocol(LocalCommands local, StoreConfig config) {
        this(local, config.name());
    }

    CommandProtocol(LocalCommands local, String storeName) {
        this.local = local;
        this.storeName = storeName;
    }

    @Override
    public Effect effect(CommandCall call) {
        if (call.command() instanceof KvCommand.FindLocks
                || (call.command() instanceof KvCommand.Txn txn && txn.readsOnly())) {
            return Effect.READ;
        }
        return call.idempotencyKey().isPresent() ? Effect.IDEMPOTENT_WRITE : Effect.WRITE;
    }

    @Override
    public Optional<Future<List<Result<KvResult>>>> executeHere(int shard, List<CommandCall> calls) {
        return local.execute(shard, calls).map(told -> told.map(all -> results(shard, all, storeName)));
    }

    /** Only commands that the cluster's data format has share a message: a leader refuses all of it for one unknown command. */
    @Override
    public OptionalInt batchBytes(CommandCall call) {
        return switch (call.command()) {
            case KvCommand.Put put -> OptionalInt.of(ROW_BYTES + put.value().length);
            case KvCommand.Delete _, KvCommand.Renew _, KvCommand.Lock _, KvCommand.Unlock _ ->
                OptionalInt.of(ROW_BYTES);
            case KvCommand.Txn txn -> batchBytes(txn);
            default -> OptionalInt.empty();
        };
    }

    /** A transaction that returns values may have a large response, and one without writes waits for a thread. */
    private static OptionalInt batchBytes(KvCommand.Txn txn) {
        List<TxnOp> steps =
                Stream.concat(txn.then().stream(), txn.otherwise().stream()).toList();
        int rows = txn.compares().size() + steps.size();
        if (rows > SHORT_TXN_ROWS || steps.isEmpty() || steps.stream().anyMatch(step -> step instanceof TxnOp.Get)) {
            return OptionalInt.empty();
        }
        int bytes = rows * ROW_BYTES;
        for (TxnCompare compare : txn.compares()) {
            bytes += compare instanceof TxnCompare.Value value ? value.expected().length : 0;
        }
        for (TxnOp step : steps) {
            bytes += step instanceof TxnOp.Put(KvCommand.Put put) ? put.value().length : 0;
        }
        return OptionalInt.of(bytes);
    }

    @Override
    public boolean isUrgent(CommandCall call) {
        return call.command() instanceof KvCommand.Renew;
    }

    @Override
    public int keyspace(CommandCall call) {
        return call.keyspace().tenant();
    }

    @Override
    public boolean isTooOld(CommandCall call) {
        return call.isTooOld();
    }

    /** The time that the keyed writes of a message have spent in the store that sent it; 0 if that does not say. */
    public static long ageNanos(MultiMap headers) {
        String ageMs = headers.get(AGE);
        return ageMs == null || !NUMBER.matcher(ageMs).matches()
                ? 0
                : TimeUnit.MILLISECONDS.toNanos(Long.parseLong(ageMs));
    }

    @Override
    public Message encode(int shard, List<CommandCall> calls) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        long ageMs = 0;
        for (CommandCall call : calls) {
            ageMs = call.attempt().isPresent()
                    ? Math.max(ageMs, call.attempt().get().ageMs())
                    : ageMs;
        }
        if (ageMs > 0) {
            headers.set(AGE, Long.toString(ageMs));
        }
        return new Message(
                HttpMethod.POST,
                "/internal/v1/shards/" + shard + "/commands",
                KeyspaceHeader.set(headers, calls.isEmpty() ? 0 : keyspace(calls.getFirst())),
                Buffer.buffer(CommandWire.calls(calls)));
    }

    @Override
    public Optional<List<Result<KvResult>>> decode(
            int shard, List<CommandCall> calls, Forwarded.Answered response, String store) {
        if (response.status() == 200) {
            return CommandWire.readTold(response.body().getBytes(), calls.size())
                    .map(told -> results(shard, told, store));
        }
        // A store that has just started responds with 400 too, since it knows no shard yet.
        boolean isUnknownCommand = response.status() == 400
                && response.body().toString(StandardCharsets.UTF_8).contains(UNKNOWN_COMMAND);
        return isUnknownCommand
                ? Optional.of(Collections.nCopies(calls.size(), new Result.Failed<>(Failure.unsupported(shard))))
                : Optional.empty();
    }

    private static List<Result<KvResult>> results(int shard, List<GroupResult> told, String store) {
        List<Result<KvResult>> results = new ArrayList<>(told.size());
        for (GroupResult one : told) {
            results.add(
                    switch (one) {
                        case GroupResult.Result(KvResult result) -> result(result, store);
                        case GroupResult.Failure(Command.Failure failure) ->
                            new Result.Failed<>(Failure.of(shard, failure));
                    });
        }
        return results;
    }

    /** The shard does not remember a refusal that asks for a retry, so it says nothing about an earlier attempt. */
    private static Result<KvResult> result(KvResult result, String store) {
        if (result instanceof KvResult.Rejected(ErrorCode code, String detail)) {
            if (code == ErrorCode.TOO_MANY_REQUESTS) {
                return new Result.Failed<>(new Failure(Failure.Kind.OVERLOADED, detail));
            }
            // A migration lasts longer than a retry may wait, and its leader is the right one.
            if (code == ErrorCode.NO_LEADER && !detail.contains(ClusterView.MIGRATING)) {
                return new Result.Failed<>(new Failure(Failure.Kind.NO_LEADER, detail));
            }
        }
        return new Result.Served<>(result, store);
    }
}
