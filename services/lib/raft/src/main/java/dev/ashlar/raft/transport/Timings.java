package dev.ashlar.raft.transport;

/**
 * Timeouts of a transport, in milliseconds. Tests use shorter ones.
 *
 * @param connectMs timeout of a TCP connect
 * @param handshakeMs timeout of a handshake, on either side
 * @param pingMs interval of pings on a connection
 * @param silenceMs time without data from the peer after which a connection is closed
 * @param idleMs time without a frame after which the dialling side closes a connection
 * @param backoffMinMs maximum delay before the first dial after a failure
 * @param backoffMaxMs maximum delay before any dial
 * @param streamIdleMs time without progress after which a snapshot stream is aborted
 */
record Timings(
        int connectMs,
        long handshakeMs,
        long pingMs,
        long silenceMs,
        long idleMs,
        long backoffMinMs,
        long backoffMaxMs,
        long streamIdleMs) {
    static final Timings DEFAULT = new Timings(2_000, 5_000, 5_000, 15_000, 600_000, 20, 1_000, 30_000);
}
