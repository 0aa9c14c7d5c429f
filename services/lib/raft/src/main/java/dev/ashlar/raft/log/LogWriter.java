package dev.ashlar.raft.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Writes the end of the log: the open batch, the batches being synced, and the segments that contain them.
 *
 * <p>Sealing a batch begins the next one directly behind it. The sync thread can thus write the next BEGIN as soon as
 * the sealed batch is durable, without a sync for it. {@link LogRecovery} uses this BEGIN to tell damage from a torn
 * write.
 */
final class LogWriter {
    /** Maximum number of memory blocks kept for later batches. */
    private static final int KEPT_MEMORY = 3;

    /** Unit in which file systems cache and read a file. */
    private static final int PAGE_BYTES = 4 << 10;

    private final Object lock = new Object();
    private final Disk disk;
    private final SegmentSupply supply;
    private final Map<Integer, EntryIndex> groups;
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
    private final RecordFormat format = new RecordFormat();
    /** Belongs to the running sync. */
    private final ByteBuffer zeroPage = ByteBuffer.allocateDirect(PAGE_BYTES);

    private final Deque<BatchMemory> memory = new ArrayDeque<>();
    /** Batches that were completed by a change of segments and not passed to a sync yet. */
    private final List<Batch> filled = new ArrayList<>();
    /** Batches that were passed to a sync and are not durable yet. */
    private final List<Batch> handedOver = new ArrayList<>();

    private Batch open;
    private long sealed;
    private long synced;
    private volatile long durableBatch;
    private volatile Segment oldest;
    private volatile IOException failure;

    LogWriter(Disk disk, SegmentSupply supply, Map<Integer, EntryIndex> groups, List<Segment> segments) {
        this.disk = disk;
        this.supply = supply;
        this.groups = groups;
        segments.forEach(segment -> this.segments.put(segment.number, segment));
    }

    Object lock() {
        return lock;
    }

    /** The oldest segment that the log needs. */
    Segment oldest() {
        return oldest;
    }

    /** Number of the newest durable batch. Any thread. */
    long durableBatch() {
        return durableBatch;
    }

    int segments() {
        return segments.size();
    }

    long segmentNumber() {
        return open.segment.number;
    }

    /**
     * Begins the first batch and syncs its BEGIN. A fresh segment also gets the metadata of all groups. Returns false
     * when the segment has too little space.
     */
    boolean begin(Segment segment, int at, long batch, int endBefore, boolean fresh) throws IOException {
        if (at + 4L * RecordFormat.HEADER_BYTES > segment.size) {
            return false;
        }
        open = new Batch(segment, at, batch, endBefore, memory(), format);
        if (fresh && !addStates()) {
            return false;
        }
        segments.put(segment.number, segment);
        oldest = segments.firstEntry().getValue();
        disk.write(segment.file, segment.channel, open.begin(), at);
        disk.force(segment.file, segment.channel, false);
        if (fresh) {
            sealNow().run();
        }
        return true;
    }

    /** Reserves space for a metadata record, which is written even when the disk is full. */
    void reserveMeta(int payloadBytes) {
        checkUsable();
        long bytes = checkedSize(payloadBytes);
        if (open.fits(bytes)) {
            return;
        }
        try {
            if (!changeSegment()) {
                throw new LogFullException(
                        "the disk is full, and so is the space that the log reserves for terms and votes");
            }
        } catch (IOException e) {
            throw failed(e);
        }
        if (!open.fits(bytes)) {
            throw failed(
                    new IOException("log segments of " + open.segment.size + " bytes are too small for the groups"));
        }
    }

    /** Reserves space for an entry. */
    void reserveEntry(int payloadBytes) throws LogFullException {
        checkUsable();
        long bytes = checkedSize(payloadBytes);
        if (supply.full()) {
            throw new LogFullException("the disk is full");
        }
        // The last sixteenth of a segment is reserved for terms and votes until the next segment is ready.
        if (open.fits(bytes + open.segment.size / 16) || (open.fits(bytes) && supply.ready())) {
            return;
        }
        try {
            if (!changeSegment()) {
                throw new LogFullException("the disk is full");
            }
        } catch (LogFullException e) {
            throw e;
        } catch (IOException e) {
            throw failed(e);
        }
        if (!open.fits(bytes)) {
            throw failed(
                    new IOException("log segments of " + open.segment.size + " bytes are too small for the groups"));
        }
    }

