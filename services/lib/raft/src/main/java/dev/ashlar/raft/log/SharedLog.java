package dev.ashlar.raft.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import dev.ashlar.raft.CommittedEntry;
import dev.ashlar.raft.Member;

/**
 * Write-ahead log of all groups of a process.
 *
 * <p>Threads: methods that write, {@link #hasPending()}, {@link #seal()} and {@link #moveOldEntries} are for the engine
 * thread alone. {@link #read}, {@link #full()}, {@link #oldestPinningGroup()} and {@link #bytesOnDisk()} may be called
 * on any thread. Records are durable only after the {@link PendingSync} that contains them has run. After a failure
 * every writing method throws {@link UncheckedIOException}.
 *
 * <p>A full disk stops only entries. Terms, votes and marks still fit into the last sixteenth of a segment, which
 * entries leave free while no next segment is ready, and into the next segment. If even that space runs out, writing
 * them throws.
 */
public final class SharedLog implements AutoCloseable {
    /** Maximum number of snapshot marks kept per group. */
    public static final int MARKS_KEPT = 4;

    /** Size, as a multiple of the target, above which the log counts as crowded. */
    private static final int CROWDED_TARGETS = 4;

    /** Maximum payload bytes that one call of {@link #moveOldEntries} moves, unless a single entry is larger. */
    public static final int MOVED_BYTES_MAX = 1 << 20;

    private static final byte[] NOTHING = new byte[0];

    private final LogOptions options;
    private final SegmentFiles files;
    private final SegmentSupply supply;
    private final LogWriter writer;
    /** Guards the data that {@link #read} and {@link #oldestPinningGroup} use. */
    private final Object lock;

    private final Map<Integer, EntryIndex> groups;
    private final long foundPosition;
    private Map<Integer, StoredGroup> recovered;

    private SharedLog(
            LogOptions options,
            SegmentFiles files,
            SegmentSupply supply,
            LogWriter writer,
            Map<Integer, EntryIndex> groups,
            Map<Integer, StoredGroup> recovered,
            long foundPosition) {
        this.options = options;
        this.files = files;
        this.supply = supply;
        this.writer = writer;
        this.lock = writer.lock();
        this.groups = groups;
        this.recovered = recovered;
        this.foundPosition = foundPosition;
    }

    /**
     * Opens the log in a directory, which is created if missing. Scans all segments and makes the recovered content
     * durable.
     *
     * @throws LogCorruptException when data that was durable is missing
     * @throws LogFormatException when the log was written by a newer version
     * @throws LogFullException when the disk has no space for the first segment
     */
    public static SharedLog open(Path dir, LogOptions options) throws IOException {
        return open(dir, options, new Disk());
    }

    static SharedLog open(Path dir, LogOptions options, Disk disk) throws IOException {
        return new LogOpening(dir, options, disk).run("");
    }

    /**
     * Like {@link #open(Path, LogOptions)}, but only for the log of a given node.
     *
     * @throws IOException also when the log contains replicas of another node; the log is not changed then
     */
    public static SharedLog open(Path dir, LogOptions options, String nodeId) throws IOException {
        return new LogOpening(dir, options, new Disk()).run(nodeId);
    }

    /** Reads the replicas in the log of a directory, by group; none if there is no log. Changes nothing. */
    public static Map<Integer, Member> replicas(Path dir) throws IOException {
        return LogOpening.replicas(dir);
    }

    static SharedLog assemble(
            LogOptions options,
            SegmentFiles files,
            SegmentSupply supply,
            LogWriter writer,
            Map<Integer, EntryIndex> groups,
            Map<Integer, StoredGroup> recovered,
            long foundPosition) {
        return new SharedLog(options, files, supply, writer, groups, recovered, foundPosition);
    }

    /**
     * Position up to which this log is durable: the number of its newest batch, which only grows, also across restarts.
     * Any thread. If the position found at the start ({@link #foundPosition}) is lower than an earlier one, the log is
     * an old copy that lacks entries and votes.
     */
    public long position() {
        return Math.max(foundPosition, writer.durableBatch());
    }

    /** The {@link #position} when the log was opened. */
    public long foundPosition() {
        return foundPosition;
    }

