package dev.ashlar.cli.output;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;

/** The answer of {@code GET /v1/cluster} as records. Fields that another version does not send are empty. */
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
                        each.path("silent").asBoolean())));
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
                json.path("auth").asBoolean());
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
                json.path("revision").asLong());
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
                texts(json.path("alarms")));
    }

    /** The texts of a list. */
    public static List<String> texts(JsonValue list) {
        List<String> texts = new ArrayList<>();
        list.forEach(each -> texts.add(each.asText()));
        return texts;
    }

    private static String text(JsonValue json, String field) {
        return json.path(field).asText();
    }
}
