package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.Joining;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.Migration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.Retention;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.history.History;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.legacy.Formats1To3;

/** One shard on a disk of its own, driven as by the engine. */
final class KvFixture implements AutoCloseable {
    static final long START_MS = 1_800_000_000_000L;
    static final long HISTORY_BYTES_MAX = 20_000;

    /** The data format that new states begin with. */
    enum Rules {
        FORMAT_3,
        /** Format 4 in a cluster with one shard. */
        SHARED_TABLE,
        /** Format 4 in a cluster with several shards. */
        OWN_TABLE
    }

    /** What the keyspace {@code default} keeps: more than the history of {@code /v1/kv}, as in the product. */
    static final Retention.Window VERSIONS = new Retention.Window(3_600_000, 10_000, 4 << 20);

    /** The entries that a shard of data format 3 has applied, for replicas that follow its migration. */
    final List<LogEntry> log = new ArrayList<>();

    private final Rules rules;
    final RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 8 << 20));
    final RowCache cache = new RowCache();
    final Path root;
    private final long answersMax;
    private final long windowMs;
    private final long historyBytesMax;
    KvStateMachine shard;
    long index;
    long nowMs = START_MS;

    KvFixture() throws IOException {
        this(1000, 60_000);
    }

    KvFixture(long answersMax, long windowMs) throws IOException {
        this(answersMax, windowMs, Rules.SHARED_TABLE);
    }

    KvFixture(Rules rules) throws IOException {
        this(1000, 60_000, rules);
    }

    /** A shard whose history has room for this many bytes. */
    KvFixture(Rules rules, long historyBytesMax) throws IOException {
        this(10_000, 60_000, rules, historyBytesMax);
    }

    KvFixture(long answersMax, long windowMs, Rules rules) throws IOException {
        this(answersMax, windowMs, rules, HISTORY_BYTES_MAX);
    }

    private KvFixture(long answersMax, long windowMs, Rules rules, long historyBytesMax) throws IOException {
        this.historyBytesMax = historyBytesMax;
        this.rules = rules;
        this.answersMax = answersMax;
        this.windowMs = windowMs;
        root = Files.createTempDirectory("kv");
        shard = open("state");
    }

    KvStateMachine open(String name) throws IOException {
        History.Window history = new History.Window(5 * answersMax, historyBytesMax, windowMs);
        KvStateMachine state = new KvStateMachine(
                resources,
                cache,
                new Formats1To3(),
                root.resolve(name),
                new KvStateMachine.Windows(answersMax, windowMs, history, VERSIONS));
        if (rules != Rules.FORMAT_3 && !state.reader().keyTable().exists()) {
            // Before the first entry and at time 0, so that tests number their entries from 1.
            byte[] command = new KeyspaceSubmission(
                            migration(rules == Rules.SHARED_TABLE).build(), null)
                    .bytes();
            state.apply(new LogEntry(0, List.of(command), List.of()));
            state.endOfTurn();
        }
        return state;
    }

    /** A step of the migration to data format 4. */
    static KeyspaceCommand.Builder migration(boolean isShared) {
        return KeyspaceCommand.newBuilder().setMigration(Migration.newBuilder().setShared(isShared));
    }

    /** The next rows that a backup has of a keyspace. */
    List<SavedRow> saved(int keyspace, Optional<SavedRow> last) throws IOException {
        try (KvView view = shard.reader().view()) {
            return view.keyspace(keyspace, last).stream().map(KvView.Saved::row).toList();
        }
    }

    void reopen() throws IOException {
        shard.close();
        shard = open("state");
    }

    /** Applies commands as one entry in one turn, and returns the answers in order. */
    List<KvResult> apply(KvCommand... commands) throws IOException {
        List<KvSubmission> submissions = new ArrayList<>();
        List<KvResult> results = new ArrayList<>();
        for (KvCommand command : commands) {
            submissions.add(submission(command, Optional.empty(), results));
        }
        run(submissions);
        return results;
    }

    KvResult one(KvCommand command) throws IOException {
        return apply(command).getFirst();
    }

    KvResult idempotent(String key, KvCommand command) throws IOException {
        List<KvResult> results = new ArrayList<>();
        run(List.of(submission(command, Optional.of(key), results)));
        return results.getFirst();
    }

    KvSubmission submission(KvCommand command, Optional<String> idempotencyKey, List<KvResult> results) {
        return KvSubmission.of(command, nowMs, idempotencyKey, new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError("failed: " + failure);
            }
        });
    }

    void run(List<KvSubmission> submissions) throws IOException {
        run(entry(++index, submissions));
    }

    /**
     * Applies a command of etcd's API as one entry.
     *
     * @throws EtcdException when it is refused
     */
    Applied etcd(KeyspaceCommand.Builder command) throws IOException {
        List<Applied> responses = new ArrayList<>();
        List<EtcdException> refusals = new ArrayList<>();
        KeyspaceSubmission submission =
                new KeyspaceSubmission(command.setStampMs(nowMs).build(), new KeyspaceSubmission.Callback() {
                    @Override
                    public void applied(Applied response) {
                        responses.add(response);
                    }

                    @Override
                    public void refused(EtcdException error) {
                        refusals.add(error);
                    }

                    @Override
                    public void failed(Command.Failure failure) {
                        throw new AssertionError("failed: " + failure);
                    }
                });
        run(submission);
        if (!refusals.isEmpty()) {
            throw refusals.getFirst();
        }
        return responses.getFirst();
    }

    /** As {@link #etcd}, but returns the text of the refusal; empty when there is none. */
    String refusal(KeyspaceCommand.Builder command) throws IOException {
        try {
            etcd(command);
            return "";
        } catch (EtcdException refused) {
            return refused.getMessage();
        }
    }

    void run(Command command) throws IOException {
        run(new LogEntry(++index, List.of(command.bytes()), List.of(command)));
    }

    private void run(LogEntry entry) throws IOException {
        if (rules == Rules.FORMAT_3) {
            log.add(entry);
        }
        shard.apply(entry);
        shard.endOfTurn();
    }

    /** Revision of the keyspace {@code default}. */
    long etcdRevision() {
        return shard.reader().keyspaces().get(Keyspaces.DEFAULT).orElseThrow().revision();
    }

    /** Does what a leader at data format 3 does to give both APIs the same keys. */
    void join() throws IOException {
        etcd(KeyspaceCommand.newBuilder().setJoining(Joining.getDefaultInstance()));
        try (KvView view = shard.reader().view()) {
            KeyDifferences search = new KeyDifferences(view);
            for (List<ByteString> keys = search.next(); !keys.isEmpty(); keys = search.next()) {
                etcd(KeyspaceCommand.newBuilder()
                        .setJoining(Joining.newBuilder().addAllKeys(keys)));
            }
        }
        etcd(KeyspaceCommand.newBuilder().setJoining(Joining.newBuilder().setComplete(true)));
    }

    static LogEntry entry(long index, List<KvSubmission> submissions) {
        return new LogEntry(
                index, submissions.stream().map(KvSubmission::bytes).toList(), new ArrayList<Command>(submissions));
    }

    static KvCommand put(String key, String value) {
        return put(key, value, Precondition.NONE, 0);
    }

    static KvCommand put(String key, String value, Precondition precondition, long ttlMs) {
        return new KvCommand.Put(
                key, value.getBytes(StandardCharsets.UTF_8), ContentTypes.DEFAULT, precondition, ttlMs);
    }

    static KvCommand delete(String key) {
        return new KvCommand.Delete(key, Precondition.NONE);
    }

    String value(String key) throws IOException {
        return shard.reader()
                .get(key)
                .map(item -> new String(item.value(), StandardCharsets.UTF_8))
                .orElse("absent");
    }

    /**
     * Copies what a disk has after kill -9: the current files, without anything from memory. The shard must be idle.
     */
    void copyAsAfterCrash(String to) throws IOException {
        Path from = root.resolve("state");
        Path target = Files.createDirectories(root.resolve(to));
        Map<String, Long> copied;
        do {
            // A background compaction may have replaced files meanwhile. Then the files were not copied at one moment.
            copied = sizes(from);
            for (String name : sizes(target).keySet()) {
                Files.delete(target.resolve(name));
            }
            for (String name : copied.keySet()) {
                try {
                    Files.copy(from.resolve(name), target.resolve(name));
                } catch (NoSuchFileException e) {
                    break;
                }
            }
        } while (!sizes(from).equals(copied) || !sizes(target).equals(copied));
    }

    private static Map<String, Long> sizes(Path directory) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                try {
                    if (!name.equals("LOCK")) {
                        sizes.put(name, Files.size(file));
                    }
                } catch (NoSuchFileException e) {
                    // The file was deleted after it was listed.
                    continue;
                }
            }
        }
        return sizes;
    }

    @Override
    public void close() throws IOException {
        shard.close();
        resources.close();
        try (Stream<Path> paths = Files.walk(root)) {
            paths.sorted(java.util.Comparator.reverseOrder())
                    .forEach(path -> path.toFile().delete());
        }
    }
}
