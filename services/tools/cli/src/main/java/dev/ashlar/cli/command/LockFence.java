package dev.ashlar.cli.command;

import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.client.Fence;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.common.syntax.Given;

/**
 * The fence that {@code ashlar lock} passes to its command in the environment, and that the writing commands send. A
 * write is fenced or refused, unless the user gives {@code --no-fence}. A write has one fence, so of nested locks the
 * innermost counts. Another shard or cluster does not have the lock, and so refuses the write itself.
 */
final class LockFence {
    static final String OPTION = "--no-fence";
    static final String HELP = "Under `ashlar lock`: write even if the lock is lost.";

    private static final String FENCING = "ASHLAR_FENCING";
    private static final String KEYSPACE = "ASHLAR_LOCK_KEYSPACE";

    /** A keyspace that is created again repeats its tokens, but not its leases. */
    private static final String LEASE = "ASHLAR_LOCK_LEASE";

    private LockFence() {}

    /** Adds a lock, which was acquired in {@code keyspace}, to the environment of a command. */
    static void pass(HeldLock lock, String keyspace, Map<String, String> environment) {
        environment.put(FENCING, lock.fence().header());
        environment.remove(KEYSPACE);
        environment.remove(LEASE);
        lock.lease().ifPresent(lease -> environment.put(LEASE, lease));
        lock.key().ifPresent(key -> {
            environment.put(KEYSPACE, keyspace);
            environment.put("ASHLAR_IF_REVISION", key + "=" + lock.fencingToken());
            environment.put("ASHLAR_IF_VALUE", key + "=" + lock.keyText().orElseThrow());
        });
    }

    /** Returns the fence for a command's writes, if it has one. Throws if the lock is in another keyspace. */
    private static Optional<Fence> of(Session session, Given given) {
        String header = session.terminal().variable(FENCING, "");
        if (header.isEmpty() || given.has(OPTION)) {
            return Optional.empty();
        }
        String keyspace = session.terminal().variable(KEYSPACE, "");
        boolean isOfLock = keyspace.isEmpty()
                ? session.keyspace().equals(Connection.DEFAULT_KEYSPACE)
                : session.namedKeyspace().equals(Optional.of(keyspace));
        if (!isOfLock) {
            throw unfenced("a write to another keyspace than that of the lock");
        }
        try {
            return Optional.of(Fence.parse(header));
        } catch (IllegalArgumentException invalid) {
            throw new CliException(
                    ExitCode.USAGE, FENCING + " is not valid: " + invalid.getMessage() + ". Nothing was written");
        }
    }

    /** Adds the fence to the options of a put or a deletion. */
    static WriteOptions fenced(Session session, Given given, WriteOptions options) {
        String lease = session.terminal().variable(LEASE, "");
        return of(session, given)
                .map(fence -> lease.isEmpty() ? options.holding(fence) : options.holding(fence, lease))
                .orElse(options);
    }

    /** Returns a client that sends the fence with every call. */
    static ApiClient stores(Session session, Given given) {
        Optional<Fence> fence = of(session, given);
        ApiClient stores = session.stores();
        fence.ifPresent(held -> stores.addHeader("Ashlar-Fencing", held.header()));
        fence.map(_ -> session.terminal().variable(LEASE, ""))
                .filter(lease -> !lease.isEmpty())
                .ifPresent(lease -> stores.addHeader("Ashlar-Lease", lease));
        return stores;
    }

    /** Refuses under a lock a write that the stores cannot fence. */
    static void refuse(Session session, Given given, String what) {
        if (of(session, given).isPresent()) {
            throw unfenced(what);
        }
    }

    private static CliException unfenced(String what) {
        return new CliException(
                ExitCode.USAGE,
                "this command runs under `ashlar lock`, which cannot fence " + what + ". Nothing was written. Add "
                        + OPTION + " if the write may also happen after the lock is lost");
    }
}
