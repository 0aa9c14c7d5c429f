package dev.ashlar.common.cluster;

import java.util.List;

/**
 * Response of {@code GET /v1/cluster}. {@code source} is the process whose view it is; {@code authoritative} is true
 * from the leading coordinator; {@code health} is ok, degraded, unavailable or unknown, and {@code problems} gives the
 * reasons. {@code warnings} need a person's attention, but do not affect the health. Each begins with a code and a colon.
 */
public record ClusterView(
        String clusterId,
        String source,
        boolean authoritative,
        long mapEpoch,
        List<ShardInfo> shards,
        List<StoreInfo> stores,
        List<CoordinatorInfo> coordinators,
        String health,
        List<String> problems,
        boolean auth,
        Timeline timeline,
        ClusterSummary summary,
        ArchiveStatus archive,
        List<String> warnings,
        BackupStatus backup) {
    /**
     * Text that follows "shard N" in {@link #problems} for a shard that has a leader, but too few voters that store
     * entries.
     */
    public static final String CANNOT_COMMIT = " cannot commit writes";

    /** Beginning of the line in {@link #problems} with the progress of the migration of old data, or its obstacle. */
    public static final String MIGRATING = "closed for the migration to data format 4: ";

    /** Beginning of the {@link #warnings} about logins that cannot work, as by an invalid line in the file {@code access}. */
    public static final String LOGINS_BROKEN = "logins_broken: ";

    /** Beginning of the warning about a certificate that has expired, or is about to. */
    public static final String CERTIFICATE_CRITICAL = "certificate_critical: ";

    public static final String BACKUP_OVERDUE = "backup_overdue: ";

    /** Beginnings of the warnings that fail {@code ashlar status --check}. */
    public static final List<String> FAILING_WARNINGS = List.of(LOGINS_BROKEN, CERTIFICATE_CRITICAL, BACKUP_OVERDUE);

    public ClusterView {
        timeline = timeline == null ? Timeline.NONE : timeline;
        summary = summary == null ? ClusterSummary.NONE : summary;
        archive = archive == null ? ArchiveStatus.NONE : archive;
        warnings = warnings == null ? List.of() : warnings;
        backup = backup == null ? BackupStatus.NONE : backup;
    }

    /** A view without the state of the backups. */
    public ClusterView(
            String clusterId,
            String source,
            boolean authoritative,
            long mapEpoch,
            List<ShardInfo> shards,
            List<StoreInfo> stores,
            List<CoordinatorInfo> coordinators,
            String health,
            List<String> problems,
            boolean auth,
            Timeline timeline,
            ClusterSummary summary,
            ArchiveStatus archive,
            List<String> warnings) {
        this(
                clusterId,
                source,
                authoritative,
                mapEpoch,
                shards,
                stores,
                coordinators,
                health,
                problems,
                auth,
                timeline,
                summary,
                archive,
                warnings,
                null);
    }

    /** A view without a summary. */
    public ClusterView(
            String clusterId,
            String source,
            boolean authoritative,
            long mapEpoch,
            List<ShardInfo> shards,
            List<StoreInfo> stores,
            List<CoordinatorInfo> coordinators,
            String health,
            List<String> problems,
            boolean auth,
            Timeline timeline) {
        this(
                clusterId,
                source,
                authoritative,
                mapEpoch,
                shards,
                stores,
                coordinators,
                health,
                problems,
                auth,
                timeline,
                null,
                null,
                null);
    }

    public ClusterView with(Timeline other) {
        return new ClusterView(
                clusterId,
                source,
                authoritative,
                mapEpoch,
                shards,
                stores,
                coordinators,
                health,
                problems,
                auth,
                other,
                summary,
                archive,
                warnings,
                backup);
    }
}
