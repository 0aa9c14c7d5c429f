package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An open segment file. The sync thread writes through one channel, and other threads read through another:
 * interrupting a reading thread closes its channel, which must not stop the log.
 */
final class Segment {
    final Path file;
    final long number;
    final int size;
    final byte[] seed;
    final FileChannel channel;

    private final Object readLock = new Object();
    private FileChannel reading;
    private volatile boolean dropped;

    Segment(Path file, long number, int size, byte[] seed, FileChannel channel) {
        this.file = file;
        this.number = number;
        this.size = size;
        this.seed = seed;
        this.channel = channel;
    }

    /** Reads the payload of a written record. Any thread. */
    byte[] read(LogPosition position) throws IOException {
        ByteBuffer record = ByteBuffer.allocate((int) RecordFormat.size(position.length()));
        try {
            readFully(record, position.offset());
        } catch (NoSuchFileException | ClosedChannelException gone) {
            throw dropped ? released(position) : gone;
        }
        if (!new RecordFormat().valid(record, 0, seed) || RecordFormat.length(record, 0) != position.length()) {
            if (dropped) {
                throw released(position);
            }
            throw LogCorruptException.at(file, position.offset(), "an entry has changed since it was written");
        }
        return RecordFormat.payload(record, 0);
    }

    /** Reads the header of an entry's record. */
    StoredEntry entry(int offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordFormat.HEADER_BYTES);
        readFully(header, offset);
        if (!new RecordFormat().headerValid(header, 0, seed)) {
            throw LogCorruptException.at(file, offset, "an entry has changed since it was written");
        }
        return entry(header, 0, offset);
    }

    /** The entry at an offset of this segment, whose header a buffer has at {@code at}. */
    StoredEntry entry(ByteBuffer buffer, int at, int offset) {
        return new StoredEntry(
                RecordFormat.index(buffer, at),
                RecordFormat.term(buffer, at),
                RecordFormat.type(buffer, at),
                new LogPosition(number, offset, RecordFormat.length(buffer, at)));
    }

    static IOException released(LogPosition position) {
        return new IOException("log entry at " + position + " has been released");
    }

    private void readFully(ByteBuffer into, long from) throws IOException {
        FileChannel source = readChannel();
        while (into.hasRemaining()) {
            if (source.read(into, from + into.position()) < 0) {
                throw LogCorruptException.at(file, from, "the file has become shorter");
            }
        }
        into.clear();
    }

    private FileChannel readChannel() throws IOException {
        synchronized (readLock) {
            if (dropped) {
                throw new ClosedChannelException();
            }
            if (reading == null || !reading.isOpen()) {
                reading = FileChannel.open(file, StandardOpenOption.READ);
            }
            return reading;
        }
    }

    void close() throws IOException {
        synchronized (readLock) {
            dropped = true;
            channel.close();
            if (reading != null) {
                reading.close();
            }
        }
    }
}
