package dev.ashlar.raft.transport;

import java.util.concurrent.CompletableFuture;

/**
 * Sends frames and snapshot files between the processes of a cluster. Frames may be lost, but are never changed,
 * duplicated or reordered.
 */
public interface PeerTransport extends AutoCloseable {
    /** The bound port. */
    int port();

    /** Raises the incarnation that new handshakes show; a lower value is ignored. Any thread. */
    void raiseIncarnation(long incarnation);

    /**
     * Dials a peer with the next {@link #flush()}, even without a frame for it. A restarted process thus shows that it
     * is reachable, and its peers need not wait for the end of their backoff. Only for the thread that calls
     * {@code flush}.
     */
    void dial(String nodeId);

    /**
     * Queues a frame for a peer, to be sent with the next {@link #flush()}. Only one thread, the engine's, may call
     * this method and {@code flush}. Never blocks. The frame is dropped and counted when the peer is unknown or
     * unreachable, when more than {@code Limits.PEER_QUEUE_BYTES_MAX} bytes would wait for the peer, or when the frame
     * is empty or longer than {@code Limits.PEER_FRAME_BYTES_MAX}. The caller must not change the array afterwards.
     */
    void send(String nodeId, byte[] frame);

    /** Sends the queued frames, in one write per peer. Called at the end of an engine turn. Never blocks. */
    void flush();

    /**
     * Checks whether the machine of a connected peer is lost, and then calls {@link PeerHandler#onUnreachable}. It is
     * lost if it neither accepts a connection nor sends data within the timeout. Only for the thread that calls
     * {@code flush}.
     */
    void probe(String nodeId, long timeoutNanos);

    /** Whether a connection to the peer is up, that is dialled and accepted. Any thread. */
    boolean isReachable(String nodeId);

    /**
     * Streams a snapshot of a group from a peer into a directory, without the files that the directory already has. Any
     * thread.
     *
     * @return the applied index of the snapshot, once every file is complete, verified and synced. Fails with an
     *     {@link java.io.IOException} when the peer has no snapshot, refuses (it serves few at a time: retry later),
     *     fails, or is silent for too long, and when a checksum does not match. The directory then keeps the files that
     *     the next stream need not send again. Fails with a {@link NoDiskSpaceException} when the disk would become too
     *     full; the directory is empty then. Cancelling the future ends the stream. It completes on a thread of the
     *     transport that may be blocked for a while.
     */
    CompletableFuture<Long> fetchSnapshot(String nodeId, int groupId, SnapshotDirectory into);

    /** Counters since the start, and the present state of each peer. Any thread. */
    TransportStats stats();

    /** Closes all connections and waits for the end of the streams. Must not be called on an event loop. */
    @Override
    void close();
}
