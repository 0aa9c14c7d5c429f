package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import dev.ashlar.launch.Ports;

/**
 * Allocation of free ports on 127.0.0.1.
 *
 * <p>The ports lie below the range from which the system takes ports for outgoing connections: a process that restarts
 * must find its ports free. Each test process has a block of ports for itself, also while nothing listens on them: it
 * holds the first port of the block until it ends.
 */
public final class FreePorts {
    private static final int LOWEST = 20_000;
    private static final int BLOCKS = 20;
    private static final int BLOCK_PORTS = 600;
    private static final int EACH = 4;

    private static ServerSocket block;
    private static int next;

    private FreePorts() {}

    /** Returns ports that are free now and were not returned lately. The one after them is for {@link ServerProcess#etcdPort}. */
    public static synchronized Ports take() {
        if (block == null) {
            block = takeBlock();
        }
        int groups = (BLOCK_PORTS - 1) / EACH;
        for (int tries = 0; tries < groups; tries++) {
            int first = block.getLocalPort() + 1 + next++ % groups * EACH;
            if (IntStream.range(first, first + EACH).allMatch(FreePorts::isFree)) {
                return new Ports(first, first + 1, first + 2);
            }
        }
        throw new IllegalStateException("no free ports from " + block.getLocalPort() + " on");
    }

    private static ServerSocket takeBlock() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int tries = 0; tries < BLOCKS; tries++) {
            try {
                return listen(LOWEST + (start + tries) % BLOCKS * BLOCK_PORTS);
            } catch (IOException taken) {
                // By another test process: the next block may be free.
            }
        }
        throw new IllegalStateException("no free block of ports from " + LOWEST + " on");
    }

    static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
