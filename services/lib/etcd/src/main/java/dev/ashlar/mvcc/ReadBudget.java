package dev.ashlar.mvcc;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import dev.ashlar.common.memory.Reservation;

/**
 * Limits for the rows and bytes that one request reads. Commands need limits because all shards of a store wait while a
 * command is applied, and each replica builds its response. Their limits depend on the log alone, so every replica
 * refuses the same commands (promise S3 in docs/architecture.md).
 */
public final class ReadBudget {
    private static final int COMMAND_ROWS_MAX = 50_000;
    static final long COMMAND_BYTES_MAX = 8 << 20;
    /** Limit for the commands of a log entry together, whose responses exist at the same time. */
    private static final long ENTRY_BYTES_MAX = 32 << 20;

    private static final long READ_BYTES_MIN = 8 << 20;
    private static final long READ_BYTES_MAX = 64 << 20;
    /**
     * The response to one read may take the heap divided by this number. A response exists in three copies while it is
     * sent.
     */
    private static final long READ_SHARE = 24;

    /**
     * Rows after which a transaction that only reads begins no further range. A range that has begun may visit any number,
     * as it may outside a transaction.
     */
    static final long TXN_ROWS_MAX = 1_000_000;

    /** The same as a time, for rows that no count sees: RocksDB steps over each deleted key until it has compacted it. */
    static final long TXN_NANOS_MAX = 5_000_000_000L;

    /** Size of a looked-up value that takes as long as a row of a scan. */
    private static final int ROW_WORTH_BYTES = 512;

    /** Rows of a scan that take as long as a lookup. */
    private static final int LOOKUP_ROWS = 8;

    /** Rows after which a read checks that its client still waits. Short reads never check. */
    private static final int CHECK_EVERY_ROWS = 1_024;

    /** A read holds its bytes as a message and encoded, and objects for each key and each value. */
    private static final int READ_COPIES = 2;

    private static final int OBJECT_BYTES = 128;
    /** The most that a read reserves, as a multiple of the limit for its response. */
    private static final int RESERVED_MAX_FACTOR = 3;

    private static final long GROWTH_BYTES_MIN = 4 << 10;
    private static final long GROWTH_BYTES_MAX = 1 << 20;
    /** A read that has found no room asks for this many times what it needed so far, so that few attempts fail. */
    private static final int RETRY_FACTOR = 2;

    private final long rowsMax;
    private final long bytesMax;
    private long entryBytes;
    private long rows;
    private long bytes;
    /** Lookups for sorting, as the rows that would have taken as long. */
    private long lookupRows;

    private BooleanSupplier isAbandoned = () -> false;

    /** Null for commands, which never depend on the memory of one store. */
    private Reservation memory;

    private long neededBytes;

    /** Time since the read began; 0 without a clock, as for commands. */
    private LongSupplier elapsedNanos = () -> 0;

    private ReadBudget(long rowsMax, long bytesMax) {
        this.rowsMax = rowsMax;
        this.bytesMax = bytesMax;
    }

    static ReadBudget ofCommands() {
        return new ReadBudget(COMMAND_ROWS_MAX, COMMAND_BYTES_MAX);
    }

    /** Limits for reads outside the log: only the memory of this process matters. */
    static ReadBudget ofReads() {
        return new ReadBudget(Long.MAX_VALUE, readBytesMax());
    }

    /** As {@link #ofReads()}, for a read that may be a transaction, and begins now. */
    static ReadBudget ofReads(LongSupplier clockNanos) {
        ReadBudget budget = ofReads();
        long beganNanos = clockNanos.getAsLong();
        budget.elapsedNanos = () -> clockNanos.getAsLong() - beganNanos;
        return budget;
    }

    /** Size of the largest response that this process builds in memory for a read. */
    public static long readBytesMax() {
        return Math.clamp(Runtime.getRuntime().maxMemory() / READ_SHARE, READ_BYTES_MIN, READ_BYTES_MAX);
    }

    long bytesMax() {
        return bytesMax;
    }

    boolean isForCommands() {
        return rowsMax != Long.MAX_VALUE;
    }

    /** Ends reads early when a condition holds. Not for commands, which must do the same on every replica. */
    void stopWhen(BooleanSupplier condition) {
        isAbandoned = condition;
    }

    /** Makes a read grow a reservation as it goes. Not for commands. */
    void reserveFrom(Reservation reservation) {
        memory = reservation;
    }

    /**
     * Reserves room for values that are about to be read, so that a read without room fails before it has done the
     * work.
     */
    void expect(long valueBytes, int values) {
        if (memory != null && valueBytes <= bytesMax) {
            reserve(neededBytes + READ_COPIES * valueBytes + (long) OBJECT_BYTES * values);
        }
    }

    /**
     * Counts memory that is no part of the response. Does nothing for commands: only reads have a limit for such
     * memory.
     */
    void retain(long more) {
        if (!isForCommands()) {
            bytes(more);
        }
    }

    private void reserve(long total) {
        long ceiling = RESERVED_MAX_FACTOR * bytesMax;
        long missing = Math.min(total, ceiling) - memory.amount();
        long step = Math.clamp(memory.amount(), GROWTH_BYTES_MIN, GROWTH_BYTES_MAX);
        if (missing > 0 && !memory.tryGrow(Math.max(missing, step))) {
            throw new NoRoomException(Math.min(RETRY_FACTOR * total, ceiling));
        }
    }

    /** Must be called before the commands of each log entry. */
    void beginEntry() {
        entryBytes = 0;
    }

    /** Must be called before each request. */
    void begin() {
        rows = 0;
        lookupRows = 0;
        bytes = 0;
        neededBytes = 0;
    }

    void row() {
        if (++rows > rowsMax) {
            throw EtcdError.TOO_MANY_KEYS.exception();
        }
        if (rows % CHECK_EVERY_ROWS == 0) {
            checkThatClientWaits();
        }
    }

    void checkThatClientWaits() {
        if (isAbandoned.getAsBoolean()) {
            throw EtcdError.TIMEOUT.exception();
        }
    }

    /** Counts the work for a value that was looked up only for sorting. */
    void lookedUp(int valueBytes) {
        lookupRows += LOOKUP_ROWS + valueBytes / ROW_WORTH_BYTES;
    }

    /** Must be called before each range that a transaction reads or compares. Commands have their own limit. */
    void beginRange() {
        if (!isForCommands() && (rows + lookupRows > TXN_ROWS_MAX || elapsedNanos.getAsLong() > TXN_NANOS_MAX)) {
            throw EtcdError.TXN_READS_TOO_MUCH.exception();
        }
    }

    void bytes(long more) {
        bytes += more;
        entryBytes += more;
        if (bytes > bytesMax) {
            throw EtcdError.ANSWER_TOO_LARGE.exception();
        }
        if (isForCommands() && entryBytes > ENTRY_BYTES_MAX) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        if (memory != null) {
            neededBytes += READ_COPIES * more + OBJECT_BYTES;
            reserve(neededBytes);
        }
    }
}
