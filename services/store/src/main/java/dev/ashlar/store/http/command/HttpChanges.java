package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;

import dev.ashlar.store.audit.Author;
import dev.ashlar.store.audit.Change;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.command.TxnResult;

/**
 * Derives the {@link Change}s of the HTTP API's puts, deletions and transactions from their results. It follows the
 * commands and not the response, so that a client cannot avoid the change log by disconnecting.
 */
public final class HttpChanges {
    private final List<Change> found = new ArrayList<>();

    private HttpChanges() {}

    /** Logs the changes of a command when it ends. */
    public static void follow(Author author, CommandCall call, Future<Result<KvResult>> result) {
        if (author.isLogged()) {
            author.follow(result, done -> of(List.of(call), done.map(one -> List.of(one))));
        }
    }

    /** Logs the changes of several commands, whose results have the same order. */
    static void follow(Author author, List<CommandCall> calls, Future<List<Result<KvResult>>> results) {
        author.follow(results, done -> of(calls, done));
    }

    private static List<Change> of(List<CommandCall> calls, AsyncResult<List<Result<KvResult>>> done) {
        HttpChanges changes = new HttpChanges();
        for (int i = 0; i < calls.size(); i++) {
            KvCommand command = calls.get(i).command();
            if (done.failed() || isUnknown(done.result().get(i))) {
                changes.possible(command);
            } else if (done.result().get(i) instanceof Result.Served<KvResult> served) {
                changes.applied(command, served.value());
            }
        }
        return changes.found;
    }

    private static boolean isUnknown(Result<KvResult> result) {
        return result instanceof Result.Failed<KvResult>(Failure failure) && failure.kind() == Failure.Kind.UNKNOWN;
    }

    private void applied(KvCommand command, KvResult result) {
        switch (result) {
            case KvResult.Written written
            when command instanceof KvCommand.Put put -> put(put.key(), written.revision());
            case KvResult.Deleted(long revision) -> deletion(BatchItem.key(command), revision);
            case KvResult.BatchDone(List<KvResult> results)
            when command instanceof KvCommand.Batch(List<KvCommand> writes) -> {
                for (int i = 0; i < writes.size(); i++) {
                    applied(writes.get(i), results.get(i));
                }
            }
            case KvResult.TxnDone done
            when command instanceof KvCommand.Txn txn ->
                applied(done.succeeded() ? txn.then() : txn.otherwise(), done.results());
            default -> {}
        }
    }

    private void applied(List<TxnOp> steps, List<TxnResult> results) {
        for (int i = 0; i < steps.size(); i++) {
            if (results.get(i) instanceof TxnResult.Written written) {
                put(steps.get(i).key(), written.revision());
            } else if (results.get(i) instanceof TxnResult.Deleted(long revision) && revision != 0) {
                deletion(steps.get(i).key(), revision);
            }
        }
    }

    private void possible(KvCommand command) {
        switch (command) {
            case KvCommand.Put put -> put(put.key(), Change.UNKNOWN);
            case KvCommand.Delete delete -> deletion(delete.key(), Change.UNKNOWN);
            case KvCommand.Batch batch -> batch.writes().forEach(this::possible);
            case KvCommand.Txn txn -> {
                txn.then().forEach(this::possible);
                txn.otherwise().forEach(this::possible);
            }
            default -> {}
        }
    }

    private void possible(TxnOp step) {
        switch (step) {
            case TxnOp.Put put -> put(put.key(), Change.UNKNOWN);
            case TxnOp.Delete(String key) -> deletion(key, Change.UNKNOWN);
            case TxnOp.Get _ -> {}
        }
    }

    private void put(String key, long revision) {
        found.add(new Change.Put(ByteString.copyFromUtf8(key), 0, revision));
    }

    private void deletion(String key, long revision) {
        found.add(new Change.Deletion(ByteString.copyFromUtf8(key), revision));
    }
}
