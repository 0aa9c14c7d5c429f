package dev.ashlar.raft.engine;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.InstallSnapshotRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.disk.FileTree;
import dev.ashlar.common.disk.PrivateFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.transport.NoDiskSpaceException;
import dev.ashlar.raft.transport.PeerTransport;
import dev.ashlar.raft.transport.SnapshotDirectory;

/**
 * Fetches the files of a snapshot before MicroRaft installs it.
 *
 * <ol>
 *   <li>The leader offers a snapshot, MicroRaft asks for its only chunk, and the leader sends the chunk, which contains
 *       no data. {@link Inbox} passes that message to this class first. The message is dropped until the files have
 *       arrived; the leader repeats it.
 *   <li>The first such message starts a stream from the leader into a directory of its own. The files contain the state
 *       at an index at or above the snapshot's, which is just as good: the state skips the entries in between. No
 *       stream starts before the engine thread has handled the end of the previous one. A stream that failed for lack
 *       of disk space is not repeated until there is space. Each file is verified on arrival; after damage,
 *       {@link SnapshotSources} names another sender.
 *   <li>If the leader truncates its log meanwhile, the received files may be older than its next snapshot. The same
 *       directory then receives the changed files, repeatedly, until the copy is new enough. Each time fewer files have
 *       changed.
 *   <li>When the files are complete, the mark of the snapshot is written to the log. Once the mark is durable, the next
 *       repetition of the message is let through: MicroRaft installs the snapshot, and the state takes over the
 *       directory. If the disk is full by then, or the apply thread is using the state, the files stay, and a later
 *       repetition installs them.
 * </ol>
 *
 * <p>A crash at any point leaves either the old state and an unused mark, or the new state and its mark. One instance
 * per replica. Engine thread, except for the stream itself and methods marked otherwise.
 */
