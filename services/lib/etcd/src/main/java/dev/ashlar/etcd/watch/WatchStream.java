package dev.ashlar.etcd.watch;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;

import io.vertx.core.AsyncResult;
import io.vertx.core.Context;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.state.Changes;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/**
 * The watches of one client's stream.
 *
 * <ol>
 *   <li>A watch begins when this store has everything that was acknowledged before. So the client misses no change after
 *       its last answer, whichever store gave that.
 *   <li>Each revision has an answer of its own, as in etcd. What had happened before the watch began comes together, and so
 *       does what happened while the client had too much to read.
 *   <li>The changes of one revision are never split, unless the client permits fragments.
 *   <li>A progress notification says that every event up to its revision was sent: it waits until all watches of the
 *       stream are that far.
 *   <li>A client that does not read what was sent gets nothing more until it does.
 *   <li>The stream ends when this store hears nothing from the leader any more, so that the client tries another one.
 * </ol>
 *
 * <p>Belongs to one event loop.
 */
public final class WatchStream {
    /** Id in an answer that belongs to no watch, or to all of them. */
    private static final long NO_ID = -1;

    private static final int WATCHES_MAX = 10_000;
    private static final int WAITING_REQUESTS_MAX = 1_000;

    /** Client of the stream. */
    public interface Out {
        void send(WatchResponse answer);

        /** Whether the client has too much to read already. When it has read that, {@link WatchStream#proceed} is called. */
        boolean isFull();

        /** Ends the stream. */
        void fail(EtcdError error);

        /** Throws an {@link EtcdException} if the client may not send this request now. */
        void permit(WatchRequest request);
    }

    private final Backend backend;
    private final Out out;
    private final Runnable unlisten;
    private final Map<Long, Watcher> watchers = new TreeMap<>();
    private final Queue<WatchRequest> requests = new ArrayDeque<>();
    private long nextId;
    private long toldProgress;
    /** Newest revision when the client had too much to read. */
    private long late;

    private boolean handling;
    private boolean reading;
    private boolean progressWanted;
    private boolean closed;

    /** Creates a stream on the event loop of a context. */
    public WatchStream(Backend backend, Context context, Out out) {
        this.backend = backend;
        this.out = out;
        this.unlisten = backend.listen(() -> context.runOnContext(changed -> proceed()));
    }

    /** Takes a request of the client. Requests are handled in their order. */
    public void receive(WatchRequest request) {
        if (requests.size() == WAITING_REQUESTS_MAX) {
            fail(EtcdError.TOO_MANY_REQUESTS);
            return;
        }
        requests.add(request);
        handleNext();
    }

    /** Ends all watches. */
    public void close() {
        closed = true;
        backend.load().unwatch(watchers.size());
        watchers.clear();
        requests.clear();
        unlisten.run();
    }

    public boolean isClosed() {
        return closed;
    }

    /** Ends the stream with an error for the client. */
    public void fail(EtcdError error) {
        if (!closed) {
            close();
            out.fail(error);
        }
    }

    private void fail(Throwable cause) {
        fail(cause instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE);
    }

    private void handleNext() {
        WatchRequest request = closed || handling || out.isFull() ? null : requests.poll();
        if (request == null) {
            return;
        }
        handling = true;
        if (request.hasCancelRequest()) {
            cancel(request.getCancelRequest().getWatchId());
            handled();
            return;
        }
        backend.caughtUp().onComplete(revision -> {
            if (closed) {
                return;
            }
            if (revision.failed()) {
                fail(revision.cause());
                return;
            }
            if (request.hasCreateRequest()) {
                create(request, revision.result());
            } else {
                progressWanted |= request.hasProgressRequest();
            }
            handled();
        });
    }

    private void handled() {
        handling = false;
        proceed();
        handleNext();
    }

    private void create(WatchRequest whole, long revision) {
        WatchCreateRequest request = whole.getCreateRequest();
        String problem = problem(whole);
        if (!problem.isEmpty()) {
            out.send(WatchResponse.newBuilder()
                    .setHeader(backend.header(revision))
                    .setWatchId(NO_ID)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason(problem)
                    .build());
            return;
        }
        long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
        long from = request.getStartRevision() <= 0 ? revision + 1 : request.getStartRevision();
        watchers.put(id, new Watcher(request, revision, from));
        out.send(WatchResponse.newBuilder()
                .setHeader(backend.header(revision))
                .setWatchId(id)
                .setCreated(true)
                .build());
    }

