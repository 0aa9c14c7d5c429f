package dev.ashlar.etcd.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.mvcc.EncodedRange;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.RangeOptions;
import dev.ashlar.mvcc.ReadBudget;

/**
 * The keys of a large, sorted response, without their values. Transactions of gets then read the values in that order. One
 * thread at a time.
 */
final class SortedKeys {
    /** Limits for one transaction. */
    private static final int BATCH_KEYS = 1_000;

    private static final int BATCH_BYTES = 1 << 20;

    /** What an entry costs in memory beside its key. */
    private static final int ENTRY_BYTES = 64;

    /** @param bytes size of the key with its value in the response */
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and smaller than a ByteString.
    private record Entry(byte[] key, long rank, int bytes) {}

    private final RangeRequest request;
    private final Reservation memory;
    private final List<Entry> entries = new ArrayList<>();
    private int next;

    /** @param memory grows with the keys; the caller closes it */
    SortedKeys(RangeRequest request, Reservation memory) {
        this.request = request;
        this.memory = memory;
    }

    /** Adds the next keys in their own order. Throws when there is no room for them. */
    void add(EncodedRange part) {
        long[] bytes = {0};
        try {
            part.forEach(encoded -> {
                KeyValue kv = KeyValue.parseFrom(encoded);
                long rank = RangeOptions.rank(
                        request, entries.size(), kv.getVersion(), kv.getCreateRevision(), kv.getModRevision());
                int size = CodedOutputStream.computeByteArraySize(RangeResponse.KVS_FIELD_NUMBER, encoded);
                entries.add(new Entry(kv.getKey().toByteArray(), rank, size));
                bytes[0] += kv.getKey().size() + ENTRY_BYTES;
            });
        } catch (IOException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
        if (memory.amount() + bytes[0] > 2 * ReadBudget.readBytesMax()) {
            throw EtcdError.ANSWER_TOO_LARGE.exception();
        }
        if (!memory.tryGrow(bytes[0])) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
    }

    /** Sorts the keys, and drops those beyond the limit. Returns the size of the others in the response. */
    long sort() {
        entries.sort(Comparator.comparingLong(Entry::rank));
        entries.subList((int) Math.min(RangeOptions.limit(request), entries.size()), entries.size())
                .clear();
        return entries.stream().mapToLong(Entry::bytes).sum();
    }

    boolean hasNext() {
        return next < entries.size();
    }

    /** The transaction that reads the next keys. Any replica that has the revision can serve it. */
    TxnRequest next(long revision) {
        TxnRequest.Builder gets = TxnRequest.newBuilder();
        long bytes = 0;
        do {
            Entry entry = entries.get(next++);
            bytes += entry.bytes();
            gets.addSuccess(RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder()
                            .setKey(UnsafeByteOperations.unsafeWrap(entry.key()))
                            .setRevision(revision)
                            .setKeysOnly(request.getKeysOnly())
                            .setSerializable(true)));
        } while (hasNext()
                && gets.getSuccessCount() < BATCH_KEYS
                && bytes + entries.get(next).bytes() <= BATCH_BYTES);
        return gets.build();
    }

    /** The keys that such a transaction has read, as the field {@code kvs} of a range response. */
    static ByteString kvsOf(TxnResponse response) {
        RangeResponse.Builder all = RangeResponse.newBuilder();
        response.getResponsesList()
                .forEach(get -> all.addAllKvs(get.getResponseRange().getKvsList()));
        return all.build().toByteString();
    }
}
