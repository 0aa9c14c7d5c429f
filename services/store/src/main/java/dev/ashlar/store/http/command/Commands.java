package dev.ashlar.store.http.command;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;

import dev.ashlar.store.audit.Author;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.forward.command.CommandProtocol;
import dev.ashlar.store.kv.command.KvResult;

/**
 * Submits commands to their shard's leader through the {@link LeaderClient}, and reports each result as an
 * {@link Outcome}. Must be called on an event loop.
 */
@Singleton
public class Commands {
    private final LeaderClient leader;
    private final CommandProtocol protocol;

    @Inject
    Commands(LeaderClient leader, CommandProtocol protocol) {
        this.leader = leader;
        this.protocol = protocol;
    }

    /** Submits a command that is not cancelled when its client disconnects. */
    void submit(int shard, CommandCall call, Consumer<Outcome> done) {
        submit(shard, call, LeaderClient.NEVER_CANCELLED, done);
    }

    void submit(int shard, CommandCall call, BooleanSupplier isCancelled, Consumer<Outcome> done) {
        submit(shard, call, isCancelled, Author.NONE, done);
    }

    /** Submits a command whose changes belong in the change log. */
    void submit(int shard, CommandCall call, BooleanSupplier isCancelled, Author author, Consumer<Outcome> done) {
        Future<Result<KvResult>> result = leader.send(protocol, shard, call, isCancelled);
        HttpChanges.follow(author, call, result);
        result.map(Outcome::of).onSuccess(done::accept);
    }

    /** Submits commands in order. The outcomes have the same order. */
    void submit(int shard, List<CommandCall> calls, Author author, Consumer<List<Outcome>> done) {
        Future<List<Result<KvResult>>> results = leader.sendAll(protocol, shard, calls, LeaderClient.NEVER_CANCELLED);
        HttpChanges.follow(author, calls, results);
        results.onSuccess(all -> done.accept(all.stream().map(Outcome::of).toList()));
    }

    /** Submits a command to all shards concurrently. The outcomes are in the order of the shards. */
    public void submitToAll(int shards, CommandCall call, Consumer<List<Outcome>> done) {
        List<Future<Outcome>> outcomes = IntStream.range(0, shards)
                .mapToObj(shard -> leader.send(protocol, shard, call, LeaderClient.NEVER_CANCELLED)
                        .map(Outcome::of))
                .toList();
        Future.all(outcomes).onSuccess(all -> done.accept(all.list()));
    }
}
