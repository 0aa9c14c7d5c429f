package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.raft.transport.PeerTransport;

/**
 * Queue of outgoing messages. A message that confirms something (an accepted entry, a vote or a term) waits until the
 * sync that makes it durable has completed (S1).
 */
final class Outbox {
    private final PeerTransport transport;
    private final List<Held> held = new ArrayList<>();
    private long durableSync;

    Outbox(PeerTransport transport) {
        this.transport = transport;
    }

    /** Sends a frame with the next {@link #flush}, or once the sync with this number has completed. */
    void send(String nodeId, byte[] frame, long syncNumber) {
        if (syncNumber <= durableSync) {
            transport.send(nodeId, frame);
        } else {
            held.add(new Held(nodeId, frame, syncNumber));
        }
    }

    /** Records a completed sync and sends the messages that waited for it. */
    void durable(long syncNumber) {
        durableSync = syncNumber;
        int kept = 0;
        for (Held message : held) {
            if (message.syncNumber <= syncNumber) {
                transport.send(message.nodeId, message.frame);
            } else {
                held.set(kept++, message);
            }
        }
        held.subList(kept, held.size()).clear();
    }

    long durableSync() {
        return durableSync;
    }

    void flush() {
        transport.flush();
    }

    private record Held(String nodeId, byte[] frame, long syncNumber) {}
}
