package dev.ashlar.store.etcd.adapter;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.common.admission.Load;
import dev.ashlar.etcd.access.Grants;
import dev.ashlar.etcd.access.LeaseRights;
import dev.ashlar.etcd.access.UserGrants;
import dev.ashlar.etcd.access.UserLogins;
import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.feed.ChangePages;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.SnapshotRequest;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.store.etcd.local.Asker;
import dev.ashlar.store.etcd.local.HostNames;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.etcd.local.Permissions;
import dev.ashlar.store.etcd.local.ThisStore;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.replica.Replica;

/**
 * Connects etcd's API to this store, for one keyspace. Writes go to the leader. Ranges and watches read the local replica;
 * while there is none, or it is catching up, the store gets the keys, the revision and the changes from the leader.
 */
public final class EtcdBackend implements Backend {
    /** Name of the backend for {@linkplain #isGuest guests}. It asks the keyspace {@code default} whether there is a leader. */
    static final String GUEST = "";

    /** Longest time that a new watch waits to share the request for the leader's revision with other watches. */
    private static final long WATCH_BATCH_MS = 5;

    private static final RangeRequest ANY_READ = RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .build();

    private static final Set<Class<?>> CHECKED_BY_LEADER = Arrays.stream(Method.values())
            .filter(method -> method.by() == Method.By.LEADER || method == Method.LEASE_KEEP_ALIVE)
            .<Class<?>>map(method -> method.request().getClass())
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<Method> CHANGES_OF_RIGHTS = Set.of(
            Method.AUTH_ENABLE,
            Method.AUTH_DISABLE,
            Method.USER_ADD,
            Method.USER_DELETE,
            Method.USER_CHANGE_PASSWORD,
            Method.USER_GRANT_ROLE,
            Method.USER_REVOKE_ROLE,
            Method.ROLE_DELETE,
            Method.ROLE_GRANT_PERMISSION,
            Method.ROLE_REVOKE_PERMISSION);

    private final int number;
    private final String name;
    private final Load load;
    private final LeaderCalls leader;
    private final LocalKeyspaces local;
    private final ChangeFeed feed;
    private final ChangePages pages;
    private final SharedRequest<Long> watchStart = new SharedRequest<>(this::confirmWatchStart, WATCH_BATCH_MS);
    private final MonotonicReads reads;
    private final Snapshots snapshots;
    private final ThisStore store;
    private final Permissions permissions;
    /** Newest revision that the leader has told. */
    private final AtomicLong toldRevision = new AtomicLong();

    private volatile boolean gone;
    /** Size and quota as the leader has reported them, for a store without a replica. */
    private volatile KeyspaceState reported = KeyspaceState.getDefaultInstance();

    EtcdBackend(
            int number,
            String name,
            Load load,
            LeaderCalls leader,
            LocalKeyspaces local,
            ChangeFeed feed,
            Snapshots snapshots,
            ThisStore store,
            Permissions permissions) {
        this.number = number;
        this.name = name;
        this.load = load;
        this.leader = leader;
        this.local = local;
        this.feed = feed;
        this.pages = new ChangePages(
                load, query -> feed.read(number, query), this::revision, task -> local.listen(number, task));
        this.reads = new MonotonicReads(local::withinElection);
        this.snapshots = snapshots;
        this.store = store;
        this.permissions = permissions;
    }

    public String name() {
        return name;
    }

    // ---- Calls of the leader

    @Override
    public Future<ByteString> ask(Method method, Message request, Caller caller) {
        Future<ByteString> response = reads.call(request, sent -> send(method, sent, caller));
        caller.listener().asked(request, response);
        return response;
    }

    private Future<ByteString> send(Method method, Message request, Caller caller) {
        if (request instanceof AuthenticateRequest login) {
            return login(login, caller);
        }
        if (isGuest()) {
            return Future.failedFuture(guestRefusal(caller));
        }
        if (!permissions.areNeeded() || !LeaseRights.applyTo(request)) {
            Future<ByteString> response = askAs(caller, asker -> leader.ask(number, method, request, asker));
            return CHANGES_OF_RIGHTS.contains(method) ? response.compose(this::onceAppliedHere) : response;
        }
        return Future.succeededFuture()
                .compose(now -> LeaseRights.check(grants(caller), request, keys -> leaseKeys(keys, caller)))
                .compose(permitted -> leader.ask(number, method, request, asker(caller)));
    }

    /**
     * The local replica checks the rights for serializable reads and maintenance calls, so, as in etcd, a change of rights
     * is applied here before its response. The change is committed, so a replica that is behind does not fail the call.
     */
    private Future<ByteString> onceAppliedHere(ByteString response) {
        return local.isSettled() ? caughtUp().otherwiseEmpty().map(response) : Future.succeededFuture(response);
    }

