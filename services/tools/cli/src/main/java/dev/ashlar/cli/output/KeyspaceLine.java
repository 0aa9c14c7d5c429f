package dev.ashlar.cli.output;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.backup.UnfinishedRestore;
import dev.ashlar.common.cluster.StoreInfo;

/** Formats what {@code ashlar status} says about keyspaces: their number, quota usage and unfinished restores. */
public final class KeyspaceLine {
    public static final String CLUSTER_CLOSED = "the cluster's keys are closed. " + UnfinishedRestore.OF_CLUSTER;

    private static final int NAMES_MAX = 10;
    private static final int PERCENT = 100;

    /** What a store needs for its log, beside twice its data. */
    private static final long LOG_BYTES = 512 << 20;

    private KeyspaceLine() {}

    /**
     * Formats the number of keyspaces, the one with the highest quota usage, and those that are full. Empty if only
     * {@code default} exists.
     *
     * @param list response of {@code GET /v1/keyspaces}
     */
    public static String of(JsonValue list) {
        int count = 0;
        long highest = -1;
        String fullest = "";
        List<String> full = new ArrayList<>();
        for (JsonValue keyspace : list.path("keyspaces")) {
            count++;
            long used = percentUsed(keyspace);
            if (used > highest) {
                highest = used;
                fullest = keyspace.path("name").asText();
            }
            if (keyspace.path("full").asBoolean()) {
                full.add(keyspace.path("name").asText());
            }
        }
        if (count <= 1) {
            return "";
        }
        return "keyspaces " + count
                + (highest < 0
                        ? ""
                        : "   fullest " + ValuePreview.printable(fullest) + ", " + highest + " % of its quota")
                + (full.isEmpty() ? "" : "   full " + names(full));
    }

    /**
     * Returns a message for each keyspace that has reached its storage quota, and for each keyspace configuration error
     * that the server reports. Any such message makes {@code status --check} fail, even if the cluster is healthy.
     */
    public static List<String> problems(JsonValue list) {
        if (!list.has("keyspaces")) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        for (JsonValue keyspace : list.path("keyspaces")) {
            if (keyspace.path("full").asBoolean()) {
                problems.add("keyspace " + keyspace.path("name").asText() + " has used " + percentUsed(keyspace)
                        + " % of its quota: raise the quota, or delete keys and compact");
            }
        }
        list.path("problems").forEach(problem -> problems.add(problem.asText()));
        return problems;
    }

    /**
     * Returns warnings about keyspaces that can fill the disks. They do not make {@code status --check} fail, since
     * nothing is wrong yet.
     */
    public static List<String> diskWarnings(JsonValue list, List<StoreInfo> stores) {
        List<String> unlimited = new ArrayList<>();
        double quotaBytes = 0;
        for (JsonValue keyspace : list.path("keyspaces")) {
            String name = keyspace.path("name").asText();
            long quota = keyspace.path("quota_bytes").asLong();
            quotaBytes += quota;
            if (quota == 0 && !name.equals("default")) {
                unlimited.add(keyspace.path("retention").asText("0").equals("0") ? name + " (no retention)" : name);
            }
        }
        List<String> warnings = new ArrayList<>();
        if (!unlimited.isEmpty()) {
            warnings.add("without a quota: " + names(unlimited) + ". Set a quota, and a retention unless a client"
                    + " compacts: `ashlar keyspace create NAME --quota SIZE --retention 1h`, or where the keyspace is"
                    + " declared");
        }
        long neededBytes = (long) (2 * quotaBytes + LOG_BYTES);
        long capacityBytes = stores.stream()
                .mapToLong(StoreInfo::capacityBytes)
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(Long.MAX_VALUE);
        if (quotaBytes > 0 && neededBytes > capacityBytes) {
            warnings.add("the quotas of " + Size.of((long) quotaBytes) + " in all need disks of " + Size.of(neededBytes)
                    + ", and the smallest has " + Size.of(capacityBytes) + ". Grow the disks, or lower the quotas");
        }
        return warnings;
    }

    /**
     * Returns a message for each running or interrupted restore of a keyspace, with the command
     * that completes it. The cluster refuses full backups while a restore is unfinished.
     */
    public static List<String> unfinishedRestores(JsonValue list) {
        List<String> restores = new ArrayList<>();
        for (JsonValue keyspace : list.path("keyspaces")) {
            String name = keyspace.path("name").asText();
            if (keyspace.path("state").asText().equals("restoring")) {
                restores.add("keyspace " + name + " is closed. " + UnfinishedRestore.ofKeyspace(name));
            }
        }
        return restores;
    }

    /** Whether a restore has closed the keys of shard 0, or the keyspace {@code default}. */
    public static boolean isClusterClosed(JsonValue list) {
        return stateOfDefault(list).equals("restoring")
                || (list.path("keys_closed").asBoolean() && !isMigrating(list));
    }

    /** Whether an etcd is being migrated into {@code default}, which closes the keys as a restore does. */
    public static boolean isMigrating(JsonValue list) {
        return stateOfDefault(list).equals("migrating");
    }

    private static String stateOfDefault(JsonValue list) {
        for (JsonValue keyspace : list.path("keyspaces")) {
            if (keyspace.path("name").asText().equals("default")) {
                return keyspace.path("state").asText();
            }
        }
        return "";
    }

    /** Percentage of its quota that a keyspace has used; -1 without a quota. */
    public static long percentUsed(JsonValue keyspace) {
        double quota = keyspace.path("quota_bytes").asLong();
        return quota == 0 ? -1 : (long) (keyspace.path("bytes").asLong() / quota * PERCENT);
    }

    private static String names(List<String> full) {
        int more = full.size() - NAMES_MAX;
        return ValuePreview.printable(String.join(", ", full.subList(0, Math.min(full.size(), NAMES_MAX))))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
