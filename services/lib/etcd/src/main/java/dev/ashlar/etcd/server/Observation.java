package dev.ashlar.etcd.server;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.LeaderResponse;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.WatchCreateRequest;

/**
 * Observation of one election by one client: the client gets the leader, every value that the leader proclaims, and every
 * leader after that. Belongs to one event loop.
 */
final class Observation {
    private final Backend backend;
    private final SubCalls calls;
    private final ByteString election;
    private final MessageStream answers;
    private final Promise<Void> failed = Promise.promise();

    private Observation(Backend backend, SubCalls calls, ByteString election, MessageStream answers) {
        this.backend = backend;
        this.calls = calls;
        this.election = election;
        this.answers = answers;
    }

    /** Observes an election until that fails, or until the client has gone. */
    static Future<Void> run(Backend backend, SubCalls calls, ByteString election, MessageStream answers) {
        Observation observation = new Observation(backend, calls, election, answers);
        observation.next();
        return observation.failed.future();
    }

    private void next() {
        calls.ask(Method.RANGE, LocksAndElections.oldest(election))
                .compose(answer -> {
                    RangeResponse found = (RangeResponse) answer;
                    long revision = found.getHeader().getRevision();
                    return found.getKvsCount() == 0 ? awaitFirst(revision) : follow(found.getKvs(0), revision);
                })
                .onSuccess(left -> next())
                .onFailure(failed::tryFail);
    }

    /** Waits for a candidate in an election without any, and follows it. */
    private Future<Void> awaitFirst(long revision) {
        List<KeyValue> first = new ArrayList<>();
        WatchCreateRequest.Builder candidates = WatchCreateRequest.newBuilder()
                .setKey(LocksAndElections.begin(election))
                .setRangeEnd(LocksAndElections.end(election))
                .setStartRevision(revision + 1);
        return calls.watch(candidates, event -> {
                    if (event.getType() == Event.EventType.PUT) {
                        first.add(event.getKv());
                    }
                    return !first.isEmpty();
                })
                .compose(found -> first.isEmpty()
                        ? Future.succeededFuture()
                        : follow(first.getFirst(), first.getFirst().getModRevision()));
    }

    /** Sends the leader with every value that it proclaims, until it has left. */
    private Future<Void> follow(KeyValue leader, long revision) {
        send(leader, revision);
        return calls.watch(
                WatchCreateRequest.newBuilder().setKey(leader.getKey()).setStartRevision(revision + 1),
                event -> {
                    boolean isPut = event.getType() == Event.EventType.PUT;
                    if (isPut) {
                        send(event.getKv(), event.getKv().getModRevision());
                    }
                    return !isPut;
                },
                answers);
    }

    private void send(KeyValue leader, long revision) {
        answers.send(Answers.encode(
                        backend.header(revision),
                        LeaderResponse.newBuilder().setKv(leader).build())
                .toByteArray());
    }
}
