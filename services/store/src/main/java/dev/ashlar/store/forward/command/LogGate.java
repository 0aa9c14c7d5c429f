package dev.ashlar.store.forward.command;

import java.io.IOException;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.replica.Replica;

/** The leader's last checks of a write with an idempotency key before the log: its age, and its budget (S4). */
final class LogGate {
    private static final KvResult TOO_OLD = new KvResult.Rejected(
            ErrorCode.NO_LEADER,
            "the write may have waited in stores for more than " + Limits.KEYED_WRITE_AGE_MS_MAX / 1_000
                    + " s. Nothing was changed; retry");
    private static final KvResult NO_ROOM = new KvResult.Rejected(
            ErrorCode.TOO_MANY_REQUESTS,
            "the responses that this keyspace has stored for idempotency keys in the last minute fill its share of the"
                    + " shard. Nothing was changed; retry later, or send batches with one Idempotency-Key");

    private LogGate() {}

    /** Submits the command of a call, or gives its callback a refusal. From any thread. */
    static void submit(Replica replica, CommandCall call, KvSubmission submission) {
        if (call.isTooOld()) {
            submission.applied(TOO_OLD);
        } else if (call.isReplay()) {
            replica.group().submit(submission.asReplay());
        } else if (call.idempotencyKey().isEmpty() || hasRoom(replica, call, submission)) {
            replica.group().submit(submission);
        } else {
            submission.applied(NO_ROOM);
        }
    }

    private static boolean hasRoom(Replica replica, CommandCall call, KvSubmission submission) {
        if (call.command() instanceof KvCommand.Txn txn && txn.readsOnly()) {
            return true;
        }
        try {
            return replica.kv()
                    .hasRoomForResponse(
                            call.keyspace(),
                            call.idempotencyKey().orElseThrow(),
                            submission.envelope().stampMs());
        } catch (IOException unreadable) {
            return false; // Only a keyspace beyond its budget reads.
        }
    }
}
