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
 * Keeps a clone of a cluster, started from copies of its disks, from talking to the original. A clone has the same
 * cluster id, names and tokens, and starts with the original's addresses in its shard map. Only the addresses that its
 * processes advertise differ.
 *
 * <ol>
 *   <li>A process sends its name and advertised address in each request to a peer, and in each Raft handshake. The
 *       socket's address is never compared, since proxies and NAT change it.
 *   <li>The receiver refuses the sender if that address differs from the one it has on record for the name.
 *   <li>An unknown name is admitted, and so is a sender without this information.
 *   <li>Each check looks the address up again, so a process that has moved is admitted once it has reported its new
 *       address to the coordinators and they have updated the map. A clone must therefore be configured with its own
 *       coordinators.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class Senders {
    private static final Logger LOG = LoggerFactory.getLogger(Senders.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);

    /**
     * Whether a process is a store or a coordinator. The name alone does not identify a process, since both kinds use
     * the host name by default, and may run on one machine.
     */
    public enum Kind {
        STORE("store/"),
        COORDINATOR("coordinator/");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /** Lookup of the addresses at which this process knows its peers. */
    public interface Addresses {
        /**
         * Returns the advertised API address ({@code host:port}) of the named peer, or an empty string if the peer is
         * unknown. Must not block.
         */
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
    /**
     * Peers that were refused because their advertised address differs from the one on record. Each maps to the time of
     * its last refusal in nanoseconds, so that {@link #warnings} reports only recent refusals.
     */
    private final Map<Sender, Long> refusedNanos = new HashMap<>();

    private volatile String own = "";
    private volatile Addresses known = (_, _) -> "";

    Senders(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Sets the identity that this process sends to its peers, and the lookup of their addresses.
     *
     * @param address the advertised {@code host:port} of this process's API
     */
    public void identify(Kind kind, String name, String address, Addresses others) {
        own = new Sender(kind, name, address).statement();
        known = others;
    }

    /** The identity sent to peers, such as {@code store/store-0@host:8080}; empty before {@link #identify}. */
    public String own() {
        return own;
    }

    /**
     * Whether to accept a request from the process with the given identity, {@code kind/name@address}. False if that
     * name is known at a different address; the refusal is then recorded for {@link #warnings}.
     */
    public boolean admits(String statement) {
        Optional<Sender> refused = Sender.parse(statement).filter(this::isKnownElsewhere);
        refused.ifPresent(this::recordRefusal);
        return refused.isEmpty();
    }

    /**
     * Returns a warning for each peer whose requests this process refused in the last five minutes because the peer's
     * advertised address differed from the one on record. Omits peers whose address now matches.
     */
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
