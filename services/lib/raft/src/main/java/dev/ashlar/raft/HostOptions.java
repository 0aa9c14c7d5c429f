package dev.ashlar.raft;

import java.nio.file.Path;
import java.util.function.Function;

/**
 * Settings of a {@link RaftHost}.
 *
 * @param clusterId a UUID; the handshake refuses peers of another cluster
 * @param nodeId id of this process, {@code name.diskid}
 * @param incarnation sent in the handshake; a peer that has seen a newer process of the same name refuses this one (S5)
 * @param dataDir directory that contains {@code wal/} and {@code snapshots/}
 * @param peerHost address to bind
 * @param peerPort port to bind, 0 for any free port
 * @param addresses returns {@code host:port} of a node id, or an empty string while the address is unknown
 * @param heartbeatMs interval of a leader's heartbeats, in milliseconds
 * @param electionMs election timeout: how long followers wait for a silent leader, in milliseconds
 * @param segmentBytes size of a preallocated log segment
 * @param cacheBytes bytes of log entry payloads kept in memory; older payloads are read from the log again
 * @param minFreeBytes free disk space below which the log accepts no new entries
 * @param security security of the connections between peers
 * @param keepsReserve whether the log keeps applied entries for an archiver
 * @param fastFailover whether followers replace a leader early when it accepts no connections
 */
public record HostOptions(
        String clusterId,
        String nodeId,
        long incarnation,
        Path dataDir,
        String peerHost,
        int peerPort,
        Function<String, String> addresses,
        long heartbeatMs,
        long electionMs,
        long segmentBytes,
        long cacheBytes,
        long minFreeBytes,
        PeerSecurity security,
        boolean keepsReserve,
        boolean fastFailover) {
    /**
     * Free disk space that must remain while a snapshot is received, so that the log can still grow and states can
     * still be flushed.
     */
    public long snapshotFreeBytesMin() {
        return 2 * minFreeBytes + segmentBytes;
    }
}
