package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.restore.Request.Selection;
import dev.ashlar.backup.restore.Target.Demand;
import dev.ashlar.backup.restore.Target.Listed;
import dev.ashlar.backup.restore.Target.State;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.error.ErrorCode;

/** Reads the {@link Target} of a restore. It changes nothing. */
final class Survey {
    /** Stores refuse a keyspace that is in use with 409 and these words. */
    private static final String IN_USE = "has other data";
    /** From data format 4 on, that refusal has these words if the data is that of a restore which has not ended. */
    private static final String UNFINISHED = "unfinished restore";

    private static final String RESTORING = "restoring";

    private final ApiClient stores;
    private final Path file;
    private final Request request;

    Survey(ApiClient stores, Path file, Request request) {
        this.stores = stores;
        this.file = file;
        this.request = request;
    }

    Target read(Backup backup) throws IOException, InterruptedException {
        return switch (backup) {
            case Contents logical -> forLogical(logical);
            case Checkpoint checkpoint -> forCheckpoint(checkpoint);
        };
    }

    private Target forCheckpoint(Checkpoint backup) throws IOException, InterruptedException {
        SeedStatus status = SeedStatus.of(stores);
        boolean isOwn =
                Set.of(SeedState.COPYING, SeedState.FORMED, SeedState.UNKNOWN).contains(status.state())
                        && restoreIdOfDefault().equals(CheckpointFile.restoreId(backup.header()));
        boolean isClosed = isOwn && KeyGate.isClosed(stores);
        Map<String, Target.Keyspace> keyspaces = new LinkedHashMap<>();
        for (String name : isOwn ? closedKeyspaces(stores) : Set.<String>of()) {
            keyspaces.put(name, Target.Keyspace.of(State.UNFINISHED));
        }
        return unread(seed(status, isOwn), status.shards(), isClosed, keyspaces, Optional.empty());
    }

    private Target forLogical(Contents backup) throws IOException, InterruptedException {
        // Only the administrator of the whole cluster may ask about its seed.
        Optional<SeedStatus> status =
                request.resumes() && request.only().isEmpty() && !backup.isSnapshotOfNamedKeyspace()
                        ? Optional.of(SeedStatus.of(stores))
                        : Optional.empty();
        SeedState state = status.map(SeedStatus::state).orElse(SeedState.UNKNOWN);
        if (state == SeedState.LOST) {
            return withoutData(backup, status.get());
        }
        JsonValue cluster = view(stores);
        int shards = cluster.path("shards").size();
        if (shards == 0) {
            return withoutData(backup, SeedStatus.of(stores));
        }
        boolean hasOldFormat = hasOldFormat(cluster);
        Optional<Selection> only = request.keyspace(backup, shards);
        List<String> names = names(backup, shards, hasOldFormat);
        // Even if the restore does not write default, that keyspace remembers the restore that formed the cluster.
        Map<String, Target.Keyspace> keyspaces =
                keyspaces(backup, names.isEmpty() ? List.of(Contents.DEFAULT) : names, format(cluster) >= 4);
        boolean isClosed = only.isEmpty() && !hasOldFormat && KeyGate.isClosed(stores);
        boolean isOwn = only.isPresent() && isClosedBySeed(backup, only.get());
        return new Target(
                // Another store may not have heard of the shards yet.
                new Target.Seed(state == SeedState.UNKNOWN ? state : SeedState.FORMED, "", Optional.empty(), 0, isOwn),
                cluster.path("cluster_id").asText(),
                shards,
                disks(cluster),
                hasOldFormat,
                isClosed,
                only.isPresent() || isClosed ? Optional.empty() : lastingKey(hasOldFormat),
                keyspaces,
                only.isEmpty() && shards == 1 ? collision(backup) : Optional.empty(),
                only.isPresent()
                        ? demand(backup, only.get(), keyspaces.get(only.get().target()))
                        : Optional.empty());
    }

    /** The keyspaces that the restore would write. */
    private List<String> names(Contents backup, int shards, boolean hasOldFormat) {
        return request.keyspace(backup, shards)
                .map(one -> List.of(one.target()))
                .orElseGet(() -> request.keyspaces(backup, shards == 1 && !hasOldFormat));
    }

    private Target withoutData(Contents backup, SeedStatus status) throws IOException, InterruptedException {
        int shards = status.state() == SeedState.WAITING ? status.shards() : 0;
        Map<String, Target.Keyspace> keyspaces = new LinkedHashMap<>();
        for (String name : names(backup, shards, false)) {
            // The missing keys of a prefix belong into a keyspace that is in use.
            boolean exists = name.equals(Contents.DEFAULT) && !request.isOfPrefix();
            keyspaces.put(name, Target.Keyspace.of(exists ? State.EMPTY : State.MISSING));
        }
        return unread(
                seed(status, false), shards, false, keyspaces, shards == 1 ? collision(backup) : Optional.empty());
    }

