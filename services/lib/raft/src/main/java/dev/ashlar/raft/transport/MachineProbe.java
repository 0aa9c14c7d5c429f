package dev.ashlar.raft.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plain TCP connections that tell a lost machine from a paused process, whose kernel still accepts them.
 *
 * <p>The result is read from this machine's kernel, and not from events and a timeout. So a pause of this process
 * cannot make a healthy machine look lost. No method blocks.
 */
final class MachineProbe {
    private static final Logger LOG = LoggerFactory.getLogger(MachineProbe.class);

    /** TCP repeats a lost SYN only after a second. At 5 % packet loss, all of these fail once in 10,000 probes. */
    private static final int CONNECTIONS = 4;

    private final List<SocketChannel> channels = new ArrayList<>();
    private boolean isComplete;

    /** Begins to connect. */
    MachineProbe(InetSocketAddress address) {
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                channels.add(SocketChannel.open());
                channels.getLast().configureBlocking(false);
                channels.getLast().connect(address);
            }
            isComplete = true;
        } catch (IOException e) {
            // A lack of descriptors or ports says nothing about the other machine.
            LOG.debug("cannot probe {}", address, e);
        }
    }

    /** Closes the connections, and returns whether the machine has accepted none of them. */
    boolean findsMachineLost() {
        boolean isLost = isComplete;
        for (SocketChannel channel : channels) {
            try (channel) {
                isLost &= !channel.finishConnect();
            } catch (IOException | IllegalStateException e) {
                LOG.debug("a connection of a probe has failed", e);
            }
        }
        return isLost;
    }
}