final class SnapshotFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

    /** Interval of checks for enough disk space after a snapshot did not fit. */
    private static final long SPACE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Time after which a snapshot that did not fit is requested again even without enough space: it may have become
     * smaller.
     */
    private static final long FULL_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** First and longest pause after receiving files that are damaged, or older than the offered snapshot. */
    private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Counter for the names of directories. It belongs to the process, since a deletion in the background may outlast
     * its replica. A replica that is started again must not receive files in the directory that is being deleted.
     */
    private static final AtomicLong DIRECTORIES = new AtomicLong();

    private final Engine engine;
    private final PeerTransport transport;
    private final Path directory;
    private final SnapshotSources sources = new SnapshotSources();
    private boolean fetching;
    private boolean discarded;
    /** Index of the newest offer. */
    private long offeredIndex;
    /** Disk space that the last snapshot needed and did not find; 0 when it fitted. */
    private long neededBytes;

    /**
     * Whether a snapshot did not fit on the disk, for the status. Stays true until a snapshot has arrived, not only
     * until the next stream starts.
     */
    private volatile boolean lacksDiskSpace;

    /** Directory in which files are arriving or have arrived. */
    private volatile Optional<SnapshotDirectory> arriving = Optional.empty();

    /** Pause before the next stream after the last ones were unusable; 0 otherwise. */
    private long pauseNanos;

    private long pausedAtNanos;
    private long checkedAtNanos;
    private long refusedAtNanos;

    /** @param directory parent of the received files, for this replica alone */
    SnapshotFetcher(Engine engine, PeerTransport transport, Path directory) {
        this.engine = engine;
        this.transport = transport;
        this.directory = directory;
    }

    /** Whether MicroRaft may handle this request now. If not, the leader will repeat it. */
    boolean isReady(RaftReplica group, InstallSnapshotRequest request) {
        SnapshotChunk chunk = request.getSnapshotChunk();
        if (chunk == null || request.getTerm() < group.node().state().term()) {
            return true;
        }
        if (group.witness().isPresent()) {
            return false;
        }
        offeredIndex = request.getSnapshotIndex();
        long held = Math.max(group.groupState().stagedIndex(), group.state().appliedIndex());
        if (held >= offeredIndex) {
            // The order matters: the last check stops readers, which is useless while the disk has no space.
            return group.log().mark(chunk) <= engine.outbox().durableSync()
                    && !group.applier().isBehind()
                    && mayInstall(group)
                    && group.groupState().isReadyToInstall(offeredIndex);
        }
        if (!fetching && !discarded && isPauseOver() && mayFit()) {
            start(group, sources.choose(request, group.local()));
        }
        return false;
    }

    private boolean mayInstall(RaftReplica group) {
        boolean may = group.groupState().mayInstall(offeredIndex);
        boolean full = !may && group.applies();
        if (full && !lacksDiskSpace) {
            LOG.warn("group {}: no disk space to install the snapshot; this replica lags until there is", group.id());
        }
        lacksDiskSpace = full;
        return may;
    }

    /**
     * Whether a new stream may succeed. A snapshot that does not fit would fill the disk down to its reserve each time
     * the leader repeats its offer (S9).
     */
    private boolean mayFit() {
        long now = engine.now();
        if (neededBytes == 0 || now - refusedAtNanos >= FULL_RETRY_NANOS) {
            return true;
        }
        if (now - checkedAtNanos < SPACE_CHECK_NANOS) {
            return false;
        }
        checkedAtNanos = now;
        return directory.toFile().getUsableSpace() >= neededBytes;
    }

    private boolean isPauseOver() {
        return pauseNanos == 0 || engine.now() - pausedAtNanos >= pauseNanos;
    }

    private void start(RaftReplica group, String fromNode) {
        group.groupState().unstage();
        SnapshotDirectory into;
        try {
            into = directory(group.state());
        } catch (IOException e) {
            LOG.warn("group {}: cannot receive a snapshot: {}", group.id(), e.toString());
            return;
        }
        LOG.info("group {}: fetching a snapshot from {}", group.id(), fromNode);
        fetching = true;
        neededBytes = 0;
        arriving = Optional.of(into);
        long offered = offeredIndex;
        transport
                .fetchSnapshot(fromNode, group.id(), into)
                .whenComplete((index, error) -> engine.post(() -> {
                    fetching = false;
                    if (discarded) {
                        remove(directory);
                        return;
                    }
                    lacksDiskSpace = error instanceof NoDiskSpaceException || (error != null && lacksDiskSpace);
                    if (error instanceof NoDiskSpaceException noRoom) {
                        neededBytes = noRoom.neededBytes();
                        refusedAtNanos = engine.now();
                        checkedAtNanos = refusedAtNanos;
                        LOG.warn(
                                "group {}: no disk space for the snapshot from {}; this replica lags until there is: {}",
                                group.id(),
                                fromNode,
                                noRoom.getMessage());
                    } else if (error != null) {
                        failed(fromNode, error.getCause() instanceof StateDamagedException);
                        LOG.warn(
                                "group {}: cannot fetch the snapshot from {}, will retry: {}",
                                group.id(),
                                fromNode,
                                cause(error));
                    } else {
                        LOG.info("group {}: received a snapshot at index {}", group.id(), index);
                        group.groupState().stage(index, into.path());
                        pauseAfter(index, offered, group.id(), fromNode);
                    }
                }));
    }

    /**
     * Starts a pause if the files are older than the snapshot offered before the stream began. Such files are useless,
     * and those of the next stream will most likely be the same. Newer offers that arrived during the stream do not
     * count: the next stream brings the changes.
     */
    private void pauseAfter(long index, long offered, int group, String fromNode) {
        if (index >= offered) {
            pauseNanos = 0;
            sources.upToDate();
            return;
        }
        sources.outdated(fromNode);
        pause();
        LOG.warn(
                "group {}: {} offered a snapshot at index {} but sent one at {}; this replica lags and retries in {} s",
                group,
                fromNode,
                offered,
                index,
                TimeUnit.NANOSECONDS.toSeconds(pauseNanos));
    }

    private void failed(String fromNode, boolean isDamaged) {
        sources.failed(fromNode, isDamaged);
        if (isDamaged) {
            pause();
        }
    }

    private void pause() {
        pauseNanos = Math.clamp(2 * pauseNanos, PAUSE_MIN_NANOS, PAUSE_MAX_NANOS);
        pausedAtNanos = engine.now();
    }

    /** Returns the directory of the last stream, or a new one if the state has taken that over. */
    private SnapshotDirectory directory(StateMachine state) throws IOException {
        Optional<SnapshotDirectory> last = arriving.filter(into -> Files.isDirectory(into.path()));
        if (last.isPresent()) {
            return last.get();
        }
        return new SnapshotDirectory(
                PrivateFiles.ofProcess()
                        .createDirectories(directory.resolve(Long.toString(DIRECTORIES.incrementAndGet()))),
                state::verifyReceived);
    }

    /** Size of the snapshot files received so far. Ignores files that vanish meanwhile. Any thread. */
    long receivedBytes() {
        File[] files = arriving.map(SnapshotDirectory::path)
                .map(Path::toFile)
                .map(File::listFiles)
                .orElse(null);
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    /**
     * Periodic work: deletes received files once the replica has applied the offered index. The replica may have done
     * so without the files, from another leader's log.
     */
    void housekeep(RaftReplica group) {
        if (fetching || group.node().state().lastApplied() < offeredIndex) {
            return;
        }
        sources.reset();
        lacksDiskSpace = false;
        if (arriving.isPresent()) {
            group.groupState().unstage();
            Path needless = arriving.get().path();
            arriving = Optional.empty();
            remove(needless);
        }
    }

    /**
     * Deletes all received files, and those that still arrive, after the replica was destroyed and its state closed.
     */
    void discard() {
        discarded = true;
        if (!fetching) {
            remove(directory);
        }
    }

    /** Deletes in the background, since large files take long. The next start of the process deletes the remains. */
    private static void remove(Path tree) {
        Thread.ofPlatform().daemon().name("remove-snapshot").start(() -> {
            try {
                FileTree.delete(tree);
            } catch (IOException e) {
                LOG.warn("cannot remove {}", tree, e);
            }
        });
    }

    /** Any thread. */
    boolean lacksDiskSpace() {
        return lacksDiskSpace;
    }

    private static String cause(Throwable error) {
        Throwable cause = error instanceof ExecutionException && error.getCause() != null ? error.getCause() : error;
        return cause.toString();
    }
}
