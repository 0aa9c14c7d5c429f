package dev.ashlar.raft.transport;

import java.io.IOException;

import dev.ashlar.raft.SnapshotFiles;

/** Handles the messages and requests of peers. */
public interface PeerHandler {
    /** Stands for the vote promise of a peer whose version states none. */
    long NO_PROMISE = 0;

    /** For how long this process withholds its vote after a leader's request. Each handshake states it. Any thread. */
    long votePromiseNanos();

    /**
     * Handles a frame. Called on the event loop of the transport, in the order in which the peer sent its frames. Must
     * not block or throw. The callee owns the array.
     *
     * @param votePromiseNanos the promise of the process that sent this frame, or {@link #NO_PROMISE}
     */
    void onFrame(String fromNodeId, long votePromiseNanos, byte[] frame);

    /**
     * Called when a connection to a peer is up, after the first dial and after each reconnect. Runs on the event loop
     * of the transport; must not block.
     */
    void onReachable(String nodeId);

    /**
     * Opens a snapshot of a group for a peer. Called on a thread that may block. The transport closes the snapshot
     * after the stream.
     *
     * @throws IOException when there is none; the peer receives the message
     */
    SnapshotFiles openSnapshot(int groupId) throws IOException;
}
