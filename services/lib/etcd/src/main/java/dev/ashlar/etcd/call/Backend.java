package dev.ashlar.etcd.call;

import java.io.OutputStream;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.common.admission.Load;
import dev.ashlar.etcd.access.Grants;
import dev.ashlar.etcd.access.Rights;
import dev.ashlar.etcd.feed.ChangePages;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/**
 * What etcd's API needs of the store that it is part of. All methods are called on an event loop, and their results come
 * on the same one. Refusals are {@link dev.ashlar.mvcc.EtcdException}s.
 */
public interface Backend {
    /** Version of etcd whose behaviour this API has. Clients choose by it what they use. */
    String VERSION = "3.6.0";

    /**
     * Serves a call of {@link Method.By#LEADER}, whichever store leads the keys. The response has its header. The leader
     * checks the caller's login, where etcd's users have logins.
     */
    Future<ByteString> ask(Method method, Message request, Caller caller);

    /**
     * The first keys of a range that pass its filters, about a mebibyte of them, as an encoded range response. The response has
     * its header and says whether there are more keys, but is not sorted and does not count the keys.
     */
    Future<ByteString> part(RangeRequest request, Caller caller);

    /**
     * Writes a snapshot of the keyspace with every change that was acknowledged before, and then closes the stream. The stream
     * is used by a thread that may wait.
     */
    Future<Void> snapshot(Caller caller, OutputStream out);

    /** Time that a lease had left at the last entry that this store has applied; 0 unless its replica is current. */
    long leaseLeftMs(long lease);

    /** Whether this store still has to delete versions that a compaction has made unreachable. */
    boolean isCleaning();

    /** Returns the disk space of the keyspace's deleted versions on this store. */
    Future<Void> defragment();

    /** Header for a response of this store. */
    ResponseHeader header(long revision);

    /** The state of this store, with the size and quota of the keyspace. It has no header and no alarms. */
    StatusResponse status();

    /** The stores, each with a URL that takes the caller's route and selects its keyspace. It has no header. */
    Future<MemberListResponse> members(Caller caller);

    /** Why watches get no changes now: this store has not heard a leader for some seconds, or the keyspace was deleted. */
    Optional<EtcdError> problem();

    /** Whether this store knows that the keyspace was deleted. */
    boolean isDeleted();

    /** Revision that this store has applied. */
    long revision();

    /** The newest revision; every change that was acknowledged before the call is included. */
    Future<Long> current();

    /** The revision that this store has applied, once it is not lower than {@link #current()}. */
    Future<Long> caughtUp();

    /** As {@link #caughtUp}, but the replica may be behind while {@link #changes} can come from the leader. */
    default Future<Long> readyToWatch() {
        return caughtUp();
    }

    /** Whether {@link #permit} can judge a watch without a leader. A new, empty replica knows no users, and permits all. */
    boolean knowsRights();

    /** Whether this store has lost a leader that other stores still have, so that its watches would miss changes. */
    boolean isCutOff();

    /** The changes of the keyspace, at least up to {@link #revision()}. */
    ChangePages changes();

    /** What the clients of the keyspace use of this store. */
    Load load();

    /** Load that a stream of a caller is a part of: who may not use the keyspace takes nothing from its clients. */
    default Load load(Caller caller) {
        try {
            var unused = grants(caller);
            return load();
        } catch (EtcdException stranger) {
            return load().strangers();
        }
    }

    /**
     * Whether this backend serves probes and logins for callers who may not use a keyspace. It has no data, and responds the
     * same whether or not the keyspace in the host name exists.
     */
    default boolean isGuest() {
        return false;
    }

    /** Whether the cluster asks for tokens of its own. */
    boolean asksForTokens();

    /** What the caller's token permits; everything in a cluster without tokens. Throws if the token is not valid. */
    Grants grants(Caller caller);

    /** Throws if the caller may not send this request, as far as this store decides that: by tokens, and for streams. */
    default void permit(Caller caller, Message request) {
        if (!Rights.permits(grants(caller), request)) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
    }
}
