package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;

import com.google.protobuf.ByteString;
import org.rocksdb.RocksIterator;

import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.state.Applied;
import dev.ashlar.etcd.state.EtcdException;
import dev.ashlar.etcd.state.KeyRead;
import dev.ashlar.etcd.state.Keyspace;
import dev.ashlar.etcd.state.Keyspaces;
import dev.ashlar.etcd.state.Overlay;
import dev.ashlar.etcd.state.ResponseSize;
import dev.ashlar.etcd.state.Table;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.raft.state.RocksStateMachine;
import dev.ashlar.raft.state.StateView;

/**
 * Part of a shard's state machine that has the keyspaces. The subclass passes their commands to {@link #applyToKeyspace},
 * and tells when rows were written or replaced. Readers see the changes when a turn was written.
 */
public abstract class KeyspaceStateMachine extends RocksStateMachine implements KeyspaceReader {
    /** Changes of this turn, over the written rows. */
    private final Overlay turn = new Overlay(new Written());

    private final RecentRows recent = new RecentRows();

    private final VisibleKeyspaces visible = new VisibleKeyspaces();
    /** Numbers of the keyspaces that were changed in this turn. */
    private final Set<Integer> changed = new HashSet<>();

    private Optional<Keyspaces> keyspaces = Optional.empty();
    private Optional<Keyspace> defaultKeyspace = Optional.empty();
    private volatile Runnable listener;
    /** Whether the rows may be newer than {@link #visible} tells. */
    private volatile boolean isWriting;

    protected KeyspaceStateMachine(RocksResources resources, Path directory, int formatVersion) {
        super(resources, directory, formatVersion);
    }

    /** Must be called when all rows were replaced. */
    protected final void loadKeyspaces() throws IOException {
        isWriting = true;
        turn.clear();
        recent.clear();
        Keyspaces loaded = Keyspaces.load(new Turn());
        loaded.list().getKeyspacesList().forEach(entry -> changed.add(entry.getNumber()));
        keyspaces = Optional.of(loaded);
        defaultKeyspace = loaded.get(Keyspaces.DEFAULT);
    }

    /** Must be called before the commands of each entry. */
    protected final void beginKeyspaceEntry() {
        keyspaces.ifPresent(Keyspaces::beginEntry);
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
            Applied answer = keyspaces.orElseThrow().apply(command, nowMs);
            changed.add(answer.answer() instanceof KeyspaceEntry created ? created.getNumber() : command.getKeyspace());
            if (command.getKeyspace() == Keyspaces.DEFAULT && defaultKeyspace().isJoined()) {
                keyspaceChanged(command);
            }
            if (submission != null) {
                tellAfterWrite(submission, () -> submission.callback().applied(answer));
            }
        } catch (EtcdException refused) {
            if (submission != null) {
                tellAfterWrite(submission, () -> submission.callback().refused(refused));
            }
        }
    }

    /** Called when a command has changed the keyspace {@code default}, and the subclass has the same keys. */
    protected abstract void keyspaceChanged(KeyspaceCommand command) throws IOException;

    /** The keyspace {@code default}. */
    protected final Keyspace defaultKeyspace() {
        return defaultKeyspace.orElseThrow();
    }

    /** Has the keyspace {@code default} take over what the subclass has changed. */
    protected final void followInKeyspace(Map<ByteString, Optional<ByteString>> changes) throws IOException {
        defaultKeyspace().follow(changes);
        changed.add(Keyspaces.DEFAULT);
    }

    /** Must be called before a turn is written. */
    protected final void keyspacesToBeWritten() {
        isWriting = true;
    }

    /** Must be called when a turn was written. */
    protected final void keyspacesWritten() {
        turn.clear();
        keyspaces.ifPresent(all -> visible.written(all, changed, appliedIndex()));
        changed.clear();
        isWriting = false;
        Runnable callback = listener;
        if (callback != null) {
            callback.run();
        }
    }

    @Override
    public final VisibleKeyspaces keyspaces() {
        return visible;
    }

    @Override
    public final void listenToKeyspaces(Runnable written) {
        listener = written;
    }

    @Override
    public final <T> T readKeyspace(int number, Read<T> read) throws IOException {
        try (StateView view = openView()) {
            return readKeyspace(view, number, read);
        }
    }

    @Override
    public final Applied readKey(int number, RangeRequest request) throws IOException {
        // A view may have told a higher revision than the visible one, and no later answer may tell a lower one.
        Optional<VisibleKeyspaces.Seen> seen =
                isWriting ? Optional.empty() : visible.get(number).filter(VisibleKeyspaces.Seen::answers);
        Optional<Applied> found =
                seen.isEmpty() ? Optional.empty() : KeyRead.at(seen.get().revision(), new Newest(), number, request);
        return found.isPresent() ? found.get() : readKeyspace(number, keyspace -> keyspace.range(request));
    }

    @Override
    public final long responseBytes(KeyspaceCommand command) throws IOException {
        return ResponseSize.of(new Newest(), command);
    }

    /** Runs a read on a view of the shard. */
    public final <T> T readKeyspace(StateView view, int number, Read<T> read) throws IOException {
        return read.from(Keyspace.view(new Viewed(view), number));
    }

    /** Reads the list of the keyspaces on a view of the shard. */
    public final KeyspaceList readKeyspaces(StateView view) throws IOException {
        return Keyspaces.list(new Viewed(view));
    }

    /** Rows as the engine thread changes them. */
    private final class Turn implements Table.Changing {
        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            return turn.get(key);
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            turn.scan(low, high, visitor);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            turn.put(key, value);
            recent.changed(key, Optional.of(value));
            batch().put(key, value);
        }

        @Override
        public void delete(byte[] key) {
            turn.delete(key);
            recent.changed(key, Optional.empty());
            batch().delete(key);
        }
    }

    /** Written rows, for the engine thread. */
    private final class Written implements Table {
        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            Optional<Optional<byte[]>> known = recent.get(key);
            if (known.isPresent()) {
                return known.get();
            }
            Optional<byte[]> row = readWritten(key);
            recent.read(key, row);
            return row;
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            walkCold(low, high, iterator -> visit(iterator, visitor));
        }
    }

    /** Rows as they are written at each moment, for any thread. */
    private final class Newest implements Table {
        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            return readWritten(key);
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            walk(low, high, true, iterator -> visit(iterator, visitor));
        }
    }

    /** Rows at one moment, for any thread. */
    private final class Viewed implements Table {
        private final StateView view;

        Viewed(StateView view) {
            this.view = view;
        }

        @Override
        public Optional<byte[]> get(byte[] key) throws IOException {
            return read(view, key);
        }

        @Override
        public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
            walk(view, low, high, iterator -> visit(iterator, visitor));
        }
    }

    /** Visits the rows within the bounds of an iterator. */
    private static boolean visit(RocksIterator iterator, Table.Visitor visitor) throws IOException {
        boolean goesOn = true;
        for (iterator.seekToFirst(); goesOn && iterator.isValid(); iterator.next()) {
            goesOn = visitor.visit(iterator.key(), iterator.value());
        }
        return goesOn;
    }
}