    /** A target whose keys and disks do not matter to the plan. */
    private static Target unread(
            Target.Seed seed,
            int shards,
            boolean isClosed,
            Map<String, Target.Keyspace> keyspaces,
            Optional<String> collision) {
        return new Target(
                seed, "", shards, List.of(), false, isClosed, Optional.empty(), keyspaces, collision, Optional.empty());
    }

    private Target.Seed seed(SeedStatus status, boolean isOwn) throws IOException, InterruptedException {
        return new Target.Seed(
                status.state(),
                status.state() == SeedState.FORMING ? SeedStatus.forming(view(stores)) : "",
                Optional.of(status.store()),
                Math.max(0, Files.size(file) - status.freeBytes().orElse(Long.MAX_VALUE)),
                isOwn);
    }

    /** Whether the keys are still closed by the seed of one keyspace's restore. A token for that keyspace cannot tell. */
    private boolean isClosedBySeed(Contents backup, Selection only) throws InterruptedException {
        try {
            return request.resumes()
                    && only.prefix().isEmpty()
                    && restoreIdOfDefault().equals(RestoreId.ofDefaultInSeed(request.id(backup), only.target()))
                    && KeyGate.isClosed(stores);
        } catch (AshlarException refused) {
            if (refused.status() != ErrorCode.FORBIDDEN.status()) {
                throw refused;
            }
            return false;
        }
    }

    private String restoreIdOfDefault() throws InterruptedException {
        return new KeyspaceRows(stores, Contents.DEFAULT, OptionalInt.empty()).restoreId();
    }

    static JsonValue view(ApiClient stores) throws InterruptedException {
        return JsonValue.of(stores.ask(Call.get("/v1/cluster")));
    }

    /** Whether shard 0 has yet to migrate to data format 4. Its keys cannot be closed, and only a restore may read them. */
    static boolean hasOldFormat(ApiClient stores) throws InterruptedException {
        return hasOldFormat(view(stores));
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

    private Map<String, Target.Keyspace> keyspaces(Contents backup, List<String> names, boolean hasFormat4)
            throws InterruptedException {
        Map<String, Listed> listed = list(stores);
        Stream<String> restoring =
                listed.keySet().stream().filter(name -> listed.get(name).state().equals(RESTORING));
        Map<String, Target.Keyspace> keyspaces = new LinkedHashMap<>();
        for (String name : Stream.concat(names.stream(), restoring).distinct().toList()) {
            keyspaces.put(name, keyspace(backup, name, listed.getOrDefault(name, Listed.UNKNOWN), hasFormat4));
        }
        return keyspaces;
    }

    /** The state of a keyspace follows from the restores that the stores would accept there. */
    private Target.Keyspace keyspace(Contents backup, String name, Listed listed, boolean hasFormat4)
            throws InterruptedException {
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
            return new Target.Keyspace(State.UNFINISHED, restoreId(backup, rows), false, why, listed);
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

    private String restoreId(Contents backup, KeyspaceRows rows) throws InterruptedException {
        Stream<String> likely = Stream.of(request.id(backup), RestoreId.of(backup, rows.name()), RestoreId.of(backup));
        Stream<String> renamed = backup.keyspaces().stream().map(saved -> RestoreId.of(backup, saved.name()));
        for (String id : Stream.concat(likely, renamed).distinct().toList()) {
            if (rows.check(id, false).ok()) {
                return id;
            }
        }
        return RestoreId.NONE;
    }

    private Optional<Demand> demand(Contents backup, Selection only, Target.Keyspace keyspace)
            throws IOException, InterruptedException {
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
            // The search needs no snapshot, which a compaction could end.
            query = first + "&cursor=" + Paths.encoded(page.path("cursor").asText())
                    + (page.path("snapshot").asBoolean() ? "&snapshot=false" : "");
        }
    }

    /** Memory: the names of the keys of {@code default}, with a hash of each value. */
    private Optional<String> collision(Contents backup) throws IOException {
        if (backup.header().shards() == 1 || backup.keysOfDefault() == 0 || backup.keys() == 0) {
            return Optional.empty();
        }
        Map<String, ByteBuffer> etcdKeys = new HashMap<>();
        Set<String> expiring = new HashSet<>();
        backup.read(file, (item, keyspace) -> {
            EtcdRow row = new EtcdRow(item.value());
            Optional<String> name = item.isOfKeyspace() && keyspace.equals(Contents.DEFAULT) && row.isKey()
                    ? row.name()
                    : Optional.empty();
            if (name.isPresent()) {
                etcdKeys.put(name.get(), hash(row.value()));
                if (row.lease() != 0 || item.ttlMs() > 0) {
                    expiring.add(name.get());
                }
            }
        });
        AtomicReference<String> first = new AtomicReference<>();
        backup.read(file, (item, _) -> {
            ByteBuffer other = item.isOfKeyspace() ? null : etcdKeys.get(item.key());
            if (other != null
                    && (item.ttlMs() > 0 || expiring.contains(item.key()) || !other.equals(hash(item.value())))) {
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
