package dev.ashlar.backup.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

import dev.ashlar.common.Limits;

/** Reads some keys of a verified backup, in the form in which {@code /v1/kv} takes them. */
public final class Extract {

    /** @param ttlMs what was left of its ttl, or the whole ttl of its lease; 0 for a key that does not expire */
    @SuppressWarnings("ArrayRecordComponent") // Keys are never compared.
    public record Key(String name, byte[] value, String contentType, long ttlMs) {}

    private final Path file;
    private final Contents backup;
    private final String keyspace;
    private final Predicate<String> selected;
    private final Map<Long, Long> leaseTtlsMs = new HashMap<>();
    private final Map<String, Long> leaseOfKey = new HashMap<>();
    private final Set<String> unfit = new HashSet<>();
    private long binaryKeys;

    private Extract(Path file, Contents backup, String keyspace, Predicate<String> selected) {
        this.file = file;
        this.backup = backup;
        this.keyspace = keyspace;
        this.selected = selected;
    }

    /**
     * Passes the selected keys to {@code to}, shard by shard.
     *
     * @param keyspace a keyspace of etcd's API; empty for the keys of {@code /v1/kv}
     * @return the number of keys that were left out because {@code /v1/kv} cannot have their name or value. Keys that
     *     are not UTF-8 always count
     */
    public static long keys(
            Path file, Contents backup, Optional<String> keyspace, Predicate<String> selected, Consumer<Key> to)
            throws IOException {
        boolean isDefault = keyspace.orElse(Contents.DEFAULT).equals(Contents.DEFAULT);
        boolean isShared = isDefault && backup.sharesKeys();
        Extract extract = new Extract(file, backup, keyspace.orElse(Contents.DEFAULT), selected);
        if (keyspace.isPresent() || isShared) {
            extract.survey();
        }
        if (keyspace.isEmpty() || isShared) {
            extract.items(to);
        } else {
            extract.rows(to);
        }
        return extract.unfit.size() + extract.binaryKeys;
    }

    /** Finds the leases, which follow the keys in a backup, and the keys that cannot be passed on. */
    private void survey() throws IOException {
        backup.read(file, (item, of) -> {
            if (!item.isOfKeyspace() || !of.equals(keyspace)) {
                return;
            }
            EtcdRow row = new EtcdRow(item.value());
            if (row.isLease()) {
                leaseTtlsMs.put(row.lease(), TimeUnit.SECONDS.toMillis(row.leaseTtlS()));
            } else if (row.isKey()) {
                survey(row);
            }
        });
    }

    private void survey(EtcdRow key) throws IOException {
        Optional<String> name = key.name();
        if (name.isEmpty()) {
            binaryKeys++;
        } else if (selected.test(name.get())) {
            if (!fits(name.get(), key.value())) {
                unfit.add(name.get());
            } else if (key.lease() != 0) {
                leaseOfKey.put(name.get(), key.lease());
            }
        }
    }

    private static boolean fits(String name, byte[] value) {
        return name.getBytes(StandardCharsets.UTF_8).length <= Limits.KEY_BYTES_MAX
                && value.length <= Limits.VALUE_BYTES_MAX;
    }

    private void items(Consumer<Key> to) throws IOException {
        backup.read(file, (item, of) -> {
            if (!item.isOfKeyspace() && selected.test(item.key())) {
                to.accept(new Key(item.key(), item.value(), item.contentType(), ttlMs(item.key(), item.ttlMs())));
            }
        });
    }

    private void rows(Consumer<Key> to) throws IOException {
        backup.read(file, (item, of) -> {
            EtcdRow row = new EtcdRow(item.value());
            if (item.isOfKeyspace() && of.equals(keyspace) && row.isKey()) {
                Optional<String> name = row.name().filter(selected).filter(each -> !unfit.contains(each));
                if (name.isPresent()) {
                    to.accept(new Key(name.get(), row.value(), row.contentType(), ttlMs(name.get(), item.ttlMs())));
                }
            }
        });
    }

    private long ttlMs(String name, long ownMs) {
        Long lease = leaseOfKey.get(name);
        return lease == null ? ownMs : Math.min(leaseTtlsMs.getOrDefault(lease, 1L), Limits.TTL_MS_MAX);
    }
}
