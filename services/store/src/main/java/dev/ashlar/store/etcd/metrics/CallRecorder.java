package dev.ashlar.store.etcd.metrics;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.access.call.Kind;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.server.Call;
import dev.ashlar.etcd.server.CallListener;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.api.RequestMetrics;
import dev.ashlar.store.api.RequestMetrics.MethodMeters;
import dev.ashlar.store.api.RequestMetrics.Outcome;
import dev.ashlar.store.audit.AccessLog;
import dev.ashlar.store.audit.ChangeAudit;
import dev.ashlar.store.audit.KeySpan;
import dev.ashlar.store.etcd.adapter.EtcdBackend;
import dev.ashlar.store.etcd.admin.KeyspaceAudit;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

/** Records each call of etcd's API in the metrics, the audit trail, the change log and the access log. On event loops. */
@Singleton
public class CallRecorder implements CallListener {
    /** A client that gives up a call for keys after this time has met a slow cluster, not changed its mind. */
    private static final long PATIENCE_NANOS = 1_000_000_000;

    private static final String API = "etcd";
    private static final String NO_METHOD = "other";

    /** The calls that can change keys. The change log has their range deletions too, if it covers their keyspace. */
    private static final Set<Method> WRITES = EnumSet.of(
            Method.PUT,
            Method.DELETE_RANGE,
            Method.TXN,
            Method.LEASE_REVOKE,
            Method.LOCK,
            Method.UNLOCK,
            Method.CAMPAIGN,
            Method.PROCLAIM,
            Method.RESIGN);

    private final LocalKeyspaces local;
    private final KeyspaceAudit audit;
    private final ChangeAudit changes;
    private final AccessLog accessLog;
    private final EtcdMetricsPage page;
    private final MethodMeters[] byMethod;
    private final MethodMeters unserved;
    private final Map<Backend, GrpcStats> byKeyspace = new ConcurrentHashMap<>();

    /** The senders of audited calls in flight. The login by which a sender is known may end before its call does. */
    private final Map<Call, Actor> actors = new ConcurrentHashMap<>();

    @Inject
    CallRecorder(
            LocalKeyspaces local,
            RequestMetrics metrics,
            KeyspaceAudit audit,
            ChangeAudit changes,
            AccessLog accessLog,
            EtcdMetricsPage page) {
        this.local = local;
        this.audit = audit;
        this.changes = changes;
        this.accessLog = accessLog;
        this.page = page;
        this.byMethod = Arrays.stream(Method.values())
                .map(method -> metrics.of(API, GrpcStats.methodName(method), kind(method)))
                .toArray(MethodMeters[]::new);
        this.unserved = metrics.of(API, NO_METHOD, Kind.OTHER);
    }

    /** Creates the series of the calls for keys. */
    public void start() {
        Arrays.stream(Method.values())
                .filter(method -> kind(method).countsAsLoad())
                .forEach(method -> byMethod[method.ordinal()].startAtZero());
    }

    /** Drops the counts of deleted keyspaces. */
    public void forgetDeleted() {
        byKeyspace.keySet().removeIf(Backend::isDeleted);
    }

    static Kind kind(Method method) {
        return switch (method) {
            case RANGE -> Kind.GET;
            case RANGE_STREAM -> Kind.SCAN;
            case PUT -> Kind.PUT;
            case DELETE_RANGE -> Kind.DELETE;
            case TXN -> Kind.TXN;
            case WATCH, OBSERVE -> Kind.WATCH;
            default -> method.by() == Method.By.WAITING ? Kind.LOCK : Kind.OTHER;
        };
    }

    /** The outcome of a call, in the words of the HTTP API. Only faults of the cluster are failures. */
    static Outcome outcome(Method method, Optional<EtcdError> error, long nanos) {
        if (error.isEmpty()) {
            return Outcome.OK;
        }
        boolean isStream = method.by() == Method.By.STREAM;
        return switch (error.get()) {
            case CANCELED, DEADLINE_EXCEEDED ->
                kind(method).countsAsLoad() && !isStream && nanos >= PATIENCE_NANOS
                        ? Outcome.UNKNOWN
                        : Outcome.CANCELED;
            // A planned stop ends all streams, and their clients go on at another store.
            case STOPPING -> isStream ? Outcome.CANCELED : Outcome.UNAVAILABLE;
            case TIMEOUT -> Outcome.UNKNOWN;
            case TOO_MANY_REQUESTS -> Outcome.THROTTLED;
            case COMPACTED -> Outcome.PRECONDITION;
            case UNREADABLE -> Outcome.ERROR;
            default ->
                switch (error.get().code()) {
                    case UNAVAILABLE -> Outcome.UNAVAILABLE;
                    case NOT_FOUND -> Outcome.NOT_FOUND;
                    // The errors of locks and elections have the code UNKNOWN.
                    case FAILED_PRECONDITION, UNKNOWN -> Outcome.PRECONDITION;
                    default -> Outcome.REFUSED;
                };
        };
    }

