package dev.ashlar.raft;

import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;

/**
 * Security of the connections between processes. The engine handles neither certificates nor tokens itself: it passes the
 * socket options to these functions before it creates a socket, and carries a proof in each handshake.
 *
 * @param client completes the options of outgoing connections
 * @param server completes the options of the listening socket
 * @param proof what this process shows when it dials, at most 255 bytes
 * @param accepts whether a dialling process may come in with its proof, which is empty when it has shown none. On the event
 *     loop
 * @param sender the name and the advertised address that this process states when it dials
 * @param admitsSender whether a dialling process may come in with that statement. On the event loop
 */
public record PeerSecurity(
        UnaryOperator<NetClientOptions> client,
        UnaryOperator<NetServerOptions> server,
        Supplier<String> proof,
        Predicate<String> accepts,
        Supplier<String> sender,
        Predicate<String> admitsSender) {
    /** Plain TCP, for anybody. */
    public static final PeerSecurity NONE = new PeerSecurity(UnaryOperator.identity(), UnaryOperator.identity());

    /** Security by the sockets alone. */
    public PeerSecurity(UnaryOperator<NetClientOptions> client, UnaryOperator<NetServerOptions> server) {
        this(client, server, () -> "", shown -> true, () -> "", stated -> true);
    }

    /** The same sockets, with proofs in the handshakes. */
    public PeerSecurity withProof(Supplier<String> own, Predicate<String> ofOthers) {
        return new PeerSecurity(client, server, own, ofOthers, sender, admitsSender);
    }

    /** The same, with the sender's statement in the handshakes. */
    public PeerSecurity withSender(Supplier<String> own, Predicate<String> ofOthers) {
        return new PeerSecurity(client, server, proof, accepts, own, ofOthers);
    }
}
