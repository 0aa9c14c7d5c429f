package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyVersionOrBuilder;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Execution of one range request. It filters while it scans, and keeps only the keys that can still be in the response.
 * Values are read only for the keys in the response, unless the response is sorted by value.
 *
 * <p>What a command charges to its budget decides its result, so it is part of the data format: a command that sorts or
 * filters pays for every key of the range, and then for every value that it sorts. A read pays for what it keeps.
 */
final class RangeRead {
    /** What a key costs in memory beside its bytes. */
    static final int KEY_OVERHEAD_BYTES = 64;

    /** Limit for the copies of values that a search holds before the budget has counted them. */
    private static final long COPIED_BYTES_MAX = 1 << 20;

    /** Size of the keys at which a read interrupts its scan, in order to look up the values by which it sorts. */
    private static final long UNREAD_BYTES_MAX = 256 << 10;

    /**
     * A key that has passed the filters.
     *
     * @param position number of such keys before it
     * @param value empty unless the response is sorted by value
     */
    private record Candidate(Versions.Found found, long position, long rank, ByteString value) {
        long bytes() {
            return found.key().size() + KEY_OVERHEAD_BYTES + value.size();
        }
    }

    private final Versions versions;
    private final ReadBudget budget;
    private final RangeRequest request;
    private final long limit;
    private final boolean isByValue;
    private final boolean paysForAll;
    private final Comparator<Candidate> order;

    /** The first keys in the order of the response so far, with the last of them at the head. */
    private final Queue<Candidate> best;
    /** Keys whose values must be looked up before they can be sorted. */
    private final List<Candidate> unread = new ArrayList<>();

    private long count;
    private long wanted;
    private long copiedBytes;
    private long unreadBytes;
    private long keptBytes;
    private long paidBytes;

    private RangeRead(Versions versions, ReadBudget budget, RangeRequest request) {
        this.versions = versions;
        this.budget = budget;
        this.request = request;
        this.limit = RangeOptions.limit(request);
        this.isByValue = request.getSortTarget() == SortTarget.VALUE;
        this.paysForAll =
                budget.isForCommands() && (RangeOptions.isFiltered(request) || !RangeOptions.isInOrder(request));
        this.order = order().thenComparingLong(Candidate::position);
        this.best = new PriorityQueue<>(1, order.reversed());
    }

    /** Runs a request whose revision, if it has one, exists. */
    static RangeResponse.Builder run(Versions versions, ReadBudget budget, RangeRequest request) throws IOException {
        RangeRead read = new RangeRead(versions, budget, request);
        RangeResponse.Builder answer = RangeResponse.newBuilder();
        List<Versions.Found> keys = read.select(answer);
        return request.getCountOnly() ? answer : read.add(keys, answer);
    }

    /**
     * As {@link #run}, with the keys and values encoded. Returns empty if the {@linkplain ListEncoder#finish encoder}
     * does.
     */
    static Optional<Applied> encoded(
            Versions versions, ReadBudget budget, ListEncoder encoder, RangeRequest request, long revision)
            throws IOException {
        RangeResponse.Builder rest = RangeResponse.newBuilder();
        for (Versions.Found one : new RangeRead(versions, budget, request).select(rest)) {
            if (request.getKeysOnly()) {
                encoder.addWithoutValue(one.key(), one.version());
            } else {
                encoder.add(one.key(), one.version());
            }
        }
        return encoder.finish().map(kvs -> new Applied(rest.build(), revision, kvs));
    }

    private RangeResponse.Builder add(List<Versions.Found> keys, RangeResponse.Builder answer) throws IOException {
        if (request.getKeysOnly()) {
            keys.forEach(one -> answer.addKvs(Versions.keyValue(one.key(), one.version())));
            return answer;
        }
        long bytes = 0;
        for (Versions.Found one : keys) {
            bytes += one.version().getBytes();
        }
        budget.expect(bytes, keys.size());
        return answer.addAllKvs(versions.values(keys));
    }

    /** Returns the keys of the response, and sets its fields {@code count} and {@code more}. */
    private List<Versions.Found> select(RangeResponse.Builder answer) throws IOException {
        KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
        if (request.getCountOnly()) {
            answer.setCount(count(range));
            return List.of();
        }
        visit(range, this::take);
        while (unreadBytes >= UNREAD_BYTES_MAX && !range.isOneKey()) {
            KeyRange rest = range.after(unread.getLast().found().key());
            lookUpValues();
            visit(rest, this::take);
        }
        lookUpValues();
        answer.setCount(count).setMore(wanted > limit);
        return best.stream().sorted(order).map(Candidate::found).toList();
    }

