package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;

/** What a restore checks before its first write. A failed check is a {@link RefusedException}. */
final class Preconditions {
    private Preconditions() {}

    static void requireNoKeys(ApiClient stores) throws InterruptedException {
        if (KeyGate.isClosed(stores)) {
            throw new RefusedException("another restore is running, or was interrupted; nothing was changed. Finish an"
                    + " interrupted one with `ashlar restore --resume`.");
        }
        Optional<String> key = lastingKey(stores);
        if (key.isPresent()) {
            throw new RefusedException("the cluster holds keys (" + key.get()
                    + ", for example); nothing was changed. Restore into an empty cluster, or write the keys"
                    + " that are missing with `ashlar restore --resume`.");
        }
    }

    /** Whether the keys of {@code /v1/kv} are those of the keyspace {@code default}, in data format 4 or later. */
    static boolean hasOneKeyTable(ApiClient stores) throws InterruptedException {
        JsonValue shards = JsonValue.of(stores.ask(Call.get("/v1/cluster"))).path("shards");
        return shards.size() == 1
                && shards.iterator().next().path("data").path("format").asInt() >= 4;
    }

    static int shards(ApiClient stores) throws InterruptedException {
        return JsonValue.of(stores.ask(Call.get("/v1/cluster"))).path("shards").size();
    }

    /** A key of {@code /v1/kv} that does not expire. Others may be registrations of clients that came early. */
    static Optional<String> lastingKey(ApiClient stores) throws InterruptedException {
        String query = "?keys_only=true";
        while (true) {
            JsonValue page = JsonValue.of(stores.ask(Call.get("/v1/kv" + query)));
            for (JsonValue item : page.path("items")) {
                if (!item.has("expires_in_ms") && !item.has("lease_expires_in_ms")) {
                    return Optional.of(item.path("key").asText());
                }
            }
            if (page.path("cursor").asText().isEmpty()) {
                return Optional.empty();
            }
            query = "?keys_only=true&cursor="
                    + Paths.encoded(page.path("cursor").asText());
        }
    }

    /**
     * Checks that the keys of both APIs survive the cluster's number of shards. With one shard {@code /v1/kv} and the
     * keyspace {@code default} have the same keys; with more they have their own.
     *
     * @param maySeparate whether the user accepts that shared keys become separate ones
     * @return whether shared keys become separate ones
     */
    static boolean requireFittingShards(ApiClient stores, Path file, Contents backup, boolean maySeparate)
            throws IOException, InterruptedException {
        boolean hasSeparateKeys = backup.header().shards() > 1 && backup.keysOfDefault() > 0 && backup.keys() > 0;
        if (!backup.sharesKeys() && !hasSeparateKeys) {
            return false;
        }
        int shards = shards(stores);
        if (shards == 0) {
            throw new IOException("the cluster has no shards yet; nothing was changed");
        }
        if (hasSeparateKeys && shards == 1) {
            requireNoKeyTwice(file, backup);
        }
        boolean separates = backup.sharesKeys() && shards > 1;
        if (separates && !maySeparate && !backup.isHttpOnly()) {
            throw new RefusedException("in the backup /v1/kv and etcd's keyspace default share their keys, which needs"
                    + " one shard, and this cluster has " + shards + " shards; nothing was changed. Restore into a"
                    + " cluster with one shard, or accept that each API has its own keys from now on with"
                    + " --separate-apis (in a Job: ASHLAR_SEPARATE_APIS=true).");
        }
        return separates;
    }

    /** Memory: the names of the keys of {@code default}, with a hash of each value. */
    private static void requireNoKeyTwice(Path file, Contents backup) throws IOException {
        Map<String, ByteBuffer> etcdKeys = new HashMap<>();
        Set<String> leased = new HashSet<>();
        backup.read(file, (item, keyspace) -> {
            EtcdRow row = new EtcdRow(item.value());
            Optional<String> name = item.isOfKeyspace() && keyspace.equals(Contents.DEFAULT) && row.isKey()
                    ? row.name()
                    : Optional.empty();
            if (name.isPresent()) {
                etcdKeys.put(name.get(), hash(row.value()));
                if (row.lease() != 0) {
                    leased.add(name.get());
                }
            }
        });
        backup.read(file, (item, keyspace) -> {
            ByteBuffer other = item.isOfKeyspace() ? null : etcdKeys.get(item.key());
            if (other != null
                    && (item.ttlMs() > 0 || leased.contains(item.key()) || !other.equals(hash(item.value())))) {
                throw new RefusedException("the backup has " + backup.header().shards() + " shards, and the key "
                        + item.key()
                        + " has one value or expiry in /v1/kv and another in etcd's keyspace default. With one shard"
                        + " both APIs share their keys, so one value would be lost; nothing was changed. Restore into a"
                        + " cluster with more than one shard.");
            }
        });
    }

    private static ByteBuffer hash(byte[] value) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(value));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