    private String problem(WatchRequest whole) {
        WatchCreateRequest request = whole.getCreateRequest();
        if (Watcher.range(request).isEmpty()) {
            return "mvcc: watcher range is empty";
        }
        if (request.getStartRevision() < 0) {
            return EtcdError.COMPACTED.text();
        }
        if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        }
        if (watchers.size() == WATCHES_MAX) {
            return "ashlar: a stream has at most " + WATCHES_MAX + " watches";
        }
        return refusal(() -> out.permit(whole))
                .or(() -> refusal(backend.load()::watch))
                .map(EtcdError::text)
                .orElse("");
    }

    private static Optional<EtcdError> refusal(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (EtcdException refused) {
            return Optional.of(refused.error());
        }
    }

    private long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancel(long id) {
        if (remove(id)) {
            out.send(canceled(id, backend.revision()).build());
        }
    }

    private boolean remove(long id) {
        if (watchers.remove(id) == null) {
            return false;
        }
        backend.load().unwatch(1);
        return true;
    }

    private WatchResponse.Builder canceled(long id, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(backend.header(revision))
                .setWatchId(id)
                .setCanceled(true);
    }

    /** Sends what there is to send. */
    public void proceed() {
        if (reading || closed) {
            return;
        }
        long applied = backend.revision();
        if (out.isFull()) {
            late = applied;
            return;
        }
        OptionalLong from = watchers.values().stream()
                .mapToLong(Watcher::next)
                .filter(next -> next <= applied)
                .min();
        if (from.isPresent()) {
            reading = true;
            // A watch that is created meanwhile may need earlier changes, or more of them.
            List<Map.Entry<Long, Watcher>> readers = List.copyOf(watchers.entrySet());
            boolean before = watchers.values().stream().anyMatch(Watcher::wantsBefore);
            backend.changes(from.getAsLong(), before).onComplete(read -> changes(readers, read));
            return;
        }
        if (progressWanted && applied >= toldProgress) {
            progressWanted = false;
            out.send(progress(NO_ID, applied));
        }
        handleNext();
    }

    private WatchResponse progress(long id, long revision) {
        toldProgress = revision;
        return WatchResponse.newBuilder()
                .setHeader(backend.header(revision))
                .setWatchId(id)
                .build();
    }

    /** Tells clients that asked for it how far their silent watches are. To be called now and then. */
    public void notifyProgress() {
        long applied = backend.revision();
        watchers.forEach((id, watcher) -> {
            if (watcher.isSilent() && watcher.next() > applied && applied >= toldProgress) {
                out.send(progress(id, applied));
            }
        });
    }

    /** Ends what cannot go on: the stream, or watches that the client may not have any more. To be called now and then. */
    public void check() {
        Optional<EtcdError> problem = watchers.isEmpty() ? Optional.empty() : backend.problem();
        if (problem.isPresent()) {
            fail(problem.get());
            return;
        }
        for (long id : List.copyOf(watchers.keySet())) {
            refusal(() -> out.permit(watchers.get(id).whole())).ifPresent(refused -> {
                remove(id);
                out.send(canceled(id, backend.revision())
                        .setCancelReason(refused.text())
                        .build());
            });
        }
    }

    private void changes(List<Map.Entry<Long, Watcher>> readers, AsyncResult<Changes> read) {
        reading = false;
        if (closed) {
            return;
        }
        if (read.failed()) {
            fail(read.cause());
            return;
        }
        Changes changes = read.result();
        for (Map.Entry<Long, Watcher> reader : readers) {
            long id = reader.getKey();
            Watcher watcher = reader.getValue();
            if (out.isFull()) {
                break;
            } else if (watchers.get(id) != watcher) {
                continue;
            } else if (watcher.next() < changes.compacted()) {
                remove(id);
                out.send(canceled(id, 0).setCompactRevision(changes.compacted()).build());
            } else {
                send(id, watcher, watcher.take(changes.events(), changes.to()), changes.to());
            }
        }
        proceed();
    }

    private void send(long id, Watcher watcher, List<Event> events, long to) {
        long past = Math.max(watcher.begun(), late);
        int sent = 0;
        while (sent < events.size()) {
            long revision = revisionOf(events.get(sent));
            int end = sent + 1;
            while (end < events.size() && revisionOf(events.get(end)) <= Math.max(revision, past)) {
                end++;
            }
            sendTogether(id, watcher, events.subList(sent, end), revision <= past ? to : revision);
            sent = end;
        }
    }

    private static long revisionOf(Event event) {
        return event.getKv().getModRevision();
    }

    private void sendTogether(long id, Watcher watcher, List<Event> events, long revision) {
        int sent = 0;
        while (sent < events.size()) {
            WatchResponse.Builder part = WatchResponse.newBuilder()
                    .setHeader(backend.header(revision))
                    .setWatchId(id);
            long bytes = 0;
            do {
                Event event = events.get(sent++);
                part.addEvents(event);
                bytes += event.getSerializedSize();
            } while (sent < events.size()
                    && (!watcher.wantsFragments()
                            || bytes + events.get(sent).getSerializedSize() < Checks.REQUEST_BYTES_MAX));
            out.send(part.setFragment(sent < events.size()).build());
        }
    }
}