    /** The recovered groups. Can be called once, since they may take much memory. */
    public Map<Integer, StoredGroup> groups() {
        Map<Integer, StoredGroup> found = recovered;
        if (found == null) {
            throw new IllegalStateException("the recovered groups were already returned");
        }
        recovered = null;
        return found;
    }

    /**
     * Creates a group, or replaces its membership. The local member of a group cannot change; remove the group first.
     */
    public void writeGroup(
            int group, Member local, boolean voting, List<Member> initialVoters, List<Member> initialLearners) {
        EntryIndex log = groups.get(group);
        if (log != null && !log.meta.local().equals(local)) {
            throw new IllegalStateException("group " + group + " belongs to " + log.meta.local() + ", not to " + local);
        }
        GroupMeta meta = log == null
                ? new GroupMeta(local, voting, initialVoters, initialLearners, 0, "", List.of())
                : log.meta.withMembers(voting, initialVoters, initialLearners);
        long released = log == null ? 0 : log.released();
        byte[] payload = GroupCodec.encode(new GroupCodec.State(meta, released));
        writer.reserveMeta(payload.length);
        synchronized (lock) {
            writer.add(RecordKind.STATE, (byte) 0, group, 0, log == null ? 0 : log.last(), payload);
            if (log == null) {
                groups.put(group, new EntryIndex(meta, released));
            } else {
                log.meta = meta;
            }
        }
    }

    /**
     * Writes a new group whose only voter begins at a snapshot. It is one record, so a crash cannot lose the mark
     * alone.
     */
    public StoredGroup writeSeededGroup(int group, Member local, long index) {
        if (groups.containsKey(group)) {
            throw new IllegalStateException("the log already has group " + group);
        }
        List<Member> voters = List.of(local);
        SnapshotMark mark = new SnapshotMark(index, 1, 0, voters, List.of());
        GroupMeta meta = new GroupMeta(local, true, voters, List.of(), mark.term(), "", List.of(mark));
        byte[] payload = GroupCodec.encode(new GroupCodec.State(meta, index));
        writer.reserveMeta(payload.length);
        synchronized (lock) {
            writer.add(RecordKind.STATE, (byte) 0, group, 0, index, payload);
            groups.put(group, new EntryIndex(meta, index));
        }
        return new StoredGroup(local, true, voters, List.of(), meta.term(), "", meta.marks(), index + 1, List.of());
    }

    /** Writes the term and the vote of a group. {@code votedFor} is empty when it has not voted. */
    public void writeTerm(int group, int term, String votedFor) {
        EntryIndex log = group(group);
        byte[] payload = votedFor.getBytes(StandardCharsets.UTF_8);
        writer.reserveMeta(payload.length);
        synchronized (lock) {
            writer.add(RecordKind.TERM, (byte) 0, group, term, 0, payload);
            log.meta = log.meta.withTerm(term, votedFor);
        }
    }

    /**
     * Appends an entry, whose index must follow the last entry, or the released index if that is higher. May wait for
     * the next segment when the disk is slower than the writer. An entry without a payload begins a term. Like the term
     * itself it is written even when the disk is full: without it a leader cannot serve linearizable reads (S9).
     */
    public LogPosition append(int group, long index, int term, byte type, byte[] payload) throws LogFullException {
        EntryIndex log = group(group);
        if (index != log.last() + 1) {
            throw new IllegalStateException("entry " + index + " of group " + group + " cannot follow " + log.last());
        }
        if (payload.length == 0) {
            writer.reserveMeta(0);
        } else {
            writer.reserveEntry(payload.length);
        }
        synchronized (lock) {
            int offset = writer.add(RecordKind.ENTRY, type, group, term, index, payload);
            log.append(writer.segmentNumber(), offset);
            return new LogPosition(writer.segmentNumber(), offset, payload.length);
        }
    }

    /** Drops the entries from an index on. */
    public void truncateFrom(int group, long index) {
        EntryIndex log = group(group);
        if (index > log.last()) {
            return;
        }
        writer.reserveMeta(0);
        synchronized (lock) {
            writer.add(RecordKind.TRUNCATE, (byte) 0, group, 0, index, NOTHING);
            log.truncateFrom(index);
        }
    }

