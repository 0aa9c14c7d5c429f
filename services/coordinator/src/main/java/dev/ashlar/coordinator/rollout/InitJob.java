package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * The Job {@code init}, which lets a waiting cluster start empty unless there are backups (ADR 011). It is made from the
 * CronJob {@code backup}, so it has the claim, the bucket and the credentials that the backups have, whatever an overlay
 * has patched. Kubernetes deletes the Job a minute after its end, and the next call creates it again.
 */
final class InitJob {
    /** Annotation of the CronJob. The manifests leave it out while they list a restore. */
    private static final String WANTED = "ashlar.dev/init";

    /** Annotation of the CronJob: the cluster whose data is given up. */
    private static final String WIPE = "ashlar.dev/wipe";

    private static final int WIPE_SECONDS_MAX = 6 * 3_600;

    private static final String KEYSPACES_DIR = "/etc/ashlar/declared-keyspaces";

    /** The deadline replaces a pod that can never start, as after a commit with a wrong image. */
    private static final String LIMITS = """
            {"backoffLimit": 1, "activeDeadlineSeconds": 300, "ttlSecondsAfterFinished": 60,
             "podFailurePolicy": {"rules": [
               {"action": "FailJob", "onExitCodes": {"containerName": "init", "operator": "In", "values": [3]}},
               {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}]}}""";

    private static final String HAS_BACKUPS =
            "The disks are empty, but there are backups, so the cluster serves nothing until"
                    + " you decide. Run `rollout restore` to get the data back, or `rollout wipe` to start empty. For Helm, see"
                    + " docs/operations/restore.md#a-cluster-that-has-lost-its-data.";

    private static final String RESTORED_EARLIER =
            "The disks are empty, and the Job restore has completed earlier, so the cluster serves nothing. End that"
                    + " restore with `rollout switch automatic`, or Helm's restore.enabled=false. Then see"
                    + " docs/operations/restore.md#a-cluster-that-has-lost-its-data.";
    private static final String CANNOT_CHECK =
            "The new cluster serves nothing, since the Job init could not check the claim"
                    + " backup and the bucket for backups. See that Job's log and events, and correct the Secret ashlar-s3 or"
                    + " the claim. The Job is repeated every minute.";

    /** The result of the last Job, which holds while the next one runs. */
    private Optional<String> failure = Optional.empty();

    /** Creates the Job if it is wanted and missing. Returns why the cluster must keep waiting. */
    Optional<String> ensure(Resources resources) throws IOException, InterruptedException {
        Optional<JsonNode> cronJob = resources
                .get(resources.batchPath("cronjobs/backup"))
                .filter(found -> Resources.annotations(found).containsKey(WANTED));
        String path = resources.batchPath("jobs/init");
        if (cronJob.isEmpty()) {
            failure = Optional.empty();
            return resources
                    .get(resources.batchPath("jobs/restore"))
                    .filter(restore -> restore.at("/status/succeeded").asInt() > 0)
                    .map(_ -> RESTORED_EARLIER);
        }
        Optional<JsonNode> job = resources.get(path);
        ObjectNode limits = (ObjectNode) resources.json().readTree(LIMITS);
        if (job.isEmpty()) {
            resources.apply(path, from(cronJob.get(), limits));
            return failure;
        }
        if (!Resources.annotations(cronJob.get()).getOrDefault(WIPE, "").isEmpty()
                && job.get().at("/status/ready").asInt() > 0
                && job.get().at("/spec/activeDeadlineSeconds").asInt() < WIPE_SECONDS_MAX
                && job.get().toString().contains("--replace=")) {
            // A wipe reads the newest backup, for the names of its keyspaces. Only a pod that runs gets that time.
            resources.apply(path, from(cronJob.get(), limits.put("activeDeadlineSeconds", WIPE_SECONDS_MAX)));
        }
        JsonNode failed = Resources.entry(job.get().at("/status/conditions"), "type", "Failed");
        if (failed.path("status").asText().equals("True")) {
            failure =
                    Optional.of(failed.path("reason").asText().equals("PodFailurePolicy") ? HAS_BACKUPS : CANNOT_CHECK);
        }
        return failure;
    }

    /** The condition of a cluster that keeps waiting for this reason. */
    static Condition condition(String obstacle) {
        boolean isLost = obstacle.equals(HAS_BACKUPS) || obstacle.equals(RESTORED_EARLIER);
        return new Condition(isLost ? Condition.Cause.DATA_LOST : Condition.Cause.INIT_FAILING, obstacle);
    }

    private static JsonNode from(JsonNode cronJob, ObjectNode limits) throws IOException {
        ObjectNode job = cronJob.at("/spec/jobTemplate").deepCopy();
        job.put("apiVersion", "batch/v1").put("kind", "Job");
        job.withObject("/metadata").put("name", "init").remove("creationTimestamp");
        job.withObject("/spec").setAll(limits);
        ObjectNode pod = job.withObject("/spec/template/spec");
        if (!(Resources.entry(pod.path("containers"), "name", "backup") instanceof ObjectNode container)) {
            throw new IOException("the CronJob backup has no container backup");
        }
        String directory = container.at("/args/1").asText();
        container.put("name", "init").putArray("args").add("init").add(directory);
        Map<String, String> annotations = Resources.annotations(cronJob);
        if (!annotations.getOrDefault(WIPE, "").isEmpty()) {
            // Once the cluster is seeded, nobody creates the Job again.
            job.withObject("/spec").put("backoffLimit", 6);
            container.withArray("args").add("--replace=" + annotations.get(WIPE));
            container
                    .withArray("env")
                    .addObject()
                    .put("name", "ASHLAR_KEYSPACES_DIR")
                    .put("value", KEYSPACES_DIR);
            container
                    .withArray("volumeMounts")
                    .addObject()
                    .put("name", "declared")
                    .put("mountPath", KEYSPACES_DIR);
            pod.withArray("volumes")
                    .addObject()
                    .put("name", "declared")
                    .putObject("configMap")
                    .put("name", "keyspaces")
                    .put("optional", true);
        }
        return job;
    }
}
