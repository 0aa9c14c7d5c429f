package dev.ashlar.etcd.server;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.access.Grants;
import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.etcd.feed.ChangePages;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.MemoryTable;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.mvcc.Table;

/** A keyspace in memory that answers at once. Any thread. */
final class MemoryBackend implements Backend {
    private final Table.Changing table = MemoryTable.empty();
    private final MvccKeyspace keyspace;
    private final Load load;
    private final ChangePages pages;
    private final AtomicInteger problemChecks = new AtomicInteger();
    private final AtomicBoolean failsNextRead = new AtomicBoolean();
    private final Set<Runnable> listeners = new CopyOnWriteArraySet<>();
    private volatile long bytesWhenDefragmented = -1;
    private final AtomicInteger asked = new AtomicInteger();
    private volatile Future<Void> answersWaitFor = Future.succeededFuture();
    private volatile Function<ChangeQuery, Future<Changes>> reader = this::read;
    private volatile boolean isTokenRemoved;
    private volatile long quotaBytes;
    private volatile long listBytesMax = Long.MAX_VALUE;
    private volatile Runnable afterPart = () -> {};
    private volatile boolean hasMajority = true;

    private volatile boolean hasLeader = true;
    private volatile boolean knowsRights = true;
    private volatile boolean isCutOff;
    private volatile long shownRevisionMax = Long.MAX_VALUE;
    private volatile CompletableFuture<Void> readsWaitFor = CompletableFuture.completedFuture(null);

    MemoryBackend() throws IOException {
        this(Budget.ofHeap());
    }

    MemoryBackend(Budget budget) throws IOException {
        load = EtcdLoad.ofStore(budget).ofKeyspace(0);
        pages = new ChangePages(load, query -> reader.apply(query), this::revision, this::listen);
        keyspace = MvccKeyspace.open(table, 0);
    }

    void put(String key, String value) {
        run(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build());
    }