    /**
     * Records that a snapshot exists. The last {@value #MARKS_KEPT} marks are kept. Drops no entries.
     *
     * @param insteadOfNewest whether the mark replaces the newest one, so that no older mark is dropped
     */
    public void writeSnapshot(int group, SnapshotMark mark, boolean insteadOfNewest) {
        EntryIndex log = group(group);
        byte[] payload = GroupCodec.encode(mark);
        writer.reserveMeta(payload.length);
        synchronized (lock) {
            RecordKind kind = insteadOfNewest ? RecordKind.MARK_AGAIN : RecordKind.MARK;
            writer.add(kind, (byte) 0, group, 0, mark.index(), payload);
            log.meta = log.meta.withMark(mark, insteadOfNewest);
        }
    }

    /**
     * Releases the entries up to an index, which are needed neither for a restart nor for reading. The index may be
     * beyond the last entry, after a snapshot was installed: then all entries are dropped, and the next one is
     * {@code index + 1}.
     */
    public void release(int group, long index) {
        EntryIndex log = group(group);
        if (index <= log.released()) {
            return;
        }
        writer.reserveMeta(0);
        synchronized (lock) {
            writer.add(RecordKind.RELEASE, (byte) 0, group, 0, index, NOTHING);
            log.release(index);
        }
    }

    /** Removes a group. Does nothing if the log does not have it. */
    public void removeGroup(int group) {
        if (!groups.containsKey(group)) {
            return;
        }
        writer.reserveMeta(0);
        synchronized (lock) {
            writer.add(RecordKind.REMOVE, (byte) 0, group, 0, 0, NOTHING);
            groups.remove(group);
        }
    }

    /**
     * Moves the entries of a group from the oldest segment to the end of the log, so that they no longer pin that
     * segment. Returns their new positions, which are valid at once; the old positions become invalid with the sync.
     * Moves a limited number of bytes: call again while {@link #oldestPinningGroup()} names the group. Reads the disk,
     * so this is meant for the few entries of an idle group.
     *
     * @throws LogFullException when the disk has no space for the first entry
     * @throws LogCorruptException when the first entry is damaged
     */
    public List<StoredEntry> moveOldEntries(int group) throws IOException {
        EntryIndex log = group(group);
        List<StoredEntry> moved = new ArrayList<>();
        Segment oldest = writer.oldest();
        if (oldest.number == writer.segmentNumber() || writer.unwritten(oldest)) {
            return moved;
        }
        long bytes = 0;
        for (long index = log.firstIn(oldest.number, 0);
                index >= 0 && bytes < MOVED_BYTES_MAX;
                index = log.firstIn(oldest.number, index + 1)) {
            try {
                StoredEntry entry = moveOldEntries(group, log, index, oldest);
                bytes += entry.position().length();
                moved.add(entry);
            } catch (LogFullException | LogCorruptException stopped) {
                if (moved.isEmpty()) {
                    throw stopped;
                }
                // The caller must learn the new positions of the entries moved so far. The next call starts with this
                // entry.
                break;
            }
        }
        return moved;
    }

    private StoredEntry moveOldEntries(int group, EntryIndex log, long index, Segment oldest) throws IOException {
        StoredEntry entry = oldest.entry(log.offsetOf(index));
        byte[] payload = oldest.read(entry.position());
        writer.reserveEntry(payload.length);
        synchronized (lock) {
            int offset = writer.add(RecordKind.MOVED, entry.type(), group, entry.term(), index, payload);
            log.move(index, writer.segmentNumber(), offset);
            LogPosition position = new LogPosition(writer.segmentNumber(), offset, payload.length);
            return new StoredEntry(index, entry.term(), entry.type(), position);
        }
    }

    /** A sync that tests the disk, and leaves the log's content and position unchanged. No record may be pending. */
    public PendingSync probe() {
        return writer.probe();
    }

    /** Whether records were appended since the last {@link #seal()}. */
    public boolean hasPending() {
        return writer.hasPending();
    }

    /** Returns the sync for everything appended so far. Further records may be appended while it runs. */
    public PendingSync seal() {
        return writer.seal();
    }

