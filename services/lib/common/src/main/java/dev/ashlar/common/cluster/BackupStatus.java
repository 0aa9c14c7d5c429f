package dev.ashlar.common.cluster;

/**
 * The scheduled backups, as their Kubernetes CronJob reports them. Times are in milliseconds since 1970.
 *
 * @param scheduledSinceMs when the CronJob was created, which knows no earlier backup; 0 if no CronJob is known
 * @param lastSuccessMs when a Job last succeeded; 0 if none has
 */
public record BackupStatus(long scheduledSinceMs, long lastSuccessMs) {
    /** The status without a CronJob, and in any view other than the leading coordinator's. */
    public static final BackupStatus NONE = new BackupStatus(0, 0);
}
