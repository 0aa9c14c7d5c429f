package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.restore.Request.Selection;
import dev.ashlar.backup.restore.Target.Demand;
import dev.ashlar.backup.restore.Target.Listed;
import dev.ashlar.backup.restore.Target.State;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.CheckpointFile;

/** Reads the {@link Target} of a restore. It changes nothing. */
final class Survey {
    /** Stores refuse a keyspace that is in use with 409 and these words. */
    private static final String IN_USE = "has other data";
    /** From data format 4 on, that refusal has these words if the data is that of a restore which has not ended. */
    private static final String UNFINISHED = "unfinished restore";

    private static final String RESTORING = "restoring";

    private final ApiClient stores;
    private final Path file;
    private final Contents backup;
    private final Request request;

    Survey(ApiClient stores, Path file, Contents backup, Request request) {
        this.stores = stores;
        this.file = file;
        this.backup = backup;
        this.request = request;
    }

    Target read() throws IOException, InterruptedException {
        JsonValue cluster = JsonValue.of(stores.ask(Call.get("/v1/cluster")));
        String id = cluster.path("cluster_id").asText();
        int shards = cluster.path("shards").size();
        if (shards == 0) {
            return new Target(
                    id, 0, List.of(), false, false, Optional.empty(), Map.of(), Optional.empty(), Optional.empty());
        }
        boolean hasOldFormat = hasOldFormat(cluster);
        Optional<Selection> only = request.keyspace(backup, shards);
        List<String> names = only.map(one -> List.of(one.target()))
                .orElseGet(() -> request.keyspaces(backup, shards == 1 && !hasOldFormat));
        // Even if the restore does not write default, that keyspace remembers the restore that formed the cluster.
        Map<String, Target.Keyspace> keyspaces =
                keyspaces(names.isEmpty() ? List.of(Contents.DEFAULT) : names, format(cluster) >= 4);
        if (only.isPresent()) {
            Optional<Demand> demand =
                    demand(only.get(), keyspaces.get(only.get().target()));
            return new Target(
                    id,
                    shards,
                    disks(cluster),
                    hasOldFormat,
                    false,
                    Optional.empty(),
                    keyspaces,
                    Optional.empty(),
                    demand);
        }
        boolean isClosed = !hasOldFormat && KeyGate.isClosed(stores);
        return new Target(
                id,
                shards,
                disks(cluster),
                hasOldFormat,
                isClosed,
                isClosed ? Optional.empty() : lastingKey(hasOldFormat),
                keyspaces,
                shards == 1 ? collision() : Optional.empty(),
                Optional.empty());
    }

    /** Whether shard 0 has yet to migrate to data format 4. Its keys cannot be closed, and only a restore may read them. */
    static boolean hasOldFormat(ApiClient stores) throws InterruptedException {
        return hasOldFormat(JsonValue.of(stores.ask(Call.get("/v1/cluster"))));
    }

    private static boolean hasOldFormat(JsonValue cluster) {
        return format(cluster) > 0 && format(cluster) < 4;
    }

    /** The data format of shard 0, or 0 if the view lacks it. */
    private static int format(JsonValue cluster) {
        JsonValue shards = cluster.path("shards");
        return shards.size() == 0
                ? 0
                : shards.iterator().next().path("data").path("format").asInt();
    }

    /** The target that a new cluster will be once it has formed. */
    Target ofEmptyCluster(int shards) throws IOException {
        Map<String, Target.Keyspace> keyspaces = new LinkedHashMap<>();
        for (String name : request.keyspace(backup, shards)
                .map(one -> List.of(one.target()))
                .orElseGet(() -> request.keyspaces(backup, shards == 1))) {
            // The missing keys of a prefix belong into a keyspace that is in use.
            boolean exists = name.equals(Contents.DEFAULT)
                    && request.only().flatMap(Selection::prefix).isEmpty();
            keyspaces.put(
                    name,
                    new Target.Keyspace(
                            exists ? State.EMPTY : State.MISSING, RestoreId.NONE, false, "", Listed.UNKNOWN));
        }
        return new Target(
                "",
                shards,
                List.of(),
                false,
                false,
                Optional.empty(),
                keyspaces,
                shards == 1 ? collision() : Optional.empty(),
                Optional.empty());
    }

    private static List<Target.Disk> disks(JsonValue cluster) {
        List<Target.Disk> disks = new ArrayList<>();
        for (JsonValue store : cluster.path("stores")) {
            long capacity = store.path("capacity_bytes").asLong();
            int replicas = store.path("replicas").asInt();
            if (capacity > 0 && replicas > 0) {
                disks.add(new Target.Disk(
                        Math.max(0, capacity - store.path("data_bytes").asLong()), replicas));
            }
        }
        return disks;
    }

    /** The keyspaces with an unfinished restore. */
    static Set<String> closedKeyspaces(ApiClient stores) throws InterruptedException {
        Map<String, Listed> listed = list(stores);
        return listed.keySet().stream()
                .filter(name -> listed.get(name).state().equals(RESTORING))
                .collect(Collectors.toSet());
    }

    /** The keyspaces by their names. */
    static Map<String, Listed> list(ApiClient stores) throws InterruptedException {
        Answer response = stores.ask(Call.get("/v1/keyspaces"));
        Map<String, Listed> listed = new LinkedHashMap<>();
        for (JsonValue each : JsonValue.of(response).path("keyspaces")) {
            listed.put(
                    each.path("name").asText(),
                    new Listed(
                            KeyspaceRows.numberIn(each),
                            each.path("state").asText(),
                            each.path("bytes").asLong(),
                            each.path("quota_bytes").asLong(),
                            each.path("requests_per_s").asInt(),
                            each.path("cleaning").asBoolean()));
        }
        return listed;
    }