    private Future<LeaseTimeToLiveResponse> leaseKeys(LeaseTimeToLiveRequest request, Caller caller) {
        return leader.ask(number, Method.LEASE_TIME_TO_LIVE, request, asker(caller))
                .map(bytes -> {
                    try {
                        return LeaseTimeToLiveResponse.parseFrom(bytes);
                    } catch (InvalidProtocolBufferException broken) {
                        throw EtcdError.UNREADABLE.exception();
                    }
                });
    }

    private Future<ByteString> login(AuthenticateRequest login, Caller caller) {
        if (permissions.areNeeded()) {
            return permissions.loginByToken(caller, login).map(response -> Answers.encode(header(0), response));
        }
        if (isGuest()) {
            return Future.failedFuture(guestRefusal(caller));
        }
        return permissions.loginByPassword(
                caller.address(),
                name,
                login,
                () -> leader.ask(number, Method.AUTHENTICATE, login, asker(caller.withToken(""))));
    }

    private EtcdException guestRefusal(Caller caller) {
        return permissions.areNeeded()
                ? EtcdError.INVALID_TOKEN.exception()
                : EtcdError.KEYSPACE_NOT_NAMED.exception(HostNames.seenIn(caller.url()));
    }

    @Override
    public Future<ByteString> part(RangeRequest request, Caller caller) {
        return reads.call(request, sent -> askAs(caller, asker -> leader.part(number, (RangeRequest) sent, asker)));
    }

    /** Whether the caller's certificate stands for one of etcd's users. A login by password takes precedence. */
    private boolean isCertifiedUser(Caller caller) {
        return !permissions.areNeeded()
                && caller.token().isEmpty()
                && !caller.certified().isEmpty();
    }

    /**
     * Sends a request to the leader. The login for a certificate comes from the local replica, which may not have applied
     * a new user yet. A refused request has changed nothing, so it is sent once more after the replica has caught up.
     */
    private <T> Future<T> askAs(Caller caller, Function<Asker, Future<T>> request) {
        Future<T> first = request.apply(asker(caller));
        if (!isCertifiedUser(caller)) {
            return first;
        }
        return first.recover(failed -> !isRefusedLogin(failed)
                ? Future.failedFuture(failed)
                : caughtUp()
                        .compose(revision -> request.apply(asker(caller)))
                        .recover(again -> Future.failedFuture(isRefusedLogin(again) ? noSuchUser(caller) : again)));
    }

    private static boolean isRefusedLogin(Throwable failed) {
        return failed instanceof EtcdException refused
                && (refused.error() == EtcdError.USER_EMPTY || refused.error() == EtcdError.INVALID_TOKEN);
    }

    private EtcdException noSuchUser(Caller caller) {
        return seen().isEmpty()
                ? EtcdError.NO_REPLICA.exception()
                : EtcdError.PERMISSION_DENIED.exception("The keyspace has no user "
                        + EtcdException.quoted(caller.certified()) + ", which the client certificate names");
    }

    /** The renewed login of one of etcd's users; empty when the caller has none. */
    private String loginOf(Caller caller) {
        if (isCertifiedUser(caller)) {
            return seen().flatMap(keyspace ->
                            UserLogins.ofCertificate(keyspace.auth(), caller.certified(), System.currentTimeMillis()))
                    .orElse("");
        }
        if (permissions.areNeeded() || caller.token().isEmpty()) {
            return "";
        }
        return seen().map(keyspace -> permissions.renewed(keyspace.auth(), caller.token()))
                .orElse(caller.token());
    }

    private Asker asker(Caller caller) {
        return new Asker(loginOf(caller), store.member(), caller.gone()::isComplete);
    }

    @Override
    public Future<Long> current() {
        return position().map(told -> told.getHeader().getRevision());
    }

    private Future<StatusResponse> position() {
        return leader.position(number).map(told -> {
            store.sawTerm(told.getHeader().getRaftTerm());
            told(Optional.of(told.getHeader().getRevision()));
            return told;
        });
    }

    /** Takes the revision that the leader has told, in place of a replica; empty when the keyspace was deleted. */
    void told(Optional<Long> revision) {
        gone = revision.isEmpty();
        revision.ifPresent(newest -> toldRevision.accumulateAndGet(newest, Math::max));
    }

    // ---- The local replica

    private Optional<Seen> seen() {
        return local.seen(number);
    }

    @Override
    public long revision() {
        long applied = seen().map(Seen::revision).orElse(0L);
        return local.isSettled() ? applied : Math.max(applied, toldRevision.get());
    }

    @Override
    public Optional<EtcdError> problem() {
        if (!local.hearsLeader()) {
            return Optional.of(EtcdError.NO_LEADER);
        }
        if (local.replica().filter(replica -> !replica.isMigrated()).isPresent() && local.isSettled()) {
            return Optional.of(EtcdError.JOINING);
        }
        if (isBeingCopied()) {
            return Optional.of(EtcdError.COPYING);
        }
        return isDeleted() ? Optional.of(EtcdError.NO_KEYSPACE) : Optional.empty();
    }

