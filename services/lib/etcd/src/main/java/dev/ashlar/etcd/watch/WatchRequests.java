package dev.ashlar.etcd.watch;

import java.util.ArrayDeque;
import java.util.Queue;

import dev.ashlar.common.admission.Load;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** Queue of the requests of a stream that wait for their turn, with their reserved memory. Belongs to one event loop. */
final class WatchRequests {
    /** Length from which no more requests are read from the client. */
    static final int READY_BELOW = 1_000;

    /** So many requests are part of the stream itself, so that it can cancel watches while the budget is used up. */
    private static final int UNCOUNTED = 16;

    private static final int ENTRY_BYTES = 32;

    sealed interface Request {}

    record Create(Watcher watcher) implements Request {}

    /** A request for a watch for which there is no memory. */
    record Refused(EtcdError error) implements Request {}

    record Cancel(long id) implements Request {}

    record Progress() implements Request {}

    private final Load load;
    private final Queue<Request> queue = new ArrayDeque<>();
    private final Reservation entries;

    WatchRequests(Load load) {
        this.load = load;
        this.entries = load.account().empty(Resource.SESSION_BYTES);
    }

    /** Adds a request, unless it is empty. Throws an {@link EtcdException} when there is no memory even to refuse it. */
    void add(WatchRequest request) {
        if (!request.hasCreateRequest() && !request.hasCancelRequest() && !request.hasProgressRequest()) {
            return;
        }
        if (queue.size() >= UNCOUNTED && !entries.tryGrow(ENTRY_BYTES)) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        if (request.hasCreateRequest()) {
            queue.add(create(request.getCreateRequest()));
        } else {
            queue.add(
                    request.hasCancelRequest()
                            ? new Cancel(request.getCancelRequest().getWatchId())
                            : new Progress());
        }
    }

    private Request create(WatchCreateRequest request) {
        try {
            return new Create(new Watcher(request, load.take(Resource.SESSION_BYTES, Watcher.bytes(request))));
        } catch (EtcdException refused) {
            return new Refused(refused.error());
        }
    }

    int size() {
        return queue.size();
    }

    /** Whether the first request depends on what the leader has acknowledged. */
    boolean nextNeedsLeader() {
        return queue.peek() instanceof Create || queue.peek() instanceof Progress;
    }

    /** Takes the first request. The caller closes the watcher in it. */
    Request remove() {
        if (queue.size() > UNCOUNTED) {
            entries.release(ENTRY_BYTES);
        }
        return queue.remove();
    }

    void close() {
        for (Request request : queue) {
            if (request instanceof Create(Watcher watcher)) {
                watcher.close();
            }
        }
        queue.clear();
        entries.close();
    }
}
