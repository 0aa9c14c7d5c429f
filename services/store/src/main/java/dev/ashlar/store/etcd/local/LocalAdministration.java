package dev.ashlar.store.etcd.local;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.KeyCount;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.raft.Scope;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.replica.Replica;

/** Executes requests of stores and of the cluster's administrators on the leader. They need no etcd login. On event loops. */
@Singleton
public class LocalAdministration {
    /** The age limit of the key table, which no setting changes. */
    private static final String KEY_TABLE_RETENTION = "1h";
    /** A page of a count holds a read thread for a fraction of a second. */
    private static final int COUNTED_KEYS_MAX = 100_000;

    /** The end of the last creation or deletion of each keyspace that has one in progress. */
    private final Map<String, CompletableFuture<Void>> lastChanges = new ConcurrentHashMap<>();

    private final ThisStore store;
    private final Freshness freshness;
    private final LocalReads reads;
    private final LocalWrites writes;
    private final DeclaredRetention retention;

    @Inject
    LocalAdministration(
            ThisStore store, Freshness freshness, LocalReads reads, LocalWrites writes, DeclaredRetention retention) {
        this.store = store;
        this.freshness = freshness;
        this.reads = reads;
        this.writes = writes;
        this.retention = retention;
    }

    /** Applies a command of a store, or of an administrator of the cluster, so that no login is needed. */
    public Future<ByteString> apply(Replica replica, KeyspaceCommand command) {
        if (!command.hasCreation() && !command.hasDeletion() && !command.hasRestoration()) {
            return Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        }

        if (command.hasCreation() || command.hasDeletion()) {
            String name = command.hasCreation()
                    ? command.getCreation().getName()
                    : command.getDeletion().getName();
            return inTurn(name, () -> submit(replica, command));
        }
        return submit(replica, command);
    }

    private Future<ByteString> submit(Replica replica, KeyspaceCommand command) {
        boolean mayBeOfRestore = command.hasCreation()
                || (command.hasRestoration() && !command.getRestoration().hasCopy());
        return (mayBeOfRestore ? freshness.forRestore(replica, Scope.ALL) : freshness.confirmed(replica))
                .compose(leads -> {
                    KeyspaceCommand.Builder complete = command.toBuilder();
                    if (command.hasCreation()) {
                        complete.setCreation(completed(replica, command.getCreation()));
                    }
                    return writes.submit(replica, complete);
                })
                .map(applied -> applied.answer().toByteString());
    }

    private KeyspaceCreation completed(Replica replica, KeyspaceCreation request) {
        int format = store.format();
        if (format < DataDirectory.FORMAT_5 && RequestedLimits.storesRetention(request)) {
            // The store that received the request has heard of the finalize first. The client retries.
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        KeyspaceEntry ofNew = RequestedLimits.ofNewKeyspace(format, retention.isStoreWide());
        return RequestedLimits.completed(
                request, replica.kv().keyspaces().byName().getOrDefault(request.getName(), ofNew));
    }

    /** Runs the changes of one keyspace one after the other. A log entry sets all limits, so it could undo its predecessor. */
    private Future<ByteString> inTurn(String name, Supplier<Future<ByteString>> change) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> earlier = lastChanges.put(name, ended);
        Future<Void> turn = earlier == null
                ? Future.succeededFuture()
                : Future.fromCompletionStage(earlier, Vertx.currentContext());
        return turn.compose(_ -> change.get()).andThen(_ -> {
            lastChanges.remove(name, ended);
            ended.complete(null);
        });
    }

    /** An encoded {@code CopyStatus} with the next keys of a copy in progress, for an administrator of the cluster. */
    public Future<ByteString> copied(Replica replica, int number, CopyStep read, Asker asker) {
        return freshness
                .confirmed(replica)
                .compose(leads -> reads.scan(replica, number, asker, keyspace -> keyspace.copied(read.getAfter())));
    }

    /** The encoded {@link KeyCount} that follows a page. */
    public Future<ByteString> count(Replica replica, int number, KeyCount previous) {
        return freshness
                .forRestore(replica, number)
                .compose(leads -> reads.measure(
                        replica,
                        number,
                        keyspace -> keyspace.countAfter(previous.getLastKey(), COUNTED_KEYS_MAX).toBuilder()
                                .setBackup(keyspace.backup())
                                .build()))
                .map(count -> replica.kv()
                        .keyspaces()
                        .get(number)
                        .map(exists -> count.toByteString())
                        .orElseThrow(EtcdError.NO_KEYSPACE::exception));
    }

    /** An encoded {@link KeyspaceReport} of all keyspaces. */
    public Future<ByteString> report(Replica replica) {
        return freshness.barrier(replica, Scope.ALL).map(leads -> {
            VisibleKeyspaces keyspaces = replica.kv().keyspaces();
            KeyspaceReport.Builder report = KeyspaceReport.newBuilder()
                    .setRaftTerm(store.header(0).getRaftTerm())
                    .setKeysClosed(replica.kv().keyTable().isClosed());
            for (KeyspaceEntry entry : keyspaces.byName().values()) {
                keyspaces
                        .get(entry.getNumber())
                        .ifPresent(seen -> report.addKeyspaces(KeyspaceState.newBuilder()
                                .setName(entry.getName())
                                .setNumber(entry.getNumber())
                                .setQuotaBytes(entry.getQuotaBytes())
                                .setRequestsPerS(EtcdLoad.requestsPerS(entry))
                                .setState(state(seen))
                                .setRetention(
                                        seen.isJoined()
                                                ? KEY_TABLE_RETENTION
                                                : retention.of(entry).text())
                                .setApplyNanos(keyspaces.applyTimes().recentNanos(entry.getNumber()))
                                .setCleaning(seen.isCleaning())
                                .setRevision(seen.revision())
                                .setBytes(seen.bytes())));
            }
            return report.build().toByteString();
        });
    }

    private static String state(Seen keyspace) {
        if (!keyspace.isBeingRestored()) {
            return "ready";
        }
        return keyspace.isBeingCopied() ? "migrating" : "restoring";
    }

    /**
     * An encoded {@link StatusResponse} with the revision and the last entry of the log that this store has applied: all
     * changes that were acknowledged before are in them. It tells no keys, so nobody needs a login.
     */
    public Future<ByteString> position(Replica replica, int number) {
        return freshness.confirmed(replica, number).map(leads -> StatusResponse.newBuilder()
                .setRaftAppliedIndex(replica.kv().keyspaces().index())
                .setHeader(store.header(replica.kv()
                        .keyspaces()
                        .get(number)
                        .orElseThrow(EtcdError.NO_KEYSPACE::exception)
                        .revision()))
                .build()
                .toByteString());
    }
}
