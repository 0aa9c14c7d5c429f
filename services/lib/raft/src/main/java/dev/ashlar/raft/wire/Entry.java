package dev.ashlar.raft.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.List;

import io.microraft.model.log.LogEntry;

import dev.ashlar.raft.log.LogPosition;

/**
 * Log entry that can drop its payload and read it from the log again. The entries that MicroRaft keeps for slow
 * followers are thus bounded in bytes ({@code HostOptions.cacheBytes}), and not only in number.
 *
 * <p>Engine thread only.
 */
public final class Entry implements LogEntry {
    /** Reads a payload back from the log. */
    public interface PayloadReader {
        byte[] read(LogPosition position) throws IOException;
    }

    private final long index;
    private final int term;
    private final byte type;
    private final int payloadBytes;
    private byte[] payload;
    private Object operation;
    private LogPosition position;
    private PayloadReader reader;

    /** Creates a new entry of a leader. {@code operation} is kept until it has been applied. */
    Entry(long index, int term, Object operation) {
        this(index, term, Operations.typeOf(operation), Operations.encode(operation), operation);
    }

    private Entry(long index, int term, byte type, byte[] payload, Object operation) {
        this.index = index;
        this.term = term;
        this.type = type;
        this.payload = payload;
        this.payloadBytes = payload.length;
        this.operation = operation;
    }

    /**
     * Creates an entry received from a peer.
     *
     * @throws WireException when the payload is invalid: such an entry must not get into the log
     */
    public static Entry received(long index, int term, byte type, byte[] payload) {
        Operations.check(type, payload);
        return new Entry(index, term, type, payload, null);
    }

    /** Creates an entry that is stored in the log. */
    public Entry(long index, int term, byte type, LogPosition position, int payloadBytes, PayloadReader reader) {
        this.index = index;
        this.term = term;
        this.type = type;
        this.payloadBytes = payloadBytes;
        this.position = position;
        this.reader = reader;
    }

    /** Sets the position of the entry in the log. From then on the payload may be dropped. */
    public void stored(LogPosition at, PayloadReader from) {
        position = at;
        reader = from;
    }

    /**
     * Drops the payload, which can be read from the log again. Only for batches of commands: other payloads are small,
     * and a caller of {@link #getOperation} could not handle a failed read.
     */
    public void dropPayload() {
        if (position != null && type == Operations.BATCH) {
            payload = null;
        }
    }

    /** Loads a payload that {@link #dropPayload} would keep. For entries from the log. */
    public void loadUnlessBatch() throws IOException {
        if (type != Operations.BATCH && payload == null) {
            payload = reader.read(position);
        }
    }

    /** Drops the decoded operation, and with it the references to waiting clients. */
    public void dropOperation() {
        operation = null;
    }

    public int payloadBytes() {
        return payloadBytes;
    }

    public byte type() {
        return type;
    }

    public byte[] payload() {
        if (payload != null) {
            return payload;
        }
        try {
            return reader.read(position);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read entry " + index + " from the log", e);
        }
    }

    @Override
    public long getIndex() {
        return index;
    }

    @Override
    public int getTerm() {
        return term;
    }

    @Override
    public Object getOperation() {
        if (operation != null) {
            return operation;
        }
        return switch (type) {
            case Operations.BATCH -> new Operation.Batch(new LazyCommands(), List.of());
            case Operations.NEW_TERM -> new Operation.NewTerm();
            case Operations.MEMBERS -> Operations.decodeMembers(payload());
            default -> throw new WireException("unknown entry type " + type);
        };
    }

    /** Whether the entry changes the membership. Does not read the payload. */
    public boolean changesMembers() {
        return type == Operations.MEMBERS;
    }

    @Override
    public String toString() {
        return "entry " + index + " of term " + term;
    }

    /**
     * Commands of an entry, decoded on first access. A replica checks every received entry, and at its start every
     * stored one, only for membership changes.
     */
    private final class LazyCommands extends AbstractList<byte[]> {
        private List<byte[]> commands;

        private List<byte[]> commands() {
            if (commands == null) {
                commands = Operations.decodeBatch(payload());
            }
            return commands;
        }

        @Override
        public byte[] get(int at) {
            return commands().get(at);
        }

        @Override
        public int size() {
            return commands().size();
        }

        /** Does not read the log: MicroRaft logs the operation that failed, and the failure may have been that read. */
        @Override
        public String toString() {
            return "the commands of " + Entry.this;
        }
    }
}
