package dev.ashlar.raft.transport;

import java.io.IOException;

import dev.ashlar.raft.SnapshotFiles;

/** Handles the messages and requests of peers. */
public interface PeerHandler {
    /** What this process states in each handshake. Any thread. */
    PeerPromise promise();

    /**
     * Handles a frame. Called on the event loop of the transport, in the order in which the peer sent its frames. Must
     * not block or throw. The callee owns the array.
     *
     * @param promise what the process that sent this frame has stated
     */
    void onFrame(String fromNodeId, PeerPromise promise, byte[] frame);

    /**
     * Called when a connection to a peer is up, after the first dial and after each reconnect. Runs on the event loop
     * of the transport; must not block.
     */
    void onReachable(String nodeId);

    /**
     * Like {@link #onReachable}, after each failed dial to a peer that has no connection to this process either, and
     * after each failed {@linkplain PeerTransport#probe probe}. A connection that the peer closes is always dialled again.
     */
    void onUnreachable(String nodeId);

    /**
     * Opens a snapshot of a group for a peer. Called on a thread that may block. The transport closes the snapshot
     * after the stream.
     *
     * @throws IOException when there is none; the peer receives the message
     */
    SnapshotFiles openSnapshot(int groupId) throws IOException;
}