    /**
     * Reads the payload of an entry and verifies its checksum.
     *
     * @throws LogCorruptException when the entry is damaged
     * @throws IOException also when the entry has been released or moved
     */
    public byte[] read(LogPosition position) throws IOException {
        return writer.read(position);
    }

    /**
     * Reads an entry that the caller knows to be committed. Empty when the log does not have it.
     *
     * @throws LogCorruptException when the entry is damaged
     */
    public Optional<CommittedEntry> read(int group, long index) throws IOException {
        for (Optional<LogPosition> start = startOf(group, index); start.isPresent(); ) {
            try {
                StoredEntry entry = writer.entry(start.get());
                return Optional.of(new CommittedEntry(index, entry.term(), entry.type(), read(entry.position())));
            } catch (IOException failed) {
                // The engine may have released or moved the entry meanwhile.
                Optional<LogPosition> now = startOf(group, index);
                if (now.equals(start)) {
                    throw failed;
                }
                start = now;
            }
        }
        return Optional.empty();
    }

    private Optional<LogPosition> startOf(int group, long index) {
        synchronized (lock) {
            return Optional.ofNullable(groups.get(group)).flatMap(log -> log.startOf(index));
        }
    }

    /**
     * Whether entries are refused because the disk is nearly full. Clears by itself, within about a second of free
     * space.
     */
    public boolean full() {
        return supply.full();
    }

    /** Measures the free space on the calling thread, so that {@link #full} shows a disk that has just filled up. */
    public void checkDiskSpace() {
        supply.checkDiskSpace();
    }

    /** The I/O error after which this log cannot be written, or cannot get its next segment. Any thread. */
    public Optional<IOException> failure() {
        return writer.failure().or(supply::failure);
    }

    /** Whether the disk is nearly full, or the log is several times larger than its target. Any thread. */
    public boolean crowded() {
        return supply.crowded() || files.bytes() > CROWDED_TARGETS * options.targetBytes();
    }

    /**
     * Size up to which the log may keep entries that nobody needs. Such entries leave as much disk space free as the
     * log's target, for the states and their compactions. On a smaller disk they get two segments, as long as the log
     * can still grow by two. Each call has the disk measured again, for the next one.
     */
    public long reserveBytes() {
        supply.requestCheck();
        long segment = options.segmentBytes();
        long room = supply.roomBytes() - segment; // the next segment is prepared in advance
        long least = room >= 4 * segment ? 2 * segment : 0;
        return Math.min(options.targetBytes(), Math.max(least, room - options.targetBytes()));
    }

    /** The last entry of a group that keeps the log above a size, 0 for none. Engine thread only. */
    public long lastIndexBeyond(int group, long bytesMax) {
        EntryIndex log = groups.get(group);
        return log == null ? 0 : log.lastUpTo(writer.newestBeyond(bytesMax));
    }

    /** Target size of all segments together. */
    public long targetBytes() {
        return options.targetBytes();
    }

    /** A group with entries in the oldest segment, if the needed segments are larger than the target. */
    public OptionalInt oldestPinningGroup() {
        synchronized (lock) {
            long oldest = writer.oldest().number;
            return oldest == writer.segmentNumber() || writer.keptBytes() <= options.targetBytes()
                    ? OptionalInt.empty()
                    : groups.entrySet().stream()
                            .filter(each -> each.getValue().pins(oldest))
                            .mapToInt(Map.Entry::getKey)
                            .findFirst();
        }
    }

    /** Total size of all segment files in bytes, including prepared and recyclable ones. */
    public long bytesOnDisk() {
        return files.bytes();
    }

    /** Closes the files like a kill: records without a sync are lost. */
    void abandon() {
        try {
            supply.close();
            writer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Syncs pending records and closes the files. No {@link PendingSync} may run meanwhile. */
    @Override
    public void close() throws IOException {
        try {
            writer.finish();
        } finally {
            supply.close();
            writer.close();
        }
    }

    private EntryIndex group(int group) {
        EntryIndex log = groups.get(group);
        if (log == null) {
            throw new IllegalStateException("the log has no group " + group);
        }
        return log;
    }
}
