package dev.ashlar.store.http.command;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.vertx.core.Future;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.etcd.server.Leases;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.http.LeaseCalls;
import dev.ashlar.store.kv.command.LockHolder;
import dev.ashlar.store.kv.row.LockKeys;

/**
 * The reads and changes of one lock's {@link LockKeys}, as calls of etcd's API with the rights of one HTTP request.
 * Every change may be repeated. Futures fail with an {@link ApiException}. Runs on the event loop of the request.
 */
final class LockQueue {
    /** TTL of a waiter's lease: the longest time for which a waiter that has gone delays the next one. */
    private static final long WAITING_TTL_S = 5;

    private static final long SECOND_MS = 1_000;

    /**
     * Who stands before all waiters.
     *
     * @param text the value of {@code NAME.lock}; empty for an entry
     */
    record Front(Kind kind, String owner, String key, long revision, long lease, String text) {
        enum Kind {
            /** A holder with {@code NAME.lock}. */
            HTTP,
            /** A holder of etcd's API. */
            ETCD,
            /** A waiter of the HTTP API that has not claimed the lock yet. */
            WAITER
        }

        /** The fencing token; 0 for a waiter. */
        long token() {
            return kind == Kind.WAITER ? 0 : revision;
        }
    }

    /** A hold of the HTTP API whose TTL has just begun. */
    record Renewed(Front hold, long ttlMs) {}

    /**
     * The lock at one revision.
     *
     * @param entries the waiters and any holder of etcd's API, oldest first, without values
     * @param place the key of the entry of the owner for whom the lock was read
     */
    record State(Optional<Front> hold, List<KeyValue> entries, Optional<KeyValue> place) {
        /** The key that must go before the owner's turn can come; empty when the turn has come. */
        Optional<String> blocker() {
            long own = place.map(KeyValue::getCreateRevision).orElse(Long.MAX_VALUE);
            return entries.reversed().stream()
                    .filter(entry -> entry.getCreateRevision() < own)
                    .findFirst()
                    .map(entry -> entry.getKey().toStringUtf8())
                    .or(() -> hold.map(Front::key));
        }
    }

    private final LeaseCalls calls;
    private final String name;
    private final ByteString lockKey;

    LockQueue(LeaseCalls calls, String name) {
        this.calls = calls;
        this.name = name;
        this.lockKey = bytes(LockKeys.keyOf(name));
    }

    // ---- Reads

    /** Reads {@code NAME.lock}. */
    Future<Optional<Front>> hold() {
        return get(lockKey).map(this::holdIn);
    }

    /** Reads the holder, or else the first waiter. */
    Future<Optional<Front>> front() {
        return hold().compose(hold -> hold.isPresent() ? Future.succeededFuture(hold) : read("").compose(this::front));
    }

    Future<Optional<Front>> front(State state) {
        if (state.hold().isPresent() || state.entries().isEmpty()) {
            return Future.succeededFuture(state.hold());
        }
        KeyValue first = state.entries().getFirst();
        return get(first.getKey())
                .compose(found -> found.getKvsCount() == 0 || found.getKvs(0).getLease() != first.getLease()
                        ? front()
                        : Future.succeededFuture(Optional.of(frontOf(found.getKvs(0)))));
    }

    private Front frontOf(KeyValue entry) {
        Optional<String> waiter = LockKeys.waiterIn(name, entry.getValue().toByteArray(), entry.getLease());
        return new Front(
                waiter.isPresent() ? Front.Kind.WAITER : Front.Kind.ETCD,
                waiter.orElseGet(() -> LockKeys.etcdOwner(entry.getLease())),
                entry.getKey().toStringUtf8(),
                entry.getCreateRevision(),
                entry.getLease(),
                "");
    }

