package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jboss.logging.Logger;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.DeletionSize;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.Overlay;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Table;
import dev.ashlar.mvcc.Versions;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.state.RocksStateMachine;
import dev.ashlar.raft.state.TurnBatch;

/**
 * Part of a shard's state machine that has the keyspaces. The subclass passes their commands to {@link #applyToKeyspace},
 * and tells when rows were written or replaced. Readers see the changes when a turn was written.
 */
public abstract class KeyspaceStateMachine extends RocksStateMachine {
    private static final Logger LOG = Logger.getLogger(KeyspaceStateMachine.class);

    private static final Map<KeyspaceCommand.RequestCase, String> KINDS = Stream.of(
                    KeyspaceCommand.RequestCase.values())
            .collect(Collectors.toMap(kind -> kind, kind -> kind.name().toLowerCase(Locale.ROOT)));

    /** Rows of a turn under load: four for each of about a hundred puts. */
    private static final int USUAL_TURN_ROWS = 512;

    /** Changes of this turn, over the written rows. */
    private final Overlay turn;

    private final Turn rows = new Turn();

    private final RowCache cache;

    private final VisibleKeyspaces visible = new VisibleKeyspaces();
    private final FreedSpace freed = new FreedSpace(number -> {
        RowKeys keys = new RowKeys(number);
        var unused = database().compactions().request(keys.first(), keys.last());
    });
    private final EntryTimer timer = new EntryTimer(visible.applyTimes());

    /** Numbers of the keyspaces that were changed in this turn. */
    private final Set<Integer> changed = new HashSet<>();

    /** Number of this shard's state in {@link #cache}. */
    private int stateInCache;

    private Optional<Keyspaces> keyspaces = Optional.empty();

    protected KeyspaceStateMachine(
            RocksResources resources, RowCache cache, Path directory, int firstVersion, int newestVersion) {
        super(resources, directory, firstVersion, newestVersion);
        this.cache = cache;
        batch().include(rows);
        this.turn = new Overlay(new WrittenRows(database(), cache, () -> stateInCache), USUAL_TURN_ROWS);
    }

    /** The reader of the written state. */
    public abstract KeyspaceStateReader reader();

    protected final VisibleKeyspaces visibleKeyspaces() {
        return visible;
    }

    /** Must be called when all rows were replaced. */
    protected final void forgetRows() {
        reader().beginWrite();
        turn.clear();
        stateInCache = cache.newState();
    }

    /** The rows as the applying thread sees and changes them. */
    protected final Table.Changing rows() {
        return rows;
    }

    /** Sets the keyspaces that were loaded from {@link #rows}. */
    protected final void use(Keyspaces loaded) {
        loaded.list().getKeyspacesList().forEach(entry -> changed.add(entry.getNumber()));
        keyspaces = Optional.of(loaded);
    }

    /** Must be called before the commands of each entry. */
    protected final void beginKeyspaceEntry() {
        timer.beginEntry();
        keyspaces.ifPresent(Keyspaces::beginEntry);
    }

    protected final EntryTimer timer() {
        return timer;
    }

    protected static boolean isForKeyspace(byte[] command) {
        return KeyspaceSubmission.is(command);
    }

    /**
     * Applies a command.
     *
     * @param origin the submitted object on the store that submitted it, otherwise null
     * @param clock takes the command's stamp and returns the shard's time
     */
    protected final void applyToKeyspace(byte[] bytes, Command origin, LongUnaryOperator clock) throws IOException {
        KeyspaceSubmission submission = origin instanceof KeyspaceSubmission own ? own : null;
        KeyspaceCommand command = submission == null ? KeyspaceSubmission.read(bytes) : submission.command();
        long nowMs = clock.applyAsLong(command.getStampMs());
        try {
            Applied answer = apply(command, nowMs);
            changed.add(answer.answer() instanceof KeyspaceEntry created ? created.getNumber() : command.getKeyspace());
            if (submission != null) {
                tellAfterWrite(submission, () -> submission.callback().applied(answer));
            }
        } catch (EtcdException refused) {
            if (submission != null) {
                tellAfterWrite(submission, () -> submission.callback().refused(refused));
            }
        }
        long nanos = timer.endCommand(KeyspaceSubmission.tenant(command), KINDS.get(command.getRequestCase()));
        if (submission != null) {
            submission.took(nanos);
        }
    }

