package dev.ashlar.raft.transport;

import java.util.Map;

/**
 * Statistics of a transport since its start. Immutable.
 *
 * @param writes writes to sockets that contained frames; {@code framesSent / writes} shows how well frames are
 *     coalesced
 * @param framesDropped frames that were never passed to a socket (see {@link PeerTransport#send})
 * @param connectsFailed dials that did not result in an accepted connection
 * @param connectionsRefused incoming connections whose handshake was refused, malformed or too slow
 * @param protocolErrors connections closed after the handshake because of invalid data
 * @param snapshotsRefused snapshot requests that were answered with an error
 * @param inboundConnections incoming connections that are open now, with or without a finished handshake
 * @param peers every process to which something was sent, by node id
 */
public record TransportStats(
        long framesSent,
        long bytesSent,
        long writes,
        long framesReceived,
        long bytesReceived,
        long framesDropped,
        long connects,
        long connectsFailed,
        long connectionsRefused,
        long protocolErrors,
        long snapshotsServed,
        long snapshotsRefused,
        long snapshotsFetched,
        long snapshotBytesSent,
        long snapshotBytesReceived,
        int inboundConnections,
        Map<String, Peer> peers) {

    /**
     * Present state of one peer.
     *
     * @param reachable whether a connection to the peer is up
     * @param queuedBytes bytes that wait for the peer, in the queue or in the write buffer of the socket
     * @param lastError why the last dial or connection failed, or an empty string
     */
    public record Peer(boolean reachable, long queuedBytes, long framesDropped, String lastError) {}
}
