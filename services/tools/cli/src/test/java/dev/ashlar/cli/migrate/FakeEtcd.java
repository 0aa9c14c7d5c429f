package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** An etcd in memory, with pages of three keys and pieces of two changes. */
final class FakeEtcd implements Source {
    final NavigableMap<String, KeyValue> keys = new TreeMap<>();
    final Map<Long, Long> leases = new HashMap<>();
    Accounts accounts = new Accounts(false, Map.of(), Map.of());
    long id = 77;
    long revision = 1;
    long compacted;
    long databaseBytes;
    /** What other clients do before each read of the revision or of a page. */
    Runnable others = () -> {};
    /** Every watch fails after so many responses. */
    int responsesPerWatch = Integer.MAX_VALUE;

    int pagesRead;

    private final List<Change> history = new ArrayList<>();

    static String nameOf(KeyValue key) {
        return new String(key.key(), StandardCharsets.UTF_8);
    }

    /** One revision that puts keys, and deletes those that are written with a minus sign. */
    void txn(String... names) {
        txn(0, names);
    }

    private void txn(long lease, String... names) {
        long next = revision + 1;
        for (String name : names) {
            boolean deletes = name.startsWith("-");
            byte[] key = name.substring(deletes ? 1 : 0).getBytes(StandardCharsets.UTF_8);
            Optional<KeyValue> before = Optional.ofNullable(keys.get(name.substring(deletes ? 1 : 0)));
            if (deletes && before.isEmpty()) {
                continue;
            }
            KeyValue after = deletes
                    ? new KeyValue(key, 0, next, 0, new byte[0], 0)
                    : new KeyValue(
                            key,
                            before.map(KeyValue::createRevision).orElse(next),
                            next,
                            before.map(KeyValue::version).orElse(0L) + 1,
                            ("value " + next).getBytes(StandardCharsets.UTF_8),
                            lease);
            history.add(new Change(deletes, after));
            apply(history.getLast(), keys);
            revision = next;
        }
    }

    /** Grants a lease, and attaches the key {@code session<ID>} to it. */
    void grant(long lease) {
        leases.put(lease, 60L);
        txn(lease, "session" + lease);
    }

    void expire(long lease) {
        leases.remove(lease);
        txn("-session" + lease);
    }

    static void apply(Change change, Map<String, KeyValue> keys) {
        if (change.isDeletion()) {
            keys.remove(nameOf(change.key()));
        } else {
            keys.put(nameOf(change.key()), change.key());
        }
    }

    private NavigableMap<String, KeyValue> keysAt(long at) {
        NavigableMap<String, KeyValue> then = new TreeMap<>();
        history.stream().filter(change -> change.key().modRevision() <= at).forEach(change -> apply(change, then));
        return then;
    }

    @Override
    public long clusterId() {
        return id;
    }

    @Override
    public long revision() {
        others.run();
        return revision;
    }

    @Override
    public boolean isCompacted(long at) {
        return at < compacted;
    }

    @Override
    public Optional<Long> keyCount(long at) {
        return isCompacted(at)
                ? Optional.empty()
                : Optional.of((long) keysAt(at).size());
    }

    @Override
    public long databaseBytes() {
        return databaseBytes;
    }

    @Override
    public Optional<Page> keysAfter(byte[] last, long at) {
        others.run();
        pagesRead++;
        List<KeyValue> rest = List.copyOf(keysAt(at == 0 ? revision : at)
                .tailMap(new String(last, StandardCharsets.UTF_8), false)
                .values());
        return at != 0 && isCompacted(at)
                ? Optional.empty()
                : Optional.of(new Page(rest.subList(0, Math.min(3, rest.size())), rest.size() <= 3));
    }

    @Override
    public Watch watch(long from) {
        return new Watch() {
            private int next = (int) history.stream()
                    .filter(change -> change.key().modRevision() < from)
                    .count();
            private int responses;

            @Override
            public Changes next() throws IOException {
                if (responses++ == responsesPerWatch) {
                    throw new IOException("connection reset");
                }
                if (next == history.size()) {
                    throw new AssertionError("the copier waits for a change that does not come");
                }
                List<Change> changes = List.copyOf(history.subList(next, Math.min(next + 2, history.size())));
                next += changes.size();
                return new Changes(
                        changes,
                        next == history.size()
                                || history.get(next).key().modRevision()
                                        > changes.getLast().key().modRevision());
            }

            @Override
            public void close() {
                responses = responsesPerWatch;
            }
        };
    }

    @Override
    public Optional<List<KeyValue>> replacedBy(List<Change> batch) {
        return isCompacted(batch.getFirst().key().modRevision() - 1)
                ? Optional.empty()
                : Optional.of(batch.stream()
                        .map(change -> keysAt(change.key().modRevision() - 1).get(nameOf(change.key())))
                        .filter(Objects::nonNull)
                        .toList());
    }

    @Override
    public List<Long> leases() {
        others.run();
        return List.copyOf(leases.keySet());
    }

    @Override
    public OptionalLong grantedTtlS(long lease) {
        return OptionalLong.of(leases.get(lease));
    }

    @Override
    public Accounts accounts() {
        return accounts;
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
