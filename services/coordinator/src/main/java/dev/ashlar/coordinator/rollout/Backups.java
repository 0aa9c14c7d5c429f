package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.net.URLEncoder;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.common.cluster.BackupStatus;
import dev.ashlar.common.cluster.ClusterView;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The state of the CronJob {@code backup} and its Jobs, with the warnings for the cluster's status. */
record Backups(BackupStatus status, List<String> warnings) {
    static final Backups NONE = new Backups(BackupStatus.NONE, List.of());

    private static final int PAGE_JOBS = 50;
    private static final int PAGES_MAX = 20;

    static Backups read(Resources resources, Instant now) throws InterruptedException {
        try {
            Optional<JsonNode> cronJob = resources.get(resources.batchPath("cronjobs/backup"));
            return cronJob.isEmpty() ? NONE : of(cronJob.get(), newestFinishedJob(resources, cronJob.get()), now);
        } catch (IOException failed) {
            return new Backups(BackupStatus.NONE, List.of("backup_unknown: " + failed.getMessage()));
        }
    }

    /** A Job that still runs hides no failure. Only its owner marks a Job, since overlays change the labels. */
    private static Optional<JsonNode> newestFinishedJob(Resources resources, JsonNode cronJob)
            throws IOException, InterruptedException {
        String uid = cronJob.at("/metadata/uid").asText();
        Optional<JsonNode> newest = Optional.empty();
        String cursor = "";
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            JsonNode page = resources
                    .get(resources.batchPath(
                            "jobs?limit=" + PAGE_JOBS + "&continue=" + URLEncoder.encode(cursor, UTF_8)))
                    .orElseThrow(() -> new IOException("the API server lists no Jobs"));
            newest = Stream.concat(newest.stream(), page.path("items").valueStream())
                    .filter(job -> Resources.entry(job.at("/metadata/ownerReferences"), "uid", uid)
                            .isObject())
                    .filter(job -> condition(job, "Failed").isPresent()
                            || condition(job, "Complete").isPresent())
                    .max(Comparator.comparing(job -> time(job.at("/metadata/creationTimestamp"))));
            cursor = page.at("/metadata/continue").asText();
            if (cursor.isEmpty()) {
                return newest;
            }
        }
        throw new IOException("the namespace has more than " + PAGES_MAX * PAGE_JOBS + " Jobs; delete the old ones");
    }

    private static Backups of(JsonNode cronJob, Optional<JsonNode> newestJob, Instant now) {
        Instant created = time(cronJob.at("/metadata/creationTimestamp"));
        Instant succeeded = time(cronJob.at("/status/lastSuccessfulTime"));
        List<String> warnings = new ArrayList<>();
        newestJob.flatMap(job -> failure(job, succeeded)).ifPresent(warnings::add);

        Instant since = succeeded.equals(Instant.EPOCH) ? created : succeeded;
        String schedule = cronJob.at("/spec/schedule").asText();
        try {
            if (now.isAfter(BackupSchedule.deadline(
                    schedule, cronJob.at("/spec/timeZone").asText(""), since))) {
                warnings.add(ClusterView.BACKUP_OVERDUE + "no backup has succeeded since " + since + ". "
                        + (cronJob.at("/spec/suspend").asBoolean()
                                ? "The CronJob backup is suspended; resume it"
                                : "See the events and the Jobs of the CronJob backup"));
            }
        } catch (IllegalArgumentException | DateTimeException unusable) {
            warnings.add("backup_unknown: the schedule '" + schedule + "' of the CronJob backup gives no time for the"
                    + " next backup (" + unusable.getMessage() + "). Change the schedule");
        }
        return new Backups(new BackupStatus(created.toEpochMilli(), succeeded.toEpochMilli()), List.copyOf(warnings));
    }

    /** A later Job may have succeeded, and been deleted since. */
    private static Optional<String> failure(JsonNode job, Instant succeeded) {
        String name = job.at("/metadata/name").asText();
        return condition(job, "Failed")
                .map(failed -> time(failed.path("lastTransitionTime")))
                .filter(failedAt -> !failedAt.isBefore(succeeded))
                .map(failedAt -> "backup_failed: the newest backup, or its copy to the bucket, failed at " + failedAt
                        + ". See `kubectl -n " + job.at("/metadata/namespace").asText() + " logs job/" + name
                        + " -c backup`");
    }

    private static Optional<JsonNode> condition(JsonNode job, String type) {
        return Optional.of(Resources.entry(job.at("/status/conditions"), "type", type))
                .filter(condition -> condition.path("status").asText().equals("True"));
    }

    private static Instant time(JsonNode timestamp) {
        return timestamp.isTextual() ? Instant.parse(timestamp.asText()) : Instant.EPOCH;
    }
}
