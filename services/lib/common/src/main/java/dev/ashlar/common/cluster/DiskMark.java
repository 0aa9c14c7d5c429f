package dev.ashlar.common.cluster;

/**
 * The newest report of a store about its disk. A disk that is behind its mark is an older copy.
 *
 * @param store {@code name.diskid}
 * @param incarnation of the reporting process
 * @param logPosition position up to which the log was durable
 * @param mapEpoch of a map that has the reporting process
 */
public record DiskMark(String store, long incarnation, long logPosition, long mapEpoch) {}
