package dev.ashlar.common.cluster;

/** Request of a store that was told to stop: asks whether the others can spare it. */
public record StopRequest(String diskId, long incarnation) {}