    private long count(KeyRange range) throws IOException {
        if (request.getRevision() <= 0 && !range.isOneKey() && !budget.isForCommands()) {
            return versions.countNewest(range, Long.MAX_VALUE);
        }
        visit(range, (_, _) -> ++count > 0);
        return count;
    }

    private void visit(KeyRange range, Versions.Peek take) throws IOException {
        if (request.getRevision() > 0) {
            versions.at(request.getRevision(), range, Long.MAX_VALUE, one -> take.visit(one.key(), one.version()));
        } else if (range.isOneKey()) {
            Optional<KeyVersion> newest = versions.newest(range.key());
            if (newest.isPresent()) {
                take.visit(range.key(), newest.get());
            }
        } else if (budget.isForCommands()) {
            versions.newestIn(range, one -> take.visit(one.key(), one.version()));
        } else {
            versions.peekNewest(range, take);
        }
    }

    /** Returns whether the scan goes on. */
    private boolean take(ByteString key, KeyVersionOrBuilder version) {
        count++;
        if (paysForAll) {
            budget.bytes(key.size() + KEY_OVERHEAD_BYTES);
        }
        if (!RangeOptions.isWanted(request, version)) {
            return true;
        }
        long position = wanted++;
        long rank = RangeOptions.rank(
                request, position, version.getVersion(), version.getCreateRevision(), version.getModRevision());
        if (!isByValue) {
            if (best.size() < limit || rank < best.element().rank()) {
                offer(new Candidate(kept(key, version), position, rank, ByteString.EMPTY));
            }
        } else if (version.hasValue() && !budget.isForCommands()) {
            ByteString value = copy(version.getValue());
            offer(new Candidate(kept(key, version), position, rank, value));
        } else {
            unread.add(new Candidate(kept(key, version), position, rank, ByteString.EMPTY));
            unreadBytes += budget.isForCommands() ? 0 : key.size() + KEY_OVERHEAD_BYTES;
        }
        return unreadBytes < UNREAD_BYTES_MAX;
    }

    private void lookUpValues() throws IOException {
        for (Candidate one : unread) {
            Versions.Found found = one.found();
            KeyValue stored = paysForAll
                    ? versions.value(found.key(), found.version())
                    : versions.read(found.key(), found.version()).orElseThrow(() -> Versions.missing(found.version()));
            budget.lookedUp(stored.getValue().size());
            offer(new Candidate(found, one.position(), one.rank(), stored.getValue()));
        }
        unread.clear();
        unreadBytes = 0;
    }

    private void offer(Candidate candidate) {
        if (best.size() == limit) {
            if (order.compare(candidate, best.element()) > 0) {
                return;
            }
            keptBytes -= best.remove().bytes();
        }
        best.add(candidate);
        keptBytes += candidate.bytes();
        if (!paysForAll && keptBytes > paidBytes) {
            budget.bytes(keptBytes - paidBytes);
            paidBytes = keptBytes;
        }
    }

    /**
     * Returns the form in which a found key is kept. The copy of its value is dropped for {@code keys_only}, and beyond
     * {@link #COPIED_BYTES_MAX}.
     */
    private Versions.Found kept(ByteString key, KeyVersionOrBuilder version) {
        copiedBytes += version.getValue().size();
        boolean keepsValue = version.hasValue() && !request.getKeysOnly() && copiedBytes <= COPIED_BYTES_MAX;
        if (version instanceof KeyVersion.Builder peeked) {
            return new Versions.Found(
                    key, (keepsValue ? peeked.setValue(copy(peeked.getValue())) : peeked.clearValue()).build());
        }
        return new Versions.Found(key, keepsValue ? (KeyVersion) version : Versions.withoutValue((KeyVersion) version));
    }

    /** Copies a value out of the buffer of a scan. */
    private static ByteString copy(ByteString value) {
        return UnsafeByteOperations.unsafeWrap(value.toByteArray());
    }

    private Comparator<Candidate> order() {
        if (!isByValue) {
            return Comparator.comparingLong(Candidate::rank);
        }
        Comparator<Candidate> ascending = Comparator.comparing(Candidate::value, KeyRange::compare);
        return request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending;
    }
}
