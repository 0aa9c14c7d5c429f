package dev.ashlar.common.cluster;

import java.util.List;

/**
 * The period that the archive of a cluster can recover, as its archiver has last reported it. Times are in milliseconds
 * since 1970.
 *
 * @param enabled whether the stores expect an archiver
 * @param toMs 0 while no period is known
 * @param gaps number of gaps within the period
 * @param warnings codes of {@link ArchiveWarning}
 */
public record ArchiveStatus(boolean enabled, long fromMs, long toMs, int gaps, List<String> warnings) {
    /**
     * The status without continuous backup, in any view other than the leading coordinator's, and from an older
     * version.
     */
    public static final ArchiveStatus NONE = new ArchiveStatus(false, 0, 0, 0, List.of());

    /** An archiver is expected, and has reported no period. */
    public static final ArchiveStatus EMPTY = new ArchiveStatus(true, 0, 0, 0, List.of());

    public ArchiveStatus {
        warnings = warnings == null
                ? List.of()
                : ArchiveWarning.among(warnings).map(ArchiveWarning::code).toList();
    }
}
