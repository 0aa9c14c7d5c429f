package dev.ashlar.etcd.server;

import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.proto.AlarmMember;
import dev.ashlar.etcd.proto.AlarmRequest;
import dev.ashlar.etcd.proto.AlarmResponse;
import dev.ashlar.etcd.proto.AlarmType;
import dev.ashlar.etcd.proto.Member;
import dev.ashlar.etcd.proto.MemberListRequest;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.EtcdError;

/** The calls with which etcd's tools look at a cluster: status, alarms and members. Belongs to one event loop. */
final class Maintenance {
    /** A small keyspace is full when less than this part of its quota is left. */
    private static final int PART_LEFT = 20;

    private static final long POLL_MS = 50;

    /** Time for which a call waits for the cleaning after a compaction. Disarming ends within etcdctl's default timeout. */
    private static final long DISARM_WAIT_MS = 4_000;

    private static final long DEFRAGMENT_WAIT_MS = 60_000;

    private final Backend backend;

    Maintenance(Backend backend) {
        this.backend = backend;
    }

    /**
     * Whether the alarm NOSPACE is raised: the largest request no longer fits, and 95 % of the quota is used. The alarm is
     * computed and not stored, so all stores agree on it and it clears itself.
     */
    boolean isFull() {
        StatusResponse status = backend.status();
        long quota = status.getDbSizeQuota();
        return !backend.isGuest()
                && quota > 0
                && quota - status.getDbSize() <= Math.min(Checks.REQUEST_BYTES_MAX, quota / PART_LEFT);
    }

    /** Responds without a leader, too: an operator needs the status most then. */
    Future<ByteString> status() {
        Future<Long> current = backend.status().getLeader() == 0
                ? Future.failedFuture(EtcdError.NO_LEADER.exception())
                : backend.current();
        return current.transform(revision -> {
            StatusResponse.Builder status = backend.status().toBuilder();
            if (revision.failed()) {
                EtcdError error = Refusals.errorOf(revision.cause());
                if (error.code() != EtcdError.Code.UNAVAILABLE) {
                    return Future.failedFuture(revision.cause());
                }
                status.addErrors(error.text());
            }
            if (isFull()) {
                status.addErrors("memberID:" + Long.toUnsignedString(member()) + " alarm:NOSPACE");
            }
            return Future.succeededFuture(
                    encoded(revision.succeeded() ? revision.result() : backend.revision(), status.build()));
        });
    }

    Future<ByteString> alarm(AlarmRequest request) {
        return switch (request.getAction()) {
            case GET ->
                backend.caughtUp().map(revision -> {
                    AlarmResponse.Builder alarms = AlarmResponse.newBuilder();
                    if (isFull() && request.getAlarm() != AlarmType.CORRUPT) {
                        alarms.addAlarms(
                                AlarmMember.newBuilder().setMemberID(member()).setAlarm(AlarmType.NOSPACE));
                    }
                    return encoded(revision, alarms.build());
                });
            // The response lists the alarms that the call has cleared: none.
            case DEACTIVATE ->
                backend.caughtUp()
                        .compose(revision -> waitWhile(() -> isFull() && backend.isCleaning(), DISARM_WAIT_MS)
                                .map(revision))
                        .map(revision -> {
                            if (isFull() && request.getAlarm() == AlarmType.NOSPACE) {
                                throw EtcdError.ALARM_STAYS.exception();
                            }
                            return encoded(revision, AlarmResponse.getDefaultInstance());
                        });
            case ACTIVATE -> Future.failedFuture(EtcdError.ALARM_NOT_RAISED.exception());
            case UNRECOGNIZED -> Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        };
    }

    /** Includes what earlier compactions free. Without a leader it works, as in etcd, on what this store has deleted so far. */
    Future<Void> defragment() {
        Future<Void> cleaned = backend.status().getLeader() == 0
                ? Future.succeededFuture()
                : backend.caughtUp().compose(revision -> waitWhile(backend::isCleaning, DEFRAGMENT_WAIT_MS));
        return cleaned.transform(done -> backend.defragment());
    }

    /** Succeeds when a condition has ended, or the time is over. */
    private static Future<Void> waitWhile(BooleanSupplier condition, long waitMs) {
        if (!condition.getAsBoolean()) {
            return Future.succeededFuture();
        }
        Promise<Void> ended = Promise.promise();
        Vertx vertx = Vertx.currentContext().owner();
        long deadline = vertx.setTimer(waitMs, late -> ended.tryComplete());
        long polls = vertx.setPeriodic(POLL_MS, poll -> {
            if (!condition.getAsBoolean()) {
                ended.tryComplete();
            }
        });
        return ended.future().onComplete(done -> {
            vertx.cancelTimer(deadline);
            vertx.cancelTimer(polls);
        });
    }

    Future<ByteString> members(MemberListRequest request, Caller caller) {
        Future<Long> revision =
                request.getLinearizable() ? backend.current() : Future.succeededFuture(backend.revision());
        return revision.compose(known -> backend.members(caller).map(members -> encoded(known, members)));
    }

    /** The members for a client that asks before it logs in, as Patroni does. It learns only the URL that it has used. */
    ByteString membersForGuest(Caller caller) {
        return encoded(
                0,
                MemberListResponse.newBuilder()
                        .addMembers(
                                Member.newBuilder().setID(1).setName("ashlar").addClientURLs(caller.url()))
                        .build());
    }

    private long member() {
        return backend.header(0).getMemberId();
    }

    private ByteString encoded(long revision, Message response) {
        return Answers.encode(backend.header(revision), response);
    }
}
