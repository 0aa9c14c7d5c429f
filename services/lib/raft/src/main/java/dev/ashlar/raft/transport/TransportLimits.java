package dev.ashlar.raft.transport;

import dev.ashlar.common.backup.SnapshotRecords;

/** Limits of the transport, in addition to the product's limits. Names end with the unit. */
final class TransportLimits {
    /** Sockets with an unfinished handshake. One more closes the oldest, so a flood cannot lock out peers. */
    static final int PENDING_HANDSHAKES_MAX = 512;

    /** Inbound connections with a finished handshake. */
    static final int INBOUND_CONNECTIONS_MAX = 1_024;

    /** Peers to which frames are sent. Frames to further peers are dropped. */
    static final int PEERS_MAX = 1_024;

    /** Process names whose highest incarnation is remembered. Further names are refused. */
    static final int NAMES_MAX = 4_096;

    /** The body of a handshake message. */
    static final int HANDSHAKE_BODY_BYTES_MAX = 1_024;

    /** Size of one write to a socket, which contains the frames of a turn. A larger frame is written alone. */
    static final int WRITE_BYTES_MAX = 4 << 20;

    /** Write buffer of a socket. Further frames wait in the queue of their peer. */
    static final int SOCKET_QUEUE_BYTES_MAX = 1 << 20;

    /**
     * Frame length up to which the whole array is allocated at once. The array of a longer frame grows as its data
     * arrives.
     */
    static final int FRAME_EAGER_BYTES_MAX = 2 << 20;

    /** Data of one chunk of a snapshot file. */
    static final int CHUNK_BYTES_MAX = SnapshotRecords.PAYLOAD_BYTES_MAX;

    /** Bytes of a snapshot stream that are in flight within one process. */
    static final int STREAM_WINDOW_BYTES_MAX = 1 << 20;

    /** Snapshot streams that a process sends concurrently. Further requests are refused. */
    static final int STREAMS_OUT_MAX = 2;

    /** Snapshot streams that a process receives concurrently. Further fetches fail. */
    static final int STREAMS_IN_MAX = 8;

    /** Number of files of one snapshot. */
    static final int SNAPSHOT_FILES_MAX = 100_000;

    /** Size of one snapshot file. */
    static final long SNAPSHOT_FILE_BYTES_MAX = 1L << 40;

    /** Length of the name of a snapshot file. */
    static final int FILE_NAME_BYTES_MAX = 255;

    /** Length of the reason in a refusal. */
    static final int REASON_CHARS_MAX = 200;

    /** Hosts and peers whose last log line is remembered for the rate limit of one line per minute. */
    static final int LOG_KEYS_MAX = 256;

    private TransportLimits() {}
}