    @Override
    public boolean isDeleted() {
        return local.replica()
                .map(here -> here.kv().keyspaces().wasDeleted(number))
                .orElse(gone);
    }

    private boolean isBeingCopied() {
        return seen().filter(Seen::isBeingCopied).isPresent();
    }

    @Override
    public Future<Long> caughtUp() {
        return position().compose(this::applied).map(there -> revision());
    }

    @Override
    public Future<Long> readyToWatch() {
        return watchStart.send();
    }

    private Future<Long> confirmWatchStart() {
        return position().compose(told -> {
            long newest = told.getHeader().getRevision();
            long index = told.getRaftAppliedIndex();
            Future<Void> ready = local.isSettled() || seen().isPresent()
                    ? local.appliedSoon(index).recover(behind -> readyWhileBehind(newest, index))
                    : readyWhileBehind(newest, index);
            return ready.map(there -> {
                if (isBeingCopied()) {
                    throw EtcdError.COPYING.exception();
                }
                return Math.max(newest, revision());
            });
        });
    }

    /** Only a current replica knows the rights of etcd's users, or the end of a copy. Other watches can use the leader. */
    private Future<Void> readyWhileBehind(long newest, long index) {
        boolean hasUsers = !permissions.areNeeded()
                && seen().filter(keyspace -> keyspace.auth().getEnabled()).isPresent();
        if (hasUsers || isBeingCopied()) {
            return local.appliedForWatch(index);
        }
        Future<Void> served = permissions.areNeeded() ? Future.succeededFuture() : feed.checkServed(number, newest);
        return served.recover(
                refused -> local.replica().isPresent() ? local.appliedForWatch(index) : Future.failedFuture(refused));
    }

    @Override
    public boolean isCutOff() {
        return local.isCutOff();
    }

    @Override
    public boolean knowsRights() {
        return permissions.areNeeded() || (local.wasSettled() && seen().isPresent());
    }

    private Future<Void> applied(StatusResponse position) {
        return local.replica().isPresent() ? local.applied(position.getRaftAppliedIndex()) : Future.succeededFuture();
    }

    @Override
    public ChangePages changes() {
        return pages;
    }

    @Override
    public Future<Void> snapshot(Caller caller, OutputStream out) {
        // Like every read, this one needs a keyspace that has the keys of /v1/kv, and the rights of now.
        return ask(Method.RANGE, ANY_READ, caller).compose(served -> caughtUp()).compose(revision -> {
            Replica replica = local.replica().orElseThrow(EtcdError.NO_REPLICA::exception);
            permit(caller, SnapshotRequest.getDefaultInstance());
            return snapshots.write(replica, number, out);
        });
    }

    @Override
    public long leaseLeftMs(long lease) {
        Optional<Replica> current = local.replica().filter(_ -> local.isSettled());
        try {
            return current.isEmpty() ? 0 : current.get().kv().leaseLeftMs(number, lease);
        } catch (IOException replaced) {
            return 0;
        }
    }

    @Override
    public boolean isCleaning() {
        return seen().filter(Seen::isCleaning).isPresent();
    }

    @Override
    public Future<Void> defragment() {
        return local.defragment(number);
    }

    // ---- This store

    @Override
    public ResponseHeader header(long revision) {
        return store.header(isGuest() ? 0 : revision);
    }

    @Override
    public StatusResponse status() {
        return local.replica()
                .map(replica -> replica.kv().keyspaces())
                .map(keyspaces -> store.status(
                        keyspaces.get(number).map(Seen::bytes).orElse(0L),
                        keyspaces
                                .entry(number)
                                .map(KeyspaceEntry::getQuotaBytes)
                                .orElse(0L)))
                .orElseGet(() -> store.status(reported.getBytes(), reported.getQuotaBytes()));
    }

    void reported(KeyspaceState state) {
        reported = state;
    }

    @Override
    public Future<MemberListResponse> members(Caller caller) {
        return store.members(caller);
    }

    @Override
    public Load load() {
        return load;
    }

    @Override
    public boolean isGuest() {
        return name.equals(GUEST);
    }

    @Override
    public boolean asksForTokens() {
        return permissions.areNeeded();
    }

    @Override
    public Grants grants(Caller caller) {
        if (isGuest()) {
            throw guestRefusal(caller);
        }
        return permissions.of(caller, name);
    }

    /** With etcd's users, the local replica decides about every request that the leader does not check. */
    @Override
    public void permit(Caller caller, Message request) {
        if (permissions.areNeeded() || isGuest()) {
            Backend.super.permit(caller, request);
        } else if (!CHECKED_BY_LEADER.contains(request.getClass())) {
            seen().ifPresent(keyspace -> {
                var unused = UserGrants.permit(keyspace.auth(), request, loginOf(caller), caller.sinceMs());
            });
        }
    }
}
