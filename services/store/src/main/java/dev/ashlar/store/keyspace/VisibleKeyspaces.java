package dev.ashlar.store.keyspace;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import org.jboss.logging.Logger;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceList;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.WritableKeyspace;

/** What readers can see of the keyspaces without a read. The applying thread writes it; any thread may read. */
public final class VisibleKeyspaces {
    /**
     * A keyspace after its last change. Each change makes another object.
     *
     * @param bytes size of all stored changes
     * @param auth users and roles
     * @param isJoined whether {@code /v1/kv} has the same keys
     * @param isBeingRestored whether parts of a backup are still to come
     * @param isBeingCopied whether that restore is the copy of a running etcd
     * @param answers whether reads are answered: no restore, join or revocation is in progress
     * @param isCleaning whether compacted versions, or the keys of a lease, are still to be deleted
     */
    public record Seen(
            long revision,
            long bytes,
            AuthRow auth,
            boolean isJoined,
            boolean isBeingRestored,
            boolean isBeingCopied,
            boolean answers,
            boolean isCleaning) {}

    private final Map<Integer, Seen> byNumber = new ConcurrentHashMap<>();
    private volatile KeyspaceList list = KeyspaceList.getDefaultInstance();
    private volatile Map<String, KeyspaceEntry> byName = Map.of();
    private volatile Map<Integer, KeyspaceEntry> entries = Map.of();
    private volatile long index;
    private volatile boolean keyTableHasLogins;
    private final ApplyTimes applyTimes = new ApplyTimes(
            number -> entry(number).map(KeyspaceEntry::getName),
            System::nanoTime,
            Logger.getLogger(ApplyTimes.class)::warn);

    public ApplyTimes applyTimes() {
        return applyTimes;
    }

    /** A keyspace; empty when it does not exist, or was deleted. */
    public Optional<Seen> get(int number) {
        return Optional.ofNullable(byNumber.get(number));
    }

    /** Whether {@code default} has the keys of {@code /v1/kv}, and requires a login of one of etcd's users. */
    public boolean keyTableHasLogins() {
        return keyTableHasLogins;
    }

    /** The revision of a keyspace; 0 when it does not exist. */
    long revision(int number) {
        Seen seen = byNumber.get(number);
        return seen == null ? 0 : seen.revision();
    }

    /** Whether a keyspace has existed and does no more. A new replica knows of none yet. */
    public boolean wasDeleted(int number) {
        return number <= list.getLastNumber() && !byNumber.containsKey(number);
    }

    /** The keyspaces by their names, in their order. */
    public Map<String, KeyspaceEntry> byName() {
        return byName;
    }

    /** What the list says of a keyspace that was not deleted. */
    public Optional<KeyspaceEntry> entry(int number) {
        return Optional.ofNullable(entries.get(number));
    }

    /** All keyspaces with the deleted ones, whose names are empty. */
    public KeyspaceList list() {
        return list;
    }

    /** Last entry of the log whose effects readers can see. */
    public long index() {
        return index;
    }

    void written(Keyspaces keyspaces, Set<Integer> changed, long appliedIndex) {
        for (int number : changed) {
            keyspaces
                    .get(number)
                    .map(VisibleKeyspaces::seen)
                    .ifPresentOrElse(seen -> byNumber.put(number, seen), () -> byNumber.remove(number));
        }
        if (list != keyspaces.list()) {
            list = keyspaces.list();
            // A snapshot may have taken others away.
            byNumber.keySet().removeIf(number -> keyspaces.get(number).isEmpty());
            byName = list.getKeyspacesList().stream()
                    .filter(entry -> !entry.getName().isEmpty())
                    .collect(
                            Collectors.toMap(KeyspaceEntry::getName, entry -> entry, (one, same) -> one, TreeMap::new));
            entries = byName.values().stream().collect(Collectors.toMap(KeyspaceEntry::getNumber, entry -> entry));
            applyTimes.retain(entries.keySet());
        }
        Seen first = byNumber.get(Keyspaces.DEFAULT);
        keyTableHasLogins = first != null && first.isJoined() && first.auth().getEnabled();
        index = appliedIndex;
    }

    private static Seen seen(WritableKeyspace keyspace) {
        return new Seen(
                keyspace.revision(),
                keyspace.bytes(),
                keyspace.auth(),
                keyspace.isJoined() && !keyspace.isJoining(),
                keyspace.isBeingRestored(),
                keyspace.isBeingCopied(),
                !keyspace.isBeingRestored() && !keyspace.isJoining() && !keyspace.isRevoking(),
                keyspace.needsCleaning());
    }
}
