package dev.ashlar.store.http;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.audit.Author;
import dev.ashlar.store.forward.LeaderClient;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.forward.command.CommandProtocol;
import dev.ashlar.store.http.command.HttpChanges;
import dev.ashlar.store.http.command.KeyedWrites;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.membership.Membership;

/**
 * Executes validated puts, renewals and deletions of one key. The {@link LeaderClient} takes the command to the log of its shard,
 * and this class turns the result into a response. Runs on the event loop of the request.
 */
@Singleton
public class Writes {
    private final LeaderClient leader;
    private final CommandProtocol commands;
    private final Membership membership;
    private final KeyedWrites keyed;

    /**
     * The state shared by all attempts at a write: the HTTP request, the lease, the author, and the start time that limits retries.
     * A write may take several attempts if, for example, {@code If-Match} lists several revisions.
     */
    private record Write(
            PendingRequest exchange, Optional<LeasedPut> leased, boolean isReplay, Author author, long beganNanos) {}

    @Inject
    Writes(LeaderClient leader, CommandProtocol commands, Membership membership, KeyedWrites keyed) {
        this.keyed = keyed;
        this.leader = leader;
        this.commands = commands;
        this.membership = membership;
    }

    /**
     * Executes a put, renewal or delete, and sends the response.
     *
     * @param leased present for a put that attaches its key to a lease
     * @param isReplay whether the request asks for the stored response only
     */
    void write(
            PendingRequest exchange, KvCommand command, Optional<LeasedPut> leased, boolean isReplay, Author author) {
        attempt(new Write(exchange, leased, isReplay, author, System.nanoTime()), command);
    }

    private void attempt(Write write, KvCommand command) {
        PendingRequest exchange = write.exchange();
        if (write.leased().isPresent()) {
            write.leased()
                    .get()
                    .send(
                            (KvCommand.Put) command,
                            result -> respond(write, command, new Result.Served<>(result, membership.name())),
                            exchange::fail);
            return;
        }
        CommandCall call;
        try {
            call = keyed.arrived(
                    new CommandCall(command, exchange.idempotencyKey(), exchange.fence(), exchange.keyspace()),
                    write.isReplay());
        } catch (ApiException refused) {
            exchange.fail(refused);
            return;
        }
        Future<Result<KvResult>> result =
                exchange.send(leader, commands, call, served -> respond(write, command, served));
        HttpChanges.follow(write.author(), call, result);
    }

    private void respond(Write write, KvCommand command, Result.Served<KvResult> served) {
        PendingRequest exchange = write.exchange();
        switch (served.value()) {
            case KvResult.Rejected rejected -> exchange.fail(rejected.code(), rejected.detail());
            case KvResult.PreconditionFailed failed -> preconditionFailed(write, command, failed);
            case KvResult.NotFound notFound ->
                exchange.fail(ErrorCode.NOT_FOUND, "there is no such key, nothing was deleted");
            case KvResult.Written written -> {
                if (exchange.claim()) {
                    HttpServerResponse response =
                            exchange.head(written.created() ? 201 : 200, served.store(), written.revision());
                    response.headers()
                            .set(HttpHeaders.ETAG, etag(written.revision()))
                            .set(HttpHeaders.CONTENT_TYPE, Headers.JSON);
                    exchange.end(body(exchange.key(), written.revision(), exchange.shard()));
                }
            }
            case KvResult.Deleted deleted -> {
                if (exchange.claim()) {
                    exchange.head(204, served.store(), deleted.revision());
                    exchange.end();
                }
            }
            case KvResult.TxnDone other -> throw otherCommand(other);
            case KvResult.BatchDone other -> throw otherCommand(other);
            case KvResult.RangeDeleted other -> throw otherCommand(other);
            case KvResult.LockHeld other -> throw otherCommand(other);
            case KvResult.LockRefused other -> throw otherCommand(other);
            case KvResult.Raised other -> throw otherCommand(other);
            case KvResult.HeldLocks other -> throw otherCommand(other);
        }
    }

    private static byte[] body(String key, long revision, int shard) {
        String body = JsonText.object(json -> {
            json.writeStringField("key", key);
            json.writeNumberField("revision", revision);
            json.writeNumberField("shard", shard);
        });
        return body.getBytes(StandardCharsets.UTF_8);
    }

    private static IllegalStateException otherCommand(KvResult result) {
        return new IllegalStateException("a write of one key got the unexpected result " + result);
    }

    private void preconditionFailed(Write write, KvCommand command, KvResult.PreconditionFailed failed) {
        PendingRequest exchange = write.exchange();
        if (exchange.hasResponded()) {
            return;
        }
        // The write failed its precondition. A Raft command checks only one revision, but the headers may allow
        // several, as in If-Match: "5", "7". If they allow the key's current revision, retry with that one as the
        // precondition.
        Optional<Precondition> another = Conditions.of(exchange.request()).preconditionAt(failed.currentRevision());
        if (another.isPresent()) {
            if (System.nanoTime() - write.beganNanos() < TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS)) {
                attempt(write, with(command, another.get()));
            } else {
                exchange.fail(
                        ErrorCode.TOO_MANY_REQUESTS,
                        "the key changes faster than the conditions can be checked. Nothing was changed");
            }
            return;
        }
        if (failed.exists()) {
            exchange.request().response().headers().set(HttpHeaders.ETAG, etag(failed.currentRevision()));
        }
        boolean createOnly = command instanceof KvCommand.Put put && put.precondition() instanceof Precondition.Absent;
        exchange.fail(
                createOnly ? ErrorCode.EXISTS : ErrorCode.REVISION_MISMATCH,
                failed.exists()
                        ? "the key exists at revision " + failed.currentRevision() + ", nothing was changed"
                        : "there is no such key, nothing was changed");
    }

    private static KvCommand with(KvCommand command, Precondition precondition) {
        return switch (command) {
            case KvCommand.Put put ->
                new KvCommand.Put(put.key(), put.value(), put.contentType(), precondition, put.ttlMs());
            case KvCommand.Renew renew -> new KvCommand.Renew(renew.key(), precondition, renew.ttlMs());
            default -> new KvCommand.Delete(((KvCommand.Delete) command).key(), precondition);
        };
    }

    static String etag(long revision) {
        return "\"" + revision + "\"";
    }
}