    void delete(String key) {
        run(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    /** One step of the deletion of compacted versions. */
    void clean() throws IOException {
        synchronized (keyspace) {
            keyspace.apply(
                    KeyspaceCommand.newBuilder()
                            .setCleaning(Cleaning.getDefaultInstance())
                            .build(),
                    0);
        }
    }

    Applied run(Message request) {
        Applied applied;
        synchronized (keyspace) {
            try {
                Optional<KeyspaceCommand.Builder> command = RequestMapper.command(request);
                applied = command.isPresent()
                        ? keyspace.apply(command.get().build(), 0)
                        : RequestMapper.read(Keyspace.view(table, 0), request, 0);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
        listeners.forEach(Runnable::run);
        return applied;
    }

    @Override
    public Future<ByteString> ask(Method method, Message request, Caller caller) {
        if (!hasLeader) {
            return Future.failedFuture(EtcdError.NO_LEADER.exception());
        }
        try {
            Applied applied = run(request);
            if (applied.encodedKvs().size() > listBytesMax) {
                throw EtcdError.ANSWER_TOO_LARGE.exception();
            }
            asked.incrementAndGet();
            return answersWaitFor.map(Answers.encode(header(applied.revision()), applied));
        } catch (EtcdException refused) {
            return Future.failedFuture(refused);
        }
    }

    @Override
    public Future<ByteString> part(RangeRequest request, Caller caller) {
        synchronized (keyspace) {
            try {
                Applied part = Keyspace.view(table, 0).part(request);
                afterPart.run();
                return Future.succeededFuture(Answers.encode(header(part.revision()), part));
            } catch (IOException | EtcdException refused) {
                return Future.failedFuture(refused);
            }
        }
    }

    /** Refuses larger ranges, as a store with a small heap does. */
    void limitLists(long bytes) {
        listBytesMax = bytes;
    }

    /** Has a task run after each part of a range was read. */
    void afterPart(Runnable task) {
        afterPart = task;
    }

    /** Writes the values of the first keys, one after the other. */
    @Override
    public Future<Void> snapshot(Caller caller, OutputStream out) {
        Context loop = Vertx.currentContext();
        return loop.executeBlocking(() -> {
            try (out) {
                for (KeyValue saved : keysAfter(ByteString.EMPTY)) {
                    saved.getValue().writeTo(out);
                }
            }
            return null;
        });
    }

    private List<KeyValue> keysAfter(ByteString last) throws IOException {
        synchronized (keyspace) {
            return keyspace.keysAfter(last);
        }
    }

    @Override
    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    @Override
    public StatusResponse status() {
        synchronized (keyspace) {
            return StatusResponse.newBuilder()
                    .setLeader(1)
                    .setDbSize(keyspace.bytes())
                    .setDbSizeQuota(quotaBytes)
                    .build();
        }
    }

    /** The cleaning takes a step after each call, as if a leader proposed them meanwhile. */
    @Override
    public long leaseLeftMs(long lease) {
        return 0;
    }

    @Override
    public boolean isCleaning() {
        synchronized (keyspace) {
            try {
                boolean isCleaning = keyspace.needsCleaning();
                clean();
                return isCleaning;
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    @Override
    public Future<Void> defragment() {
        bytesWhenDefragmented = status().getDbSize();
        return Future.succeededFuture();
    }

    long bytesWhenDefragmented() {
        return bytesWhenDefragmented;
    }

    /** Sets the quota that the status shows. */
    void quota(long bytes) {
        quotaBytes = bytes;
    }

    /** Makes every request for the newest revision fail from now on. */
    void loseMajority() {
        hasMajority = false;
    }

    @Override
    public Future<MemberListResponse> members(Caller caller) {
        return Future.succeededFuture(MemberListResponse.getDefaultInstance());
    }

    @Override
    public boolean isDeleted() {
        return false;
    }

    @Override
    public Optional<EtcdError> problem() {
        Optional<EtcdError> problem = hasLeader ? Optional.empty() : Optional.of(EtcdError.NO_LEADER);
        problemChecks.incrementAndGet();
        return problem;
    }

    @Override
    public long revision() {
        synchronized (keyspace) {
            return Math.min(shownRevisionMax, keyspace.revision());
        }
    }

    @Override
    public Future<Long> current() {
        return hasMajority && hasLeader
                ? Future.succeededFuture(revision())
                : Future.failedFuture(EtcdError.NO_LEADER.exception());
    }

    @Override
    public Future<Long> caughtUp() {
        return current();
    }

    @Override
    public ChangePages changes() {
        return pages;
    }

    private Future<Changes> read(ChangeQuery query) {
        return Vertx.currentContext().executeBlocking(() -> {
            readsWaitFor.join();
            if (failsNextRead.getAndSet(false)) {
                throw EtcdError.NO_LEADER.exception();
            }
            return changes(query);
        });
    }

    Changes changes(ChangeQuery query) {
        synchronized (keyspace) {
            try {
                return keyspace.changes(query);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    /** Replaces the source from which watches read their pages. */
    void readBy(Function<ChangeQuery, Future<Changes>> source) {
        reader = source;
    }

    int listeners() {
        return listeners.size();
    }

    @Override
    public boolean knowsRights() {
        return knowsRights;
    }

    @Override
    public boolean isCutOff() {
        return isCutOff;
    }

    void cutOff() {
        isCutOff = true;
    }

    void knowsRights(boolean value) {
        knowsRights = value;
    }

    void hasLeader(boolean value) {
        hasLeader = value;
    }

    /** How often {@link #problem} was called. */
    int problemChecks() {
        return problemChecks.get();
    }

    /** Lets {@link #revision} lag behind the changes that can be read, as on a store without a replica. */
    void showRevision(long max) {
        shownRevisionMax = max;
    }

    void failNextRead() {
        failsNextRead.set(true);
    }

    void pauseReads() {
        readsWaitFor = new CompletableFuture<>();
    }

    void resumeReads() {
        readsWaitFor.complete(null);
    }

    private Runnable listen(Runnable task) {
        listeners.add(task);
        return () -> listeners.remove(task);
    }

    @Override
    public Load load() {
        return load;
    }

    @Override
    public boolean asksForTokens() {
        return false;
    }

    @Override
    public Grants grants(Caller caller) {
        if (isTokenRemoved) {
            throw EtcdError.INVALID_TOKEN.exception();
        }
        return Grants.ALL;
    }

    void removeToken() {
        isTokenRemoved = true;
    }

    /** Lets calls for the leader wait until {@code release} is complete. Returns their number so far. */
    AtomicInteger holdAnswers(Future<Void> release) {
        answersWaitFor = release;
        return asked;
    }
}
