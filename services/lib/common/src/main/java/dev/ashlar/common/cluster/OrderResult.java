package dev.ashlar.common.cluster;

/** Result of an order: {@code ok}, or the reason of the failure. */
public record OrderResult(long id, boolean ok, String detail) {}
