package dev.ashlar.common.cluster;

/**
 * Request of a store that was told to stop: asks whether the cluster can tolerate its absence.
 *
 * @param confirms whether the store has its permission, has tried to transfer its leaderships, and asks whether the
 *     permission still holds
 */
public record StopRequest(String diskId, long incarnation, boolean confirms) {}