    private Map<String, Target.Keyspace> keyspaces(List<String> names, boolean hasFormat4) throws InterruptedException {
        Map<String, Listed> listed = list(stores);
        Stream<String> restoring =
                listed.keySet().stream().filter(name -> listed.get(name).state().equals(RESTORING));
        Map<String, Target.Keyspace> keyspaces = new LinkedHashMap<>();
        for (String name : Stream.concat(names.stream(), restoring).distinct().toList()) {
            keyspaces.put(name, keyspace(name, listed.getOrDefault(name, Listed.UNKNOWN), hasFormat4));
        }
        return keyspaces;
    }

    /** The state of a keyspace follows from the restores that the stores would accept there. */
    private Target.Keyspace keyspace(String name, Listed listed, boolean hasFormat4) throws InterruptedException {
        KeyspaceRows rows = new KeyspaceRows(stores, name, listed.number());
        Answer fresh = rows.check(RestoreId.NONE, false);
        boolean asksOrigin =
                hasFormat4 && name.equals(Contents.DEFAULT) && request.only().isEmpty();
        if (fresh.status() != 409) {
            return fresh.ok()
                    ? new Target.Keyspace(State.EMPTY, origin(rows, asksOrigin), false, "", listed)
                    : new Target.Keyspace(State.MISSING, RestoreId.NONE, false, "", listed);
        }
        String why = Problem.of(fresh).getMessage();
        if (!why.contains(IN_USE)) {
            throw Problem.of(fresh);
        }
        if (why.contains(UNFINISHED) || (!hasFormat4 && listed.state().equals(RESTORING))) {
            return new Target.Keyspace(State.UNFINISHED, restoreId(rows), false, why, listed);
        }
        boolean isSame = rows.check(request.id(backup), false).ok()
                || (request.only().isEmpty()
                        && rows.check(CheckpointFile.restoreId(backup.header()), false)
                                .ok());
        State state = isSame ? State.FINISHED : State.IN_USE;
        return new Target.Keyspace(
                state,
                origin(rows, asksOrigin && !isSame),
                rows.check(RestoreId.NONE, true).ok(),
                why,
                listed);
    }

    private static String origin(KeyspaceRows rows, boolean isWanted) throws InterruptedException {
        String origin = isWanted ? rows.restoreId() : "";
        return origin.isEmpty() ? RestoreId.NONE : origin;
    }

    private String restoreId(KeyspaceRows rows) throws InterruptedException {
        Stream<String> likely = Stream.of(request.id(backup), RestoreId.of(backup, rows.name()), RestoreId.of(backup));
        Stream<String> renamed = backup.keyspaces().stream().map(saved -> RestoreId.of(backup, saved.name()));
        for (String id : Stream.concat(likely, renamed).distinct().toList()) {
            if (rows.check(id, false).ok()) {
                return id;
            }
        }
        return RestoreId.NONE;
    }

    private Optional<Demand> demand(Selection only, Target.Keyspace keyspace) throws IOException, InterruptedException {
        KeyspaceRows rows =
                new KeyspaceRows(stores, only.target(), keyspace.listed().number());
        SavedKeyspace saved = new SavedKeyspace(file, backup, only.source());
        if (only.prefix().isPresent()
                && !Set.of(State.MISSING, State.UNFINISHED).contains(keyspace.state())) {
            DemandMeter meter = new DemandMeter(
                    rows, only, visitor -> saved.readKeys(only.prefix().get(), visitor));
            return Optional.of(meter.within(keyspace.listed()));
        }
        if (keyspace.state() != State.FINISHED || !request.resumes()) {
            return Optional.empty();
        }
        DemandMeter.Keys lasting = visitor -> saved.readKeys("", (row, ttlMs) -> {
            if (ttlMs == 0) {
                visitor.visit(row, 0);
            }
        });
        return Optional.of(
                new DemandMeter(rows, Selection.deletedKeys(only.source(), only.target()), lasting).measure(true));
    }

    private Optional<String> lastingKey(boolean hasOldFormat) throws InterruptedException {
        String first = (hasOldFormat ? KeyGate.PASS + "&" : "?") + "keys_only=true";
        String query = first;
        while (true) {
            JsonValue page = JsonValue.of(stores.ask(Call.get("/v1/kv" + query)));
            for (JsonValue item : page.path("items")) {
                boolean isOwn = request.isJob() && item.path("key").asText().equals(Contents.RESTORE_MARK);
                if (!item.has("expires_in_ms") && !item.has("lease_expires_in_ms") && !isOwn) {
                    return Optional.of(item.path("key").asText());
                }
            }
            if (page.path("cursor").asText().isEmpty()) {
                return Optional.empty();
            }
            query = first + "&cursor=" + Paths.encoded(page.path("cursor").asText());
        }
    }

    /** Memory: the names of the keys of {@code default}, with a hash of each value. */
    private Optional<String> collision() throws IOException {
        if (backup.header().shards() == 1 || backup.keysOfDefault() == 0 || backup.keys() == 0) {
            return Optional.empty();
        }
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
        AtomicReference<String> first = new AtomicReference<>();
        backup.read(file, (item, _) -> {
            ByteBuffer other = item.isOfKeyspace() ? null : etcdKeys.get(item.key());
            if (other != null
                    && (item.ttlMs() > 0 || leased.contains(item.key()) || !other.equals(hash(item.value())))) {
                first.compareAndSet(null, item.key());
            }
        });
        return Optional.ofNullable(first.get());
    }

    private static ByteBuffer hash(byte[] value) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(value));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
