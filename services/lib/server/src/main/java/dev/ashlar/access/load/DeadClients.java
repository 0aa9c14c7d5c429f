package dev.ashlar.access.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds clients that have vanished without closing their connections, as when their node loses power. Only the client's
 * kernel has to respond, so a client that is paused or does not read stays connected.
 *
 * <ol>
 *   <li>TCP keep-alive ends a silent connection after a minute.
 *   <li>Linux sends no keep-alives while data is unacknowledged, such as the heartbeat of a watch, and retransmits for
 *       15 minutes instead. So the kernel's table of sockets is scanned for retransmissions without a response.
 *       {@code TCP_USER_TIMEOUT} is no alternative: the JDK cannot set it, and it also ends clients that merely do not
 *       read.
 *   <li>A client that has stopped reading gets only TCP zero-window probes, at intervals that grow to two minutes. One
 *       probe may be lost, so such a client counts as dead after two unacknowledged probes.
 * </ol>
 *
 * <p>One thread scans; any thread may query the result.
 */
final class DeadClients {
    /**
     * Number of consecutive scans of the kernel's socket table in which a client must be unresponsive to count as dead.
     */
    private static final int SCANS = 4;

    private static final Logger LOG = LoggerFactory.getLogger(DeadClients.class);
    private static final int SCAN_EVERY_S = 15;
    private static final int IDLE_S = 30;
    private static final int PROBE_EVERY_S = 10;

    /**
     * Number of consecutive unacknowledged keep-alives after which the kernel closes a connection, and of
     * retransmissions after which a client counts as unresponsive. Fewer may be ordinary packet loss.
     */
    private static final int ATTEMPTS = 3;

    /**
     * Matches an established socket in {@code /proc/self/net/tcp}. Groups: local port, remote address, remote port,
     * retransmissions, unacknowledged probes.
     */
    private static final Pattern ROW = Pattern.compile(
            " *\\d+: \\w+:(\\p{XDigit}{4}) (\\p{XDigit}+):(\\p{XDigit}{4}) 01 \\S+ \\S+ (\\p{XDigit}{8}) +\\d+ +(\\d{1,9}) ");

    private record Socket(int localPort, InetSocketAddress remote) {}

    /**
     * How many consecutive scans of the kernel's TCP socket table found a socket unresponsive, and its count of
     * unacknowledged retransmissions and probes at the first and the latest of them. The client is considered dead only
     * if that count has grown.
     */
    private record Silence(int firstAttempts, int attempts, int scans) {}

    private final List<Path> tables;
    private volatile Map<Socket, Silence> silent = Map.of();

    DeadClients(List<Path> tables) {
        this.tables = tables;
    }

    /** Starts a thread that scans the TCP sockets until the process ends. Outside Linux, the scans find nothing. */
    static DeadClients start() {
        DeadClients clients = new DeadClients(Stream.of("/proc/self/net/tcp", "/proc/self/net/tcp6")
                .map(Path::of)
                .filter(Files::isReadable)
                .toList());
        var unused = Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("dead-clients").factory())
                .scheduleWithFixedDelay(clients::scan, SCAN_EVERY_S, SCAN_EVERY_S, TimeUnit.SECONDS);
        return clients;
    }

    /** Enables TCP keep-alive. Where the timing options are unsupported, the system's defaults apply. */
    static void probe(Channel channel) {
        try {
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            set(channel, ExtendedSocketOptions.TCP_KEEPIDLE, "TCP_KEEPIDLE", IDLE_S);
            set(channel, ExtendedSocketOptions.TCP_KEEPINTERVAL, "TCP_KEEPINTVL", PROBE_EVERY_S);
            set(channel, ExtendedSocketOptions.TCP_KEEPCOUNT, "TCP_KEEPCNT", ATTEMPTS);
        } catch (ChannelException | LinkageError failed) {
            // Setting the keep-alive options fails if the client has already reset the connection, or if the runtime
            // lacks the module jdk.net. Neither is fatal.
            LOG.debug("cannot set the keep-alive of {}", channel, failed);
        }
    }

    /**
     * Sets a socket option on Netty's NIO or epoll transport. The epoll option is looked up by name, since only stores
     * that run on a JVM have the epoll classes.
     */
    private static void set(Channel channel, SocketOption<Integer> ofJdk, String ofEpoll, int value) {
        if (!channel.config().setOption(NioChannelOption.of(ofJdk), value)) {
            channel.config()
                    .setOption(ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#" + ofEpoll), value);
        }
    }

    boolean isDead(int localPort, InetSocketAddress remote) {
        Silence silence = silent.isEmpty() ? null : silent.get(new Socket(localPort, remote));
        return silence != null && silence.scans() >= SCANS && silence.attempts() > silence.firstAttempts();
    }

    void scan() {
        Map<Socket, Silence> found = new HashMap<>();
        Matcher row = ROW.matcher("");
        for (Path table : tables) {
            try (Stream<String> lines = Files.lines(table)) {
                lines.forEach(line -> {
                    if (row.reset(line).lookingAt()) {
                        note(row, found);
                    }
                });
            } catch (IOException | UncheckedIOException unreadable) {
                LOG.warn(
                        "cannot read {}, so vanished clients may stay connected longer: {}",
                        table,
                        unreadable.toString());
            }
        }
        silent = found;
    }

    private void note(Matcher row, Map<Socket, Silence> found) {
        int probes = Integer.parseInt(row.group(5));
        int attempts = HexFormat.fromHexDigits(row.group(4)) + probes;
        if (probes > 0 || attempts >= ATTEMPTS) {
            InetSocketAddress remote =
                    new InetSocketAddress(address(row.group(2)), HexFormat.fromHexDigits(row.group(3)));
            Socket socket = new Socket(HexFormat.fromHexDigits(row.group(1)), remote);
            Silence before = silent.get(socket);
            boolean continues = before != null && attempts >= before.attempts();
            found.put(
                    socket,
                    continues
                            ? new Silence(before.firstAttempts(), attempts, before.scans() + 1)
                            : new Silence(attempts, attempts, 1));
        }
    }

    /**
     * Parses an IP address from {@code /proc/self/net/tcp} or {@code tcp6}, which print it as hexadecimal 32-bit words
     * in native byte order: 127.0.0.1 is {@code 0100007F} on x86.
     */
    private static InetAddress address(String hex) {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int end = 8; end <= hex.length(); end += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, end - 8, end));
        }
        try {
            return InetAddress.getByAddress(bytes.array());
        } catch (UnknownHostException wrongLength) {
            throw new UncheckedIOException(wrongLength);
        }
    }
}
