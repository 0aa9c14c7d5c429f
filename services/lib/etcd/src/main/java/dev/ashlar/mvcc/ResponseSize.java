package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.List;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

/**
 * Estimate of the keys and values in the response to a command, before it enters the log: afterwards the command cannot
 * wait for memory. Single keys and short ranges are looked up, since the writes of Kubernetes and of locks may return
 * them. Everything else counts as the worst case.
 */
public final class ResponseSize {
    private static final long KEY_VALUE_BYTES_MAX = 3 << 19;

    /** Keys that are looked up for one command. Further ones count as the worst case. */
    private static final int LOOKUPS_MAX = 128;

    private final Table table;
    private final RowKeys rows;
    /** Size of the largest put among the steps so far, since a later step may read that value. */
    private long writtenBytes;

    private int lookups;

    private ResponseSize(Table table, int keyspace) {
        this.table = table;
        this.rows = new RowKeys(keyspace);
    }

    /** The estimate in bytes; 0 for a command whose response has no keys. */
    public static long of(Table table, KeyspaceCommand command) throws IOException {
        if (!command.hasTxn() && !command.getPut().getPrevKv() && !command.hasDeleteRange()) {
            return 0;
        }
        ResponseSize size = new ResponseSize(table, command.getKeyspace());
        long bytes = command.hasTxn()
                ? size.txn(command.getTxn())
                : command.hasPut() ? size.put(command.getPut()) : size.delete(command.getDeleteRange());
        return Math.min(bytes, ReadBudget.COMMAND_BYTES_MAX);
    }

    private long txn(TxnRequest txn) throws IOException {
        long before = writtenBytes;
        long success = steps(txn.getSuccessList());
        long writtenBySuccess = writtenBytes;
        writtenBytes = before;
        long failure = steps(txn.getFailureList());
        writtenBytes = Math.max(writtenBytes, writtenBySuccess);
        return Math.max(success, failure);
    }

    private long steps(List<RequestOp> steps) throws IOException {
        long bytes = 0;
        for (RequestOp step : steps) {
            bytes += switch (step.getRequestCase()) {
                case REQUEST_PUT -> put(step.getRequestPut());
                case REQUEST_DELETE_RANGE -> delete(step.getRequestDeleteRange());
                case REQUEST_RANGE -> range(step.getRequestRange());
                case REQUEST_TXN -> txn(step.getRequestTxn());
                case REQUEST_NOT_SET -> 0;
            };
        }
        return bytes;
    }

    private long put(PutRequest put) throws IOException {
        long previous = put.getPrevKv() ? key(put.getKey()) : 0;
        writtenBytes = Math.max(writtenBytes, put.getSerializedSize());
        return previous;
    }

    private long delete(DeleteRangeRequest delete) throws IOException {
        if (!delete.getPrevKv()) {
            return 0;
        }
        return delete.getRangeEnd().isEmpty() ? key(delete.getKey()) : ReadBudget.COMMAND_BYTES_MAX;
    }

    private long range(RangeRequest range) throws IOException {
        if (range.getCountOnly()) {
            return 0;
        }
        if (range.getRangeEnd().isEmpty()) {
            return range.getRevision() > 0 ? KEY_VALUE_BYTES_MAX : key(range.getKey());
        }
        long worst = range.getLimit() > 0
                ? Math.min(range.getLimit(), Integer.MAX_VALUE) * KEY_VALUE_BYTES_MAX
                : ReadBudget.COMMAND_BYTES_MAX;
        return range.getRevision() > 0 ? worst : keys(new KeyRange(range.getKey(), range.getRangeEnd()), worst);
    }

    /** The size of a short range, such as the queue of a lock; {@code worst} for a long one. */
    private long keys(KeyRange range, long worst) throws IOException {
        long[] bytes = {writtenBytes};
        if (++lookups <= LOOKUPS_MAX) {
            try {
                new Versions(table, rows, ReadBudget.ofCommands()).newestIn(range, found -> {
                    bytes[0] += found.version().getBytes();
                    return ++lookups <= LOOKUPS_MAX;
                });
            } catch (SlowScanException unknown) {
                return worst;
            }
        }
        return lookups > LOOKUPS_MAX ? worst : Math.min(bytes[0], worst);
    }

    private long key(ByteString key) throws IOException {
        if (++lookups > LOOKUPS_MAX) {
            return KEY_VALUE_BYTES_MAX;
        }
        long stored = new Versions(table, rows, ReadBudget.ofCommands())
                .newest(key)
                .map(KeyVersion::getBytes)
                .orElse(0);
        return Math.max(stored, writtenBytes);
    }
}
