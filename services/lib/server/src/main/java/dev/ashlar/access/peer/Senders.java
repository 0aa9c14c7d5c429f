package dev.ashlar.access.peer;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.Limits;

/**
 * The check that keeps a copy of a cluster away from its original. A copy has the same cluster id, names and tokens, and
 * begins with the original's addresses in its map. Only the addresses that its processes advertise differ.
 *
 * <ol>
 *   <li>A process states its name and its advertised address in each request to a peer, and in each Raft handshake.
 *       The address of a socket is never compared, since proxies and NAT change it.
 *   <li>A receiver that knows another address for that name refuses the sender.
 *   <li>An unknown name is admitted, and so is a sender that states nothing, like releases before 0.6.0.
 *   <li>Each check looks the address up again, so the refusal of a process that has moved ends when the map changes.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class Senders {
    private static final Logger LOG = LoggerFactory.getLogger(Senders.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The service of a process. A store and a coordinator on one machine both default to its host name. */
    public enum Kind {
        STORE("store/"),
        COORDINATOR("coordinator/");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /** The addresses that a process knows of its peers. */
    public interface Addresses {
        /** Returns the advertised {@code host:port} of a process's API, or an empty string. Must not block. */
        String of(Kind kind, String name);
    }

    private record Sender(Kind kind, String name, String address) {
        String statement() {
            return kind.prefix + name + "@" + address;
        }

        static Optional<Sender> parse(String statement) {
            int at = statement.indexOf('@');
            for (Kind kind : KINDS) {
                if (at > 0 && statement.startsWith(kind.prefix)) {
                    return Optional.of(new Sender(
                            kind, statement.substring(kind.prefix.length(), at), statement.substring(at + 1)));
                }
            }
            return Optional.empty();
        }
    }

    private final LongSupplier nanos;
    /** Time of the last refusal of each sender. */
    private final Map<Sender, Long> refusedNanos = new HashMap<>();

    private volatile String own = "";
    private volatile Addresses known = (_, _) -> "";

    Senders(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Sets what this process states of itself, and where it looks up the others.
     *
     * @param address the advertised {@code host:port} of this process's API
     */
    public void identify(Kind kind, String name, String address, Addresses others) {
        own = new Sender(kind, name, address).statement();
        known = others;
    }

    /** The statement of this process, such as {@code store/store-0@host:8080}; empty before {@link #identify}. */
    public String own() {
        return own;
    }

    /** Whether the sender with this statement is admitted. Records a refusal for {@link #warnings}. */
    public boolean admits(String statement) {
        Optional<Sender> refused = Sender.parse(statement).filter(this::isKnownElsewhere);
        refused.ifPresent(this::recordRefusal);
        return refused.isEmpty();
    }

    /** One line of the status for each sender that was refused in the last five minutes, and would be refused now. */
    public synchronized List<String> warnings() {
        forgetEnded();
        return refusedNanos.keySet().stream()
                .sorted(Comparator.comparing(Sender::statement))
                .map(this::warning)
                .toList();
    }

    private boolean isKnownElsewhere(Sender sender) {
        String address = known.of(sender.kind(), sender.name());
        return !address.isEmpty() && !address.equals(sender.address());
    }

    private synchronized void recordRefusal(Sender sender) {
        forgetEnded();
        boolean hasRoom = refusedNanos.size() < Limits.WARNINGS_MAX || refusedNanos.containsKey(sender);
        if (hasRoom && refusedNanos.put(sender, nanos.getAsLong()) == null) {
            LOG.warn(warning(sender));
        }
    }

    private void forgetEnded() {
        long now = nanos.getAsLong();
        refusedNanos
                .entrySet()
                .removeIf(refusal -> now - refusal.getValue() > WARNING_NANOS || !isKnownElsewhere(refusal.getKey()));
    }

    private String warning(Sender sender) {
        String stated = sender.address()
                .substring(0, Math.min(sender.address().length(), Limits.IDENTITY_CHARS_MAX))
                .replaceAll("[^!-~]", "?");
        return "peer_refused: a process at " + stated + " calls itself " + sender.name()
                + ", which this cluster knows at "
                + known.of(sender.kind(), sender.name())
                + ". It belongs to a copy of the cluster, or has moved and waits for the coordinators";
    }
}
