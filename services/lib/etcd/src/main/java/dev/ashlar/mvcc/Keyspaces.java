package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;

import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.etcd.proto.CompactionResponse;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceList;

/**
 * All keyspaces of a shard, and the list of them.
 *
 * <ol>
 *   <li>{@value #DEFAULT_NAME} is always there. Others are created and deleted by commands.
 *   <li>A deleted keyspace loses its name at once, and its rows step by step: the leader proposes each step.
 * </ol>
 *
 * <p>Applying thread only.
 */
public final class Keyspaces {
    public static final String DEFAULT_NAME = "default";
    /** Number of the keyspace {@value #DEFAULT_NAME}. */
    public static final int DEFAULT = 0;

    /**
     * Number of the keyspace that holds the keys of {@code /v1/kv} in a cluster with several shards. It has no name.
     */
    public static final int UNLISTED = -2;

    private static final int KEYSPACES_MAX = 5_000;
    private static final long AUTH_BYTES_MAX = 16 << 20;
    private static final int ROWS_MAX = 2_000;
    private static final KeyspaceCounters NOTHING_SWEPT = KeyspaceCounters.getDefaultInstance();
    /** Valid keyspace names. A name must be usable as a label of a host name. */
    private static final Pattern NAME = Pattern.compile("[a-z]([-a-z0-9]{0,61}[a-z0-9])?");

    private final Table.Changing table;
    private final WritableKeyspace.Format format;
    private final long sweptKeyBytesMax;
    private final ReadBudget budget = ReadBudget.ofCommands();
    private final Map<Integer, WritableKeyspace> open = new HashMap<>();
    private KeyspaceList list;

    private Keyspaces(Table.Changing table, WritableKeyspace.Format format, long sweptKeyBytesMax) throws IOException {
        this.sweptKeyBytesMax = sweptKeyBytesMax;
        this.table = table;
        this.format = format;
        this.list = list(table);
        for (KeyspaceEntry entry : list.getKeyspacesList()) {
            if (!entry.getName().isEmpty()) {
                open(entry);
            }
        }
    }

    /** Opens all keyspaces. */
    public static Keyspaces load(Table.Changing table) throws IOException {
        return new Keyspaces(table, MvccKeyspace::new, StepLimit.KEY_BYTES_MAX);
    }

    /** Opens all keyspaces for the commands of an older data format. */
    public static Keyspaces load(Table.Changing table, WritableKeyspace.Format format) throws IOException {
        return new Keyspaces(table, format, Long.MAX_VALUE);
    }

    /** The keyspace {@link #DEFAULT} or {@link #UNLISTED}, of keyspaces that were opened for data format 4. */
    public MvccKeyspace keyTable(int number) throws IOException {
        if (!open.containsKey(number)) {
            open(KeyspaceEntry.newBuilder().setNumber(number).build());
        }
        return (MvccKeyspace) open.get(number);
    }

    /** Reads the list. */
    public static KeyspaceList list(Table table) throws IOException {
        Optional<byte[]> row = table.get(RowKeys.list());
        return row.isPresent()
                ? KeyspaceList.parseFrom(row.get())
                : KeyspaceList.newBuilder()
                        .addKeyspaces(
                                KeyspaceEntry.newBuilder().setName(DEFAULT_NAME).setNumber(DEFAULT))
                        .build();
    }

    /** Whether a keyspace can have this name. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private void open(KeyspaceEntry entry) throws IOException {
        WritableKeyspace keyspace = format.open(table, entry.getNumber(), budget);
        keyspace.limit(entry.getQuotaBytes());
        open.put(entry.getNumber(), keyspace);
    }

    public KeyspaceList list() {
        return list;
    }

    /** Returns an open keyspace by its number; empty if it does not exist or was deleted. */
    public Optional<WritableKeyspace> get(int number) {
        return Optional.ofNullable(open.get(number));
    }

    /** Must be called before the commands of each log entry, which has limits of its own. */
    public void beginEntry() {
        budget.beginEntry();
    }

    /**
     * Applies a command of the log.
     *
     * @param nowMs the shard's time
     * @throws EtcdException when the command is refused
     */
    public Applied apply(KeyspaceCommand command, long nowMs) throws IOException {
        if (command.hasAuthChange() && Users.grows(command.getAuthChange()) && authBytes() > AUTH_BYTES_MAX) {
            throw EtcdError.TOO_MANY_USERS.exception();
        }
        if (command.hasCreation()) {
            return new Applied(create(command.getCreation(), command.getFormat()), 0);
        }
        if (command.hasDeletion()) {
            return new Applied(delete(command.getDeletion().getName()), 0);
        }
        WritableKeyspace keyspace = open.get(command.getKeyspace());
        if (keyspace != null) {
            return keyspace.apply(command, nowMs);
        }
        if (command.hasCleaning()) {
            sweep(command.getKeyspace());
            return new Applied(CompactionResponse.getDefaultInstance(), 0);
        }
        throw EtcdError.NO_KEYSPACE.exception();
    }