    /** Applies a command at the shard's time, or throws an {@link EtcdException}. */
    protected abstract Applied apply(KeyspaceCommand command, long nowMs) throws IOException;

    /** Must be called when the subclass has changed a keyspace. */
    protected final void keyspaceChanged(int number) {
        changed.add(number);
    }

    /** Must be called before a turn is written. */
    protected final void keyspacesToBeWritten() {
        timer.beginWrite();
        reader().beginWrite();
        for (int number : changed) {
            // Later turns may reuse the revisions that this one takes back.
            long revision = keyspaces
                    .flatMap(all -> all.get(number))
                    .map(Keyspace::revision)
                    .orElse(0L);
            if (revision < visible.revision(number)) {
                reader().beginRewrite();
            }
        }
    }

    /** Must be called when a turn was written. */
    protected final void keyspacesWritten() {
        timer.endWrite();
        turn.clear();
        keyspaces.ifPresent(all -> visible.written(all, changed, appliedIndex()));
        keyspaces.ifPresent(all -> freed.written(all, changed));
        for (int number : changed) {
            if (isSwept(number)) {
                RowKeys keys = new RowKeys(number);
                cache.forget(stateInCache, keys.first(), keys.last());
            }
        }
        changed.clear();
        reader().endWrite();
    }

    /** Whether a keyspace was deleted with all its rows. It stays in the list until then. */
    private boolean isSwept(int number) {
        return visible.wasDeleted(number)
                && visible.list().getKeyspacesList().stream().noneMatch(entry -> entry.getNumber() == number);
    }

    /** Rows as the applying thread changes them. */
    private final class Turn implements Table.Changing, TurnBatch.Source {
        @Override
        public int count() {
            return turn.count();
        }

        @Override
        public long bytes() {
            return turn.bytes();
        }

        /**
         * A change writes rows of several kinds, which lie far apart. RocksDB inserts a row without a search if it directly
         * follows the previous one, so the rows go kind by kind.
         */
        @Override
        public void forEach(BiConsumer<byte[], byte[]> visitor) {
            turn.forEachByKind(visitor);
        }

        /** The entry comes from a leader of release 0.2.0, or from one with a larger heap, if it exceeds the limit. */
        @Override
        public void expect(long bytes) {
            long needed = batch().sizeBytes() + bytes;
            if (needed > DeletionSize.bytesMax()) {
                LOG.warnf(
                        "log entry %d deletes keys whose rows take at least %d MiB, and the heap has %d MiB. If this store now"
                                + " runs out of memory, no data is lost: start it once with a heap of %d MiB"
                                + " (runbook: \"A store crashes on one log entry\")",
                        appliedIndex() + 1, needed >> 20, Runtime.getRuntime().maxMemory() >> 20, (4 * needed) >> 20);
            }
        }

        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            return asCached(key, turn.get(key));
        }

        @Override
        public List<Optional<byte[]>> getAll(List<byte[]> keys) throws IOException {
            List<Optional<byte[]>> found = turn.getAll(keys);
            return IntStream.range(0, keys.size())
                    .mapToObj(i -> asCached(keys.get(i), found.get(i)))
                    .toList();
        }

        /** The cache has no copies of values, and what a command reads must not depend on the cache (S3). */
        private static Optional<byte[]> asCached(byte[] key, Optional<byte[]> row) {
            return RowKeys.isNewest(key) ? row.map(Turn::withoutValue) : row;
        }

        private static byte[] withoutValue(byte[] row) {
            int length = Versions.bytesWithoutValue(row);
            return length == row.length ? row : Arrays.copyOf(row, length);
        }

        @Override
        public Optional<Head> head(byte[] key, int bytesMax) throws IOException {
            return turn.head(key, bytesMax);
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            turn.scan(low, high, visitor);
        }

        @Override
        public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
            turn.scanBackward(low, high, visitor);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            if (RowKeys.isChange(key)
                    && RowKeys.revisionOfChange(key) <= visible.revision(RowKeys.keyspaceOfChange(key))) {
                reader().beginRewrite();
            }
            turn.put(key, value);
            cache.changed(stateInCache, key, Optional.of(value));
        }

        @Override
        public void delete(byte[] key) {
            turn.delete(key);
            cache.changed(stateInCache, key, Optional.empty());
        }
    }
}
