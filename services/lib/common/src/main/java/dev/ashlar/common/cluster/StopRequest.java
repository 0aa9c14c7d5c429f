package dev.ashlar.common.cluster;

/**
 * Request of a store that was told to stop: asks whether the cluster can tolerate its absence.
 *
 * @param confirms whether the store has its permission, has tried to transfer its leaderships, and asks whether the
 *     permission still holds. A coordinator of 0.3.0 ignores the field, and repeats the permission
 */
public record StopRequest(String diskId, long incarnation, boolean confirms) {}
