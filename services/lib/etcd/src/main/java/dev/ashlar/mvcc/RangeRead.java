package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeRequest.SortOrder;
import dev.ashlar.etcd.proto.RangeRequest.SortTarget;
import dev.ashlar.etcd.proto.RangeResponse;

/**
 * Execution of one range request. Values are read only for the keys in the response, unless the response is sorted by
 * value.
 */
final class RangeRead {
    /** What a key costs in memory beside its bytes. */
    static final int KEY_OVERHEAD_BYTES = 64;
    /** Limits for the partial response that {@link #part} returns. */
    private static final int PART_KEYS = 10_000;

    private static final long PART_BYTES = 1 << 20;

    /** Limit for the copies of values that a search holds before the budget has counted them. */
    private static final long COPIED_BYTES_MAX = 1 << 20;

    private final Versions versions;
    private final ReadBudget budget;
    private final RangeRequest request;
    private final KeyRange range;
    private List<Versions.Found> found = new ArrayList<>();
    private long count;
    private long partBytes;
    private long copiedBytes;

    private RangeRead(Versions versions, ReadBudget budget, RangeRequest request) {
        this.versions = versions;
        this.budget = budget;
        this.request = request;
        this.range = new KeyRange(request.getKey(), request.getRangeEnd());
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

    /**
     * Returns the first keys of a range, about a mebibyte of them, and whether there are more. Does not count the keys
     * of the range.
     */
    static RangeResponse.Builder part(Versions versions, ReadBudget budget, RangeRequest request) throws IOException {
        return new RangeRead(versions, budget, request).part();
    }

    private RangeResponse.Builder part() throws IOException {
        long most = Math.min(limit(request), PART_KEYS);
        RangeResponse.Builder answer = RangeResponse.newBuilder();
        visit(one -> {
            if (found.size() == most || partBytes >= PART_BYTES) {
                answer.setMore(true);
                return false;
            }
            partBytes +=
                    request.getKeysOnly() ? one.key().size() : one.version().getBytes();
            budget.retain(one.key().size());
            return found.add(kept(one));
        });
        return add(found, answer);
    }

    /**
     * Returns the form in which a found key is kept. The copy of its value is dropped for {@code keys_only}, and beyond
     * {@link #COPIED_BYTES_MAX}.
     */
    private Versions.Found kept(Versions.Found one) {
        copiedBytes += one.version().getValue().size();
        return request.getKeysOnly() || copiedBytes > COPIED_BYTES_MAX
                ? new Versions.Found(one.key(), Versions.withoutValue(one.version()))
                : one;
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
        // Without sorting and filters, the first keys are the response, and the others are only counted.
        long needed = request.getCountOnly()
                ? 0
                : isInOrder(request) && !isFiltered(request) ? limit(request) : Long.MAX_VALUE;
        Versions.Visitor take = one -> {
            if (found.size() < needed) {
                budget.bytes(one.key().size() + KEY_OVERHEAD_BYTES);
                found.add(kept(one));
            }
            count++;
            return true;
        };
        visit(take);
        answer.setCount(count);
        if (request.getCountOnly()) {
            return List.of();
        }
        boolean whole = found.size() == count;
        if (isFiltered(request)) {
            found = found.stream().filter(one -> isWanted(one.version())).toList();
        }
        if (!isInOrder(request)) {
            found = found.stream().sorted(order()).toList();
        }
        int taken = (int) Math.min(limit(request), found.size());
        answer.setMore(taken < found.size() || !whole);
        return found.subList(0, taken);
    }

    private void visit(Versions.Visitor take) throws IOException {
        if (request.getRevision() > 0) {
            versions.at(request.getRevision(), range, Long.MAX_VALUE, take);
        } else if (range.isOneKey()) {
            Optional<KeyVersion> newest = versions.newest(range.key());
            if (newest.isPresent()) {
                take.visit(new Versions.Found(range.key(), newest.get()));
            }
        } else {
            versions.newestIn(range, take);
        }
    }

    static long limit(RangeRequest request) {
        return request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    }

    static boolean isInOrder(RangeRequest request) {
        return request.getSortTarget() == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND;
    }

    static boolean isFiltered(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    private boolean isWanted(KeyVersion version) {
        return isBetween(request.getMinModRevision(), version.getModRevision(), request.getMaxModRevision())
                && isBetween(
                        request.getMinCreateRevision(), version.getCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean isBetween(long min, long revision, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    private Comparator<Versions.Found> order() throws IOException {
        Comparator<ByteString> bytewise = ByteString.unsignedLexicographicalComparator();
        Comparator<Versions.Found> order =
                switch (request.getSortTarget()) {
                    case VERSION ->
                        Comparator.comparingLong(one -> one.version().getVersion());
                    case CREATE -> Comparator.comparingLong(one -> one.version().getCreateRevision());
                    case MOD -> Comparator.comparingLong(one -> one.version().getModRevision());
                    case VALUE -> {
                        Map<ByteString, ByteString> values = new HashMap<>();
                        for (Versions.Found one : found) {
                            values.put(
                                    one.key(),
                                    versions.value(one.key(), one.version()).getValue());
                        }
                        yield Comparator.comparing(one -> values.get(one.key()), bytewise);
                    }
                    default -> Comparator.comparing(Versions.Found::key, bytewise);
                };
        return request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order;
    }
}
