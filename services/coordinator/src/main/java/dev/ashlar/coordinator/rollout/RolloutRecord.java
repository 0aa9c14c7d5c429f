package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jboss.logging.Logger;

/**
 * The copy of the status in the ConfigMap {@code rollout-record}, from which a recreated StatefulSet gets it back. No
 * manifest has the ConfigMap, so nothing prunes it. Rollouts also work without it.
 */
final class RolloutRecord {
    private static final Logger LOG = Logger.getLogger(RolloutRecord.class);
    private static final String NAME = "rollout-record";

    /** Repairs a record that was refused, deleted, or overwritten by a former leader. */
    private static final long REPEAT_MS = 30_000;

    private final Resources resources;
    private Map<String, String> sent = Map.of();
    private long sentMs;
    private boolean hasWarned;

    RolloutRecord(Resources resources) {
        this.resources = resources;
    }

    /** The annotations that a StatefulSet without any status inherits. */
    Map<String, String> missingFrom(JsonNode set) throws IOException, InterruptedException {
        if (hasStatus(Resources.annotations(set))) {
            return Map.of();
        }
        try {
            return resources
                    .get(path())
                    .map(found -> restored(
                            Resources.strings(found.path("data")),
                            set.at("/status/currentRevision").asText()))
                    .orElse(Map.of());
        } catch (Resources.Forbidden olderRole) {
            return Map.of();
        }
    }

    static Map<String, String> restored(Map<String, String> data, String currentRevision) {
        Map<String, String> annotations = new HashMap<>();
        data.forEach((name, value) -> annotations.put(RolloutStatus.PREFIX + name, value));
        annotations.put(RolloutStatus.PREFIX + History.UNPROVEN, currentRevision);
        return annotations;
    }

    static Map<String, String> data(Map<String, String> annotations) {
        Map<String, String> status = new HashMap<>(RolloutStatus.of(annotations).annotations());
        status.put(StatefulSets.COMPLETED, annotations.getOrDefault(StatefulSets.COMPLETED, ""));
        Map<String, String> data = new HashMap<>();
        status.forEach((name, value) -> data.put(name.substring(RolloutStatus.PREFIX.length()), value));
        return data;
    }

    /** Copies the status of the StatefulSet. A failure holds no rollout. */
    void save(JsonNode set, long nowMs) throws InterruptedException {
        Map<String, String> data = data(Resources.annotations(set));
        if (data.equals(sent) && nowMs - sentMs < REPEAT_MS) {
            return;
        }
        sent = data;
        sentMs = nowMs;
        ObjectNode record =
                resources.json().createObjectNode().put("apiVersion", "v1").put("kind", "ConfigMap");
        record.putObject("metadata").put("name", NAME).putObject("labels").put("app.kubernetes.io/part-of", "ashlar");
        data.forEach(record.putObject("data")::put);
        try {
            resources.apply(path(), record);
            hasWarned = false;
        } catch (IOException failed) {
            if (!hasWarned) {
                LOG.warnf(
                        "rollouts continue, but a recreated StatefulSet would lose their verdicts: %s",
                        failed.getMessage());
            }
            hasWarned = true;
        }
    }

    private static boolean hasStatus(Map<String, String> annotations) {
        return !RolloutStatus.of(annotations).revision().isEmpty();
    }

    private String path() throws IOException {
        return resources.corePath("configmaps/" + NAME);
    }
}
