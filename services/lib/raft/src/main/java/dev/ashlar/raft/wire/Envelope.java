package dev.ashlar.raft.wire;

/**
 * Header of a Raft message.
 *
 * @param sentNanos the sender's monotonic clock at send time
 * @param echoNanos {@code sentNanos} of the request that this message responds to, on the receiver's clock; 0 for other
 *     messages
 */
public record Envelope(int group, long fromReplica, long toReplica, long sentNanos, long echoNanos) {}
