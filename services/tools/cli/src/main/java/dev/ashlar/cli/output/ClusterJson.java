package dev.ashlar.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.BackupStatus;
import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.common.cluster.Timeline;

/**
 * Parses the response of {@code GET /v1/cluster} into records. Fields that the server omits, as an older version may,
 * become empty, zero or false.
 */
public final class ClusterJson {
    private ClusterJson() {}

    public static ClusterView view(JsonValue json) {
        List<ShardInfo> shards = new ArrayList<>();
        json.path("shards").forEach(shard -> shards.add(shard(shard)));
        List<StoreInfo> stores = new ArrayList<>();
        json.path("stores").forEach(store -> stores.add(store(store)));
        List<CoordinatorInfo> coordinators = new ArrayList<>();
        json.path("coordinators")
                .forEach(each -> coordinators.add(new CoordinatorInfo(
                        text(each, "name"),
                        text(each, "http_address"),
                        each.path("leader").asBoolean(),
                        each.path("silent").asBoolean(),
                        text(each, "version"),
                        each.path("incarnation").asLong(),
                        text(each, "phase"),
                        text(each, "phase_reason"))));
        return new ClusterView(
                text(json, "cluster_id"),
                text(json, "source"),
                json.path("authoritative").asBoolean(),
                json.path("map_epoch").asLong(),
                shards,
                stores,
                coordinators,
                text(json, "health"),
                texts(json.path("problems")),
                json.path("auth").asBoolean(),
                timeline(json.path("timeline")),
                summary(json.path("summary")),
                archive(json.path("archive")),
                texts(json.path("warnings")),
                backup(json.path("backup")));
    }

    private static BackupStatus backup(JsonValue json) {
        return new BackupStatus(
                json.path("scheduled_since_ms").asLong(),
                json.path("last_success_ms").asLong());
    }

    private static ArchiveStatus archive(JsonValue json) {
        List<String> warnings = new ArrayList<>();
        json.path("warnings").forEach(code -> warnings.add(code.asText()));
        return new ArchiveStatus(
                json.path("enabled").asBoolean(),
                json.path("from_ms").asLong(),
                json.path("to_ms").asLong(),
                json.path("gaps").asInt(),
                warnings);
    }

    private static ClusterSummary summary(JsonValue json) {
        return text(json, "text").isEmpty()
                ? ClusterSummary.NONE
                : new ClusterSummary(
                        text(json, "text"),
                        json.path("progressing").asBoolean(),
                        json.path("fault_tolerance").asInt());
    }

    private static Timeline timeline(JsonValue json) {
        return new Timeline(
                json.path("from_ms").asLong(),
                json.path("to_ms").asLong(),
                json.path("step_ms").asLong(),
                list(
                        json.path("samples"),
                        each -> new Timeline.Sample(
                                each.path("at_ms").asLong(),
                                fraction(each, "requests_per_s"),
                                each.path("failed").asLong(),
                                each.path("p99_ms").asLong(),
                                each.path("restarts").asInt(),
                                each.path("leader_changes").asInt())),
                list(
                        json.path("changes"),
                        each -> new Timeline.PhaseChange(
                                each.path("at_ms").asLong(),
                                text(each, "process"),
                                text(each, "phase"),
                                text(each, "version"),
                                each.path("planned").asBoolean())),
                list(
                        json.path("events"),
                        each -> new Event(
                                each.path("id").asLong(),
                                each.path("at_ms").asLong(),
                                text(each, "kind"),
                                text(each, "subject"),
                                text(each, "reason"))));
    }

    private static ShardInfo shard(JsonValue json) {
        List<ReplicaInfo> replicas = new ArrayList<>();
        json.path("replicas")
                .forEach(each -> replicas.add(new ReplicaInfo(
                        text(each, "store"), each.path("replica").asLong(), text(each, "kind"))));
        return new ShardInfo(
                json.path("shard").asInt(),
                json.path("epoch").asLong(),
                replicas,
                json.path("preferred_leader").asLong(),
                json.path("leader_replica").asLong(),
                json.path("term").asInt(),
                json.path("revision").asLong(),
                new ShardFormat(json.path("data").path("format").asInt(), text(json.path("data"), "migration")));
    }

    private static StoreInfo store(JsonValue json) {
        return new StoreInfo(
                text(json, "name"),
                text(json, "disk_id"),
                text(json, "zone"),
                text(json, "state"),
                json.path("incarnation").asLong(),
                text(json, "http_address"),
                text(json, "peer_address"),
                text(json, "version"),
                json.path("last_seen_ms_ago").asLong(),
                json.path("leaders").asInt(),
                json.path("replicas").asInt(),
                json.path("data_bytes").asLong(),
                texts(json.path("alarms")),
                load(json.path("load")),
                text(json, "phase"),
                text(json, "phase_reason"),
                json.path("lag_entries").asLong(),
                json.path("capacity_bytes").asLong());
    }

    private static StoreLoad load(JsonValue json) {
        return new StoreLoad(
                fraction(json, "reads_per_s"),
                fraction(json, "writes_per_s"),
                fraction(json, "failed_per_s"),
                json.path("p99_ms").asLong(),
                json.path("requests_total").asLong(),
                json.path("failed_total").asLong(),
                json.path("latency_ms_total").asLong());
    }

    /** Converts a JSON array to a list of strings. */
    public static List<String> texts(JsonValue list) {
        return list(list, JsonValue::asText);
    }

    private static <T> List<T> list(JsonValue list, Function<JsonValue, T> item) {
        List<T> items = new ArrayList<>();
        list.forEach(each -> items.add(item.apply(each)));
        return items;
    }

    private static String text(JsonValue json, String field) {
        return json.path(field).asText();
    }

    /** Reads a floating-point field; 0 if it is absent or not a number. */
    private static double fraction(JsonValue json, String field) {
        try {
            return Double.parseDouble(text(json, field));
        } catch (NumberFormatException absent) {
            return 0;
        }
    }
}