    private long checkedSize(int payloadBytes) {
        long bytes = RecordFormat.size(payloadBytes);
        if (bytes > open.segment.size / 2) {
            throw new IllegalArgumentException("a record of " + payloadBytes
                    + " bytes is too large for log segments of " + open.segment.size + " bytes");
        }
        return bytes;
    }

    /** Adds a record, for which space must be reserved, and returns its offset. The caller holds the lock. */
    int add(RecordKind kind, byte type, int group, int term, long index, byte[] payload) {
        return open.add(format, kind, type, group, term, index, payload);
    }

    private boolean changeSegment() throws IOException {
        Segment next = supply.take();
        if (next == null) {
            return false;
        }
        synchronized (lock) {
            open.seal(format);
            filled.add(open);
            segments.put(next.number, next);
            open = new Batch(next, SegmentFiles.HEADER_BYTES, open.number + 1, open.end(), memory(), format);
            if (!addStates()) {
                throw new IOException("log segments of " + next.size + " bytes are too small for the groups");
            }
        }
        return true;
    }

    /**
     * Writes the metadata of all groups to the start of a segment, so that every older segment can be deleted later.
     */
    private boolean addStates() {
        for (Map.Entry<Integer, EntryIndex> each : groups.entrySet()) {
            EntryIndex log = each.getValue();
            byte[] payload = GroupCodec.encode(new GroupCodec.State(log.meta, log.released()));
            if (!open.fits(RecordFormat.size(payload.length))) {
                return false;
            }
            open.add(format, RecordKind.STATE, (byte) 0, each.getKey(), 0, log.last(), payload);
        }
        return true;
    }

    boolean hasPending() {
        return !open.isEmpty() || !filled.isEmpty();
    }

    PendingSync seal() {
        checkUsable();
        return hasPending() ? sealNow() : () -> {};
    }

    /** Writes the BEGIN of the open batch again: the sync of a clean file may not reach the disk. */
    PendingSync probe() {
        checkUsable();
        Segment segment = open.segment;
        int markAt = open.base;
        ByteBuffer mark = open.begin();
        return () -> {
            try {
                disk.write(segment.file, segment.channel, mark, markAt);
                disk.force(segment.file, segment.channel, false);
            } catch (IOException e) {
                failed(e);
                throw e;
            }
        };
    }

    private PendingSync sealNow() {
        synchronized (lock) {
            List<Batch> batches = new ArrayList<>(filled);
            filled.clear();
            if (!open.isEmpty() || batches.isEmpty()) {
                open.seal(format);
                batches.add(open);
                open = new Batch(open.segment, open.end(), open.number + 1, open.end(), memory(), format);
            }
            handedOver.addAll(batches);
            long turn = ++sealed;
            List<Segment> unneeded = unneeded();
            Segment markSegment = open.segment;
            int markAt = open.base;
            ByteBuffer mark = open.begin();
            return () -> sync(turn, batches, unneeded, markSegment, markAt, mark);
        }
    }

    /** Removes and returns the segments without live entries, oldest first. No record may be pending. */
    List<Segment> removeUnneeded() {
        List<Segment> unneeded = unneeded();
        unneeded.forEach(segment -> segments.remove(segment.number));
        return unneeded;
    }

    /** Returns the segments that have no live entries once the pending batches are durable, and moves past them. */
    private List<Segment> unneeded() {
        List<Segment> unneeded = new ArrayList<>();
        while (oldest.number < open.segment.number
                && groups.values().stream().noneMatch(log -> log.pins(oldest.number))) {
            unneeded.add(oldest);
            oldest = segments.higherEntry(oldest.number).getValue();
        }
        return unneeded;
    }

    private void sync(
            long turn, List<Batch> batches, List<Segment> unneeded, Segment markSegment, int markAt, ByteBuffer mark)
            throws IOException {
        if (failure != null) {
            throw new IOException("the log has failed before", failure);
        }
        synchronized (lock) {
            if (turn != synced + 1) {
                throw new IllegalStateException("sync " + turn + " must follow sync " + synced + ", once");
            }
        }
        long bytes = 0;
        try {
            for (Batch batch : batches) {
                Segment segment = batch.segment;
                bytes += batch.end() - batch.base;
                // The BEGIN may be in the file already.
                clearLastPage(segment, batch.base + RecordFormat.HEADER_BYTES, batch.end());
                disk.write(segment.file, segment.channel, batch.bytes(), batch.base);
                disk.force(segment.file, segment.channel, false);
            }
            clearLastPage(markSegment, markAt, markAt + RecordFormat.HEADER_BYTES);
            disk.write(markSegment.file, markSegment.channel, mark, markAt);
        } catch (IOException | RuntimeException e) {
            IOException cause = e instanceof IOException io ? io : new IOException(e);
            failed(cause);
            throw cause;
        }
        synchronized (lock) {
            synced = turn;
            durableBatch = batches.getLast().number;
            handedOver.removeAll(batches);
            batches.forEach(batch -> keep(batch.memory()));
            unneeded.forEach(segment -> segments.remove(segment.number));
        }
        supply.giveBack(unneeded);
        supply.written(bytes);
    }

