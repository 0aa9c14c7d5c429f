package dev.ashlar.common.cluster;

/**
 * Response to an administrative request: its subject, and the subject's state after the request. {@code changed} is
 * false if the subject was in this state already.
 */
public record AdminAnswer(String subject, String state, boolean changed) {}
