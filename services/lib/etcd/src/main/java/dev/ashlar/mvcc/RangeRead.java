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
 * Answer to one range request. Values are read only for keys that are part of the answer, unless they decide its order.
 */
final class RangeRead {
    /** What a key costs in memory beside its bytes. */
    private static final int KEY_OVERHEAD_BYTES = 64;
    /** Limits for a part of an answer. */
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
    /** Null unless the keys and values are to be encoded. */
    private CachedChanges cache;

    private Optional<ByteString> encodedKvs = Optional.empty();

    private RangeRead(Versions versions, ReadBudget budget, RangeRequest request) {
        this.versions = versions;
        this.budget = budget;
        this.request = request;
        this.range = new KeyRange(request.getKey(), request.getRangeEnd());
    }

    /** Runs a request whose revision, if it has one, exists. */
    static RangeResponse.Builder run(Versions versions, ReadBudget budget, RangeRequest request) throws IOException {
        return new RangeRead(versions, budget, request).run();
    }

    /** As {@link #run}, with the keys and values encoded where possible. */
    static Applied list(Versions versions, CachedChanges cache, ReadBudget budget, RangeRequest request, long revision)
            throws IOException {
        RangeRead read = new RangeRead(versions, budget, request);
        read.cache = cache;
        RangeResponse rest = read.run().build();
        return new Applied(rest, revision, read.encodedKvs.orElse(ByteString.EMPTY));
    }

    /** Answers with the first keys, about a mebibyte of them, and with whether there are more. Does not count them. */
    static RangeResponse.Builder part(Versions versions, ReadBudget budget, RangeRequest request) throws IOException {
        return new RangeRead(versions, budget, request).part();
    }

    private RangeResponse.Builder part() throws IOException {
        long most = Math.min(limit(), PART_KEYS);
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

    /** A key as the search keeps it: with the copy of its value while that is needed and there is room. */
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
        encodedKvs = cache != null ? versions.encodedValues(keys, cache) : Optional.empty();
        if (encodedKvs.isPresent()) {
            return answer;
        }
        long bytes = 0;
        for (Versions.Found one : keys) {
            bytes += one.version().getBytes();
        }
        budget.expect(bytes, keys.size());
        return answer.addAllKvs(versions.values(keys));
    }

    private RangeResponse.Builder run() throws IOException {
        // Without order and filters, the first keys are the answer, and the others only count.
        long needed = request.getCountOnly() ? 0 : isInOrder() && !isFiltered(request) ? limit() : Long.MAX_VALUE;
        Versions.Visitor take = one -> {
            if (found.size() < needed) {
                budget.bytes(one.key().size() + KEY_OVERHEAD_BYTES);
                found.add(kept(one));
            }
            count++;
            return true;
        };
        visit(take);
        RangeResponse.Builder answer = RangeResponse.newBuilder().setCount(count);
        if (request.getCountOnly()) {
            return answer;
        }
        boolean whole = found.size() == count;
        if (isFiltered(request)) {
            found = found.stream().filter(one -> isWanted(one.version())).toList();
        }
        if (!isInOrder()) {
            found = found.stream().sorted(order()).toList();
        }
        int taken = (int) Math.min(limit(), found.size());
        return add(found.subList(0, taken), answer).setMore(taken < found.size() || !whole);
    }

    private void visit(Versions.Visitor take) throws IOException {
        if (request.getRevision() > 0) {
            versions.at(request.getRevision(), range, take);
        } else if (range.isOneKey()) {
            Optional<KeyVersion> newest = versions.newest(range.key());
            newest.ifPresent(version -> take.visit(new Versions.Found(range.key(), version)));
        } else {
            versions.newestIn(range, take);
        }
    }

    private long limit() {
        return request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    }

    private boolean isInOrder() {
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
