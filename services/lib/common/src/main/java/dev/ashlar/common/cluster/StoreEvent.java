package dev.ashlar.common.cluster;

/**
 * Event in a store for the coordinators' journal, repeated in each heartbeat until a heartbeat gets a response.
 * {@code kind} is a stable word such as ready_latch_opened.
 */
public record StoreEvent(String kind, String reason) {}