    /**
     * Fills the page in which an append will end with zeroes, if the log has nothing in that page yet. The kernel reads an
     * uncached page from the disk before it changes a part of it, but not before it replaces all of it.
     *
     * @param unusedFrom offset from which the segment has no record of the log
     */
    private void clearLastPage(Segment segment, int unusedFrom, int end) throws IOException {
        int page = end - end % PAGE_BYTES;
        if (unusedFrom <= page && page < end) {
            zeroPage.clear().limit(Math.min(PAGE_BYTES, segment.size - page));
            disk.write(segment.file, segment.channel, zeroPage, page);
        }
    }

    byte[] read(LogPosition position) throws IOException {
        synchronized (lock) {
            Optional<Batch> batch = batchWith(position);
            if (batch.isPresent()) {
                return batch.get().read(position, format);
            }
        }
        return segmentWith(position).read(position);
    }

    /** Reads the header of the entry that starts at a position. */
    StoredEntry entry(LogPosition start) throws IOException {
        synchronized (lock) {
            Optional<Batch> batch = batchWith(start);
            if (batch.isPresent()) {
                return batch.get().entry(start.offset());
            }
        }
        return segmentWith(start).entry(start.offset());
    }

    /** The batch in memory that has a position. The caller holds the lock. */
    private Optional<Batch> batchWith(LogPosition position) {
        for (List<Batch> batches : List.of(handedOver, filled, List.of(open))) {
            for (Batch batch : batches) {
                if (batch.holds(position)) {
                    return Optional.of(batch);
                }
            }
        }
        return Optional.empty();
    }

    private Segment segmentWith(LogPosition position) throws IOException {
        Segment segment = segments.get(position.segment());
        if (segment == null) {
            throw Segment.released(position);
        }
        return segment;
    }

    /** The newest segment that does not fit into a size together with the later ones, 0 for none. Never the open one. */
    long newestBeyond(long bytesMax) {
        long bytes = 0;
        for (Segment segment : segments.descendingMap().values()) {
            bytes += segment.size;
            if (bytes > bytesMax && segment != open.segment) {
                return segment.number;
            }
        }
        return 0;
    }

    /** Total size of the segments that are still needed. The caller holds the lock. */
    long keptBytes() {
        long bytes = 0;
        for (Segment segment : segments.tailMap(oldest.number).values()) {
            bytes += segment.size;
        }
        return bytes;
    }

    /** Whether bytes of a segment are not written yet. */
    boolean unwritten(Segment segment) {
        synchronized (lock) {
            return Stream.concat(filled.stream(), handedOver.stream()).anyMatch(batch -> batch.segment == segment);
        }
    }

    private BatchMemory memory() {
        BatchMemory kept = memory.poll();
        return kept == null ? BatchMemory.ofAtLeast(1) : kept;
    }

    private void keep(BatchMemory unused) {
        if (unused.isReusable() && memory.size() < KEPT_MEMORY) {
            memory.push(unused);
        } else {
            unused.close();
        }
    }

    Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    private UncheckedIOException failed(IOException cause) {
        if (failure == null) {
            failure = cause;
        }
        return new UncheckedIOException(cause);
    }

    private void checkUsable() {
        IOException cause = failure;
        if (cause != null) {
            throw new UncheckedIOException("the log has failed: " + cause.getMessage(), cause);
        }
    }

    /** Syncs the pending records, and also the BEGIN that proves their durability. */
    void finish() throws IOException {
        if (failure == null) {
            seal().run();
            disk.force(open.segment.file, open.segment.channel, false);
        }
    }

    void close() throws IOException {
        synchronized (lock) {
            memory.forEach(BatchMemory::close);
            memory.clear();
        }
        for (Segment segment : segments.values()) {
            segment.close();
        }
    }
}
