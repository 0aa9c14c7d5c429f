package dev.ashlar.store.etcd.adapter;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Answers;

/**
 * Keeps the serializable reads of one keyspace from being older than an earlier response of this store. A member of etcd
 * applies a write before it responds, so its clients read their own writes. A store relays the leader's response, and its
 * replica may lack that revision while the leadership moves. Any thread.
 */
final class MonotonicReads {
    private final LongFunction<Future<Void>> applied;
    private final AtomicLong newest = new AtomicLong();

    /** @param applied completes when the local replica has a revision, and fails if that takes long */
    MonotonicReads(LongFunction<Future<Void>> applied) {
        this.applied = applied;
    }

    /** Notes the revision of an encoded response that a client gets. */
    void responded(ByteString response) {
        long revision = Answers.revisionOf(response);
        if (revision > newest.get()) {
            newest.accumulateAndGet(revision, Math::max);
        }
    }

    /**
     * Runs a serializable read, and runs it again once the replica has caught up if its result is too old. Such a read
     * needs no majority, so a replica that cannot catch up serves what it has, and later reads do not wait for it again.
     */
    Future<ByteString> read(Supplier<Future<ByteString>> read) {
        long needed = newest.get();
        return read.get()
                .compose(response -> Answers.revisionOf(response) >= needed
                        ? Future.succeededFuture(response)
                        : applied.apply(needed).transform(waited -> {
                            if (waited.failed()) {
                                newest.compareAndSet(needed, 0);
                            }
                            return read.get();
                        }));
    }
}