    Future<State> read(String owner) {
        TxnRequest.Builder both = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(lockKey)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder()
                                .setKey(bytes(name + "/"))
                                .setRangeEnd(bytes(name + "0"))
                                .setKeysOnly(true)));
        ByteString place = placeOf(owner);
        return txn(both).map(read -> {
            List<KeyValue> below = read.getResponses(1).getResponseRange().getKvsList();
            return new State(
                    holdIn(read.getResponses(0).getResponseRange()),
                    below.stream()
                            .filter(key -> LockKeys.lockOfEntry(key.getKey().toByteArray(), key.getLease())
                                    .equals(Optional.of(name)))
                            .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                            .toList(),
                    below.stream().filter(key -> key.getKey().equals(place)).findFirst());
        });
    }

    private Optional<Front> holdIn(RangeResponse read) {
        return read.getKvsList().stream().findFirst().map(key -> {
            String owner = LockKeys.ownerIn(key.getValue().toByteArray())
                    .filter(_ -> key.getLease() != 0)
                    .orElseThrow(() -> new ApiException(
                            ErrorCode.CONFLICT,
                            "the key '" + lockKey.toStringUtf8() + "' is not a lock, since it lacks a lease or an"
                                    + " owner. Nothing was changed; delete the key, or give the lock another name"));
            return hold(
                    owner,
                    key.getCreateRevision(),
                    key.getLease(),
                    key.getValue().toStringUtf8());
        });
    }

    private Front hold(String owner, long token, long lease, String text) {
        return new Front(Front.Kind.HTTP, owner, lockKey.toStringUtf8(), token, lease, text);
    }

    /** Adds the remaining time, rounded up to the whole seconds in which a lease reports it. */
    Future<LockHolder> holder(Front front) {
        LeaseTimeToLiveRequest read =
                LeaseTimeToLiveRequest.newBuilder().setID(front.lease()).build();
        return call(Method.LEASE_TIME_TO_LIVE, read, LeaseTimeToLiveResponse.parser())
                .map(lease -> new LockHolder(
                        front.owner(), front.token(), Math.min(lease.getTTL() + 1, lease.getGrantedTTL()) * SECOND_MS));
    }

    // ---- Waiting

    /** Gives an owner an entry at the end of the queue, unless it has one. The caller reads whether that worked. */
    Future<?> enter(String owner) {
        long lease = LockKeys.waitingLease(name, owner);
        ByteString place = placeOf(owner);
        return grant(lease, WAITING_TTL_S)
                .mapEmpty()
                .recover(failed ->
                        is(failed, ErrorCode.EXISTS) ? keepAlive(lease).mapEmpty() : Future.failedFuture(failed))
                .compose(_ -> txn(
                        TxnRequest.newBuilder().addCompare(createdAt(place, 0)).addSuccess(put(place, owner, lease))))
                .recover(failed ->
                        is(failed, ErrorCode.LEASE_NOT_FOUND) ? Future.succeededFuture() : Future.failedFuture(failed));
    }

    /** Renews a waiter's lease, and returns whether it still exists. */
    Future<Boolean> stay(String owner) {
        return keepAlive(LockKeys.waitingLease(name, owner)).map(ttlS -> ttlS > 0);
    }

    /** Ends a waiter's lease. Never fails, since that lease soon expires anyway. */
    Future<?> leave(String owner) {
        return revoke(LockKeys.waitingLease(name, owner)).otherwiseEmpty();
    }

    // ---- Holding

    /**
     * Takes the lock for an owner whose turn has come. Empty if its entry has changed, as when its lease has expired,
     * or if a client of 0.7.0 has created {@code NAME.lock}.
     */
    Future<Optional<Renewed>> claim(String owner, KeyValue place, long ttlMs) {
        StringBuilder value = new StringBuilder();
        JsonText.appendObject(value, json -> {
            json.writeStringField("owner", owner);
            json.writeStringField("id", UUID.randomUUID().toString());
        });
        String text = value.toString();
        return grant(0, Math.ceilDiv(ttlMs, SECOND_MS)).compose(lease -> attach(
                        lease.getID(),
                        TxnRequest.newBuilder()
                                .addCompare(createdAt(lockKey, 0))
                                .addCompare(Compare.newBuilder()
                                        .setKey(place.getKey())
                                        .setTarget(Compare.CompareTarget.MOD)
                                        .setModRevision(place.getModRevision()))
                                .addSuccess(put(place.getKey(), owner, lease.getID()))
                                .addSuccess(put(lockKey, text, lease.getID())))
                .map(done -> done.map(revision ->
                        new Renewed(hold(owner, revision, lease.getID(), text), lease.getTTL() * SECOND_MS))));
    }

    /** Restarts the TTL of a hold. Empty if the hold has ended or changed since it was read. */
    Future<Optional<Renewed>> renew(Front hold, long ttlMs) {
        return keepAlive(hold.lease()).compose(ttlS -> {
            if (ttlS <= 0) {
                return Future.succeededFuture(Optional.empty());
            }
            return ttlS * SECOND_MS < ttlMs
                    ? lengthen(hold, ttlMs)
                    : Future.succeededFuture(Optional.of(new Renewed(hold, ttlS * SECOND_MS)));
        });
    }

    /** The TTL of a lease is fixed, so the keys move to a new lease. A holder of 0.7.0 has no entry to move. */
    private Future<Optional<Renewed>> lengthen(Front hold, long ttlMs) {
        ByteString place = placeOf(hold.owner());
        return grant(0, Math.ceilDiv(ttlMs, SECOND_MS)).compose(lease -> attach(
                        lease.getID(),
                        TxnRequest.newBuilder()
                                .addCompare(createdAt(lockKey, hold.revision()))
                                .addCompare(leasedBy(lockKey, hold.lease()))
                                .addSuccess(put(lockKey, hold.text(), lease.getID()))
                                .addSuccess(RequestOp.newBuilder()
                                        .setRequestTxn(TxnRequest.newBuilder()
                                                .addCompare(leasedBy(place, hold.lease()))
                                                .addSuccess(put(place, hold.owner(), lease.getID())))))
                .compose(done -> done.isEmpty()
                        ? Future.succeededFuture(Optional.empty())
                        : revoke(hold.lease())
                                .otherwiseEmpty()
                                .map(Optional.of(new Renewed(
                                        hold(hold.owner(), hold.revision(), lease.getID(), hold.text()),
                                        lease.getTTL() * SECOND_MS)))));
    }

    /**
     * Runs a transaction that attaches keys to a new lease, and returns its revision if the comparisons held. Revokes
     * the lease if it is certain to have no keys.
     */
    private Future<Optional<Long>> attach(long lease, TxnRequest.Builder txn) {
        return txn(txn).map(done -> Optional.of(done.getHeader().getRevision()).filter(_ -> done.getSucceeded()))
                .recover(failed -> is(failed, ErrorCode.LEASE_NOT_FOUND)
                        ? Future.succeededFuture(Optional.empty())
                        : Future.failedFuture(failed))
                .andThen(done -> {
                    if (done.failed()
                            ? !is(done.cause(), ErrorCode.TIMEOUT)
                            : done.result().isEmpty()) {
                        revoke(lease);
                    }
                });
    }

    /** Ends a hold, and returns the revision of that; empty if the hold has ended since it was read. */
    Future<Optional<Long>> release(Front hold) {
        if (hold.kind() == Front.Kind.HTTP) {
            return revoke(hold.lease());
        }
        // The lease of an etcd client is its session, which may have other keys.
        ByteString entry = bytes(hold.key());
        return txn(TxnRequest.newBuilder()
                        .addCompare(createdAt(entry, hold.revision()))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setKey(entry))))
                .map(done -> Optional.of(done.getHeader().getRevision()).filter(_ -> done.getSucceeded()));
    }

    // ---- Calls of etcd's API

    private Future<RangeResponse> get(ByteString key) {
        return call(Method.RANGE, RangeRequest.newBuilder().setKey(key).build(), RangeResponse.parser());
    }

    private Future<TxnResponse> txn(TxnRequest.Builder txn) {
        return call(Method.TXN, txn.build(), TxnResponse.parser());
    }

    /** @param lease 0 for a random one */
    private Future<LeaseGrantResponse> grant(long lease, long ttlS) {
        LeaseGrantRequest grant = Leases.withId(
                LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlS).build());
        return call(Method.LEASE_GRANT, grant, LeaseGrantResponse.parser());
    }

    /** Returns the TTL of the lease in seconds; 0 if it has ended. */
    private Future<Long> keepAlive(long lease) {
        LeaseKeepAliveRequest alive =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        return call(Method.LEASE_KEEP_ALIVE, alive, LeaseKeepAliveResponse.parser())
                .map(LeaseKeepAliveResponse::getTTL);
    }

    private Future<Optional<Long>> revoke(long lease) {
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        return call(Method.LEASE_REVOKE, revoke, LeaseRevokeResponse.parser())
                .map(revoked -> Optional.of(revoked.getHeader().getRevision()))
                .recover(failed -> is(failed, ErrorCode.LEASE_NOT_FOUND)
                        ? Future.succeededFuture(Optional.empty())
                        : Future.failedFuture(failed));
    }

    private <R> Future<R> call(Method method, Message request, Parser<R> parser) {
        return calls.ask(method, request, parser).recover(failed -> {
            EtcdError error = failed instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
            return Future.failedFuture(
                    switch (error) {
                        case LEASE_EXISTS -> new ApiException(ErrorCode.EXISTS, "the lease exists");
                        case TIMEOUT ->
                            new ApiException(
                                    ErrorCode.TIMEOUT,
                                    "the leader did not confirm the request, so its outcome is unknown. Send it again");
                        case ANSWER_TOO_LARGE, TOO_MANY_KEYS ->
                            new ApiException(
                                    ErrorCode.CONFLICT,
                                    "too many keys begin with '" + name + "/' to find the lock's waiters among them."
                                            + " Nothing was changed; give locks a prefix of their own");
                        default -> calls.problem(method, request, failed);
                    });
        });
    }

    static boolean is(Throwable failed, ErrorCode code) {
        return failed instanceof ApiException problem && problem.code() == code;
    }

    private ByteString placeOf(String owner) {
        return bytes(LockKeys.entryOf(name, LockKeys.waitingLease(name, owner)));
    }

    /** @param revision 0 for a key that does not exist */
    private static Compare.Builder createdAt(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(revision);
    }

    private static Compare.Builder leasedBy(ByteString key, long lease) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.LEASE)
                .setLease(lease);
    }

    private static RequestOp.Builder put(ByteString key, String value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(bytes(value))
                        .setLease(lease));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