    @Override
    public void began(Call call) {
        Method method = call.method().orElseThrow();
        stats(call.keyspace().orElseThrow()).began(method);
        if (KeyspaceAudit.concerns(method.request()) || accessLog.isOn()) {
            actors.put(call, actor(call));
        }
    }

    @Override
    public Caller.Listener requestListener(Call call) {
        return isInChangeLog(call)
                ? changes.author(API, keyspace(call).orElseThrow().name(), actor(call), call.exchange()::header)
                : Caller.Listener.NONE;
    }

    private boolean isInChangeLog(Call call) {
        return changes.isOn()
                && WRITES.contains(call.method().orElseThrow())
                && changes.covers(keyspace(call).orElseThrow().name());
    }

    @Override
    public void ended(Call call, Optional<EtcdError> error, long nanos) {
        Outcome outcome = measure(call, error, nanos);
        Actor known = actors.isEmpty() ? null : actors.remove(call);
        if (call.request().filter(KeyspaceAudit::concerns).isPresent()
                && call.result().isPresent()
                && !isInChangeLog(call)) {
            audit.follow(
                    keyspace(call).orElseThrow().name(),
                    call.request().orElseThrow(),
                    known == null ? actor(call) : known,
                    call.result().orElseThrow());
        }
        if (accessLog.isOn()) {
            AccessLog.Request logged = new AccessLog.Request(
                    API,
                    call.method().map(GrpcStats::methodName).orElse(NO_METHOD),
                    call.exchange().path(),
                    keyspace(call).map(EtcdBackend::name).orElse(""),
                    call.request().map(CallRecorder::keys).orElse(KeySpan.NONE),
                    known == null ? actor(call) : known,
                    call.exchange()::header);
            accessLog.write(logged, GrpcStats.codeName(GrpcStats.codeNumber(error)), outcome.label(), nanos);
        }
    }

    private Outcome measure(Call call, Optional<EtcdError> error, long nanos) {
        if (call.method().isEmpty()) {
            unserved.record(Outcome.REFUSED, nanos, false);
            return Outcome.REFUSED;
        }
        Method method = call.method().orElseThrow();
        Outcome outcome = outcome(method, error, nanos);
        if (method.by() == Method.By.STREAM) {
            byMethod[method.ordinal()].count(outcome);
        } else {
            byMethod[method.ordinal()].record(outcome, nanos, kind(method).countsAsLoad());
        }
        if (call.keyspace().isPresent()) {
            stats(call.keyspace().orElseThrow()).ended(method, error, nanos);
        }
        return outcome;
    }

    @Override
    public String metrics(Backend keyspace) {
        return page.of((EtcdBackend) keyspace, stats(keyspace));
    }

    private GrpcStats stats(Backend keyspace) {
        return byKeyspace.computeIfAbsent(keyspace, first -> new GrpcStats());
    }

    private static Optional<EtcdBackend> keyspace(Call call) {
        return call.keyspace().map(EtcdBackend.class::cast);
    }

    private Actor actor(Call call) {
        return audit.actor(call.caller(), keyspace(call).flatMap(keyspace -> users(keyspace.name())));
    }

    private Optional<AuthRow> users(String keyspace) {
        return local.replica()
                .map(replica -> replica.kv().keyspaces())
                .flatMap(all ->
                        Optional.ofNullable(all.byName().get(keyspace)).flatMap(entry -> all.get(entry.getNumber())))
                .map(Seen::auth);
    }

    private static KeySpan keys(Message request) {
        return switch (request) {
            case RangeRequest range -> KeySpan.range(range.getKey(), range.getRangeEnd());
            case PutRequest put -> KeySpan.range(put.getKey(), ByteString.EMPTY);
            case DeleteRangeRequest deletion -> KeySpan.range(deletion.getKey(), deletion.getRangeEnd());
            default -> KeySpan.NONE;
        };
    }
}