    /** Size of the users and roles of all keyspaces, which every replica keeps in memory. */
    private long authBytes() {
        return open.values().stream()
                .mapToLong(keyspace -> keyspace.auth().getSerializedSize())
                .sum();
    }

    private KeyspaceEntry create(KeyspaceCreation creation, int format) throws IOException {
        if (!isName(creation.getName()) || creation.getQuotaBytes() < 0) {
            throw EtcdError.BAD_KEYSPACE_NAME.exception();
        }
        KeyspaceEntry.Builder entry = KeyspaceEntry.newBuilder()
                .setName(creation.getName())
                .setQuotaBytes(creation.getQuotaBytes())
                .setRequestsPerS(creation.getRequestsPerS());
        int index = indexOf(creation.getName());
        if (format >= DataDirectory.FORMAT_5) {
            entry.setRetention(creation.getRetention());
        } else if (index >= 0) {
            entry.setRetention(list.getKeyspaces(index).getRetention());
        }
        if (index >= 0) {
            entry.setNumber(list.getKeyspaces(index).getNumber());
            open.get(entry.getNumber()).limit(creation.getQuotaBytes());
            if (!entry.build().equals(list.getKeyspaces(index))) {
                write(list.toBuilder().setKeyspaces(index, entry));
            }
            return entry.build();
        }
        if (list.getKeyspacesCount() >= KEYSPACES_MAX) {
            throw EtcdError.TOO_MANY_KEYSPACES.exception();
        }
        entry.setNumber(list.getLastNumber() + 1);
        write(list.toBuilder().addKeyspaces(entry).setLastNumber(entry.getNumber()));
        open(entry.build());
        return entry.build();
    }

    private KeyspaceEntry delete(String name) {
        int index = indexOf(name);
        if (index < 0) {
            throw EtcdError.NO_KEYSPACE.exception();
        }
        KeyspaceEntry entry = list.getKeyspaces(index);
        if (entry.getNumber() == DEFAULT) {
            throw EtcdError.KEYSPACE_STAYS.exception();
        }
        open.remove(entry.getNumber());
        table.put(new RowKeys(entry.getNumber()).counters(), NOTHING_SWEPT.toByteArray());
        write(list.toBuilder().setKeyspaces(index, entry.toBuilder().clearName()));
        return entry;
    }

    private int indexOf(String name) {
        for (int i = 0; i < list.getKeyspacesCount(); i++) {
            if (!name.isEmpty() && list.getKeyspaces(i).getName().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    private void write(KeyspaceList.Builder next) {
        list = next.build();
        table.put(RowKeys.list(), list.toByteArray());
    }

    /**
     * Deletes the next rows of a deleted keyspace, and with the last rows its entry in the list. The keyspace's
     * counters record the progress, since a search from the beginning would pass over all rows that were deleted
     * before.
     */
    private void sweep(int number) throws IOException {
        RowKeys rows = new RowKeys(number);
        Optional<byte[]> counters = table.get(rows.counters());
        if (counters.isEmpty()) {
            return;
        }
        ByteString sweptTo = KeyspaceCounters.parseFrom(counters.get()).getCleanedTo();
        List<byte[]> found = new ArrayList<>();
        StepLimit limit = new StepLimit(ROWS_MAX, sweptKeyBytesMax);
        table.scan(
                sweptTo.isEmpty() ? rows.first() : RowKeys.after(sweptTo.toByteArray()), rows.last(), (row, value) -> {
                    found.add(row);
                    return limit.add(row.length);
                });
        found.forEach(table::delete);
        if (limit.isReached()) {
            ByteString last = ByteString.copyFrom(found.getLast());
            table.put(
                    rows.counters(),
                    NOTHING_SWEPT.toBuilder().setCleanedTo(last).build().toByteArray());
        } else {
            table.delete(rows.counters());
            KeyspaceList.Builder next = list.toBuilder().clearKeyspaces();
            list.getKeyspacesList().stream()
                    .filter(entry -> entry.getNumber() != number)
                    .forEach(next::addKeyspaces);
            if (next.getKeyspacesCount() < list.getKeyspacesCount()) {
                write(next);
            }
        }
    }

    /**
     * Returns the number of the keyspace if the row holds the newest version of a key, otherwise empty. Each existing
     * key has exactly one such row.
     */
    public static OptionalInt keyspaceOfKeyRow(byte[] row) {
        return RowKeys.keyspaceOfNewest(row);
    }
}
