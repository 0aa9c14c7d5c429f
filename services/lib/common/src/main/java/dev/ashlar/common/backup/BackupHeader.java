package dev.ashlar.common.backup;

/**
 * Origin of a backup.
 *
 * @param clusterId a UUID
 * @param createdMs wall clock at the start of the backup, in milliseconds since 1970
 * @param version software version that wrote the backup, and the {@link ExcludedKeyspaces}
 * @param shards number of shards of the cluster; the backup has a section for each
 */
public record BackupHeader(String clusterId, long createdMs, String version, int shards) {}
