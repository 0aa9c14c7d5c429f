package dev.ashlar.access.token;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who calls, and what they may do. Knows no text of a token. Immutable.
 *
 * <ol>
 *   <li>Admin may do all that clients can do; a peer may do all that, and call what only processes of the cluster call.
 *   <li>Write on a prefix permits reads there too.
 *   <li>A range is permitted when one grant covers all of it: its prefix must begin with the prefix of the grant.
 *   <li>Grants for a keyspace of etcd's API count there alone: see {@link #in}. All others are for the keyspace {@value
 *       #DEFAULT}, too.
 * </ol>
 *
 * @param name for logs; tells nothing secret
 * @param keyspaces grants for keyspaces, by their names
 */
public record Token(String name, List<Grant> grants, Map<String, List<Grant>> keyspaces) {
    private static final String DEFAULT = "default";

    /** Who calls a process that asks for no tokens. */
    public static final Token ANYONE = new Token("anyone", List.of(new Grant("", Role.PEER)));

    /** Who may do nothing. */
    public static final Token NOBODY = new Token("nobody", List.of());

    /** A token without grants for keyspaces. */
    public Token(String name, List<Grant> grants) {
        this(name, grants, Map.of());
    }

    /** This token with the grants that count in a keyspace, and no others; without any when it is not for that keyspace. */
    public Token in(String keyspace) {
        List<Grant> general = keyspace.equals(DEFAULT) || isAdmin() ? grants : List.of();
        List<Grant> own = keyspaces.getOrDefault(keyspace, List.of());
        // Each request comes here twice, and a stream would cost it 3 %.
        if (general.isEmpty() || own.isEmpty()) {
            return new Token(name, own.isEmpty() ? general : own);
        }
        return new Token(name, Stream.concat(general.stream(), own.stream()).toList());
    }

    /** The keyspace of a token that has grants in exactly one. An administrator of the cluster has them in all. */
    public Optional<String> onlyKeyspace() {
        if (grants.isEmpty()) {
            return keyspaces.size() == 1
                    ? Optional.of(keyspaces.keySet().iterator().next())
                    : Optional.empty();
        }
        boolean onlyDefault = !isAdmin() && keyspaces.size() == (keyspaces.containsKey(DEFAULT) ? 1 : 0);
        return onlyDefault ? Optional.of(DEFAULT) : Optional.empty();
    }

    /** Whether it may do everything that a client can do. */
    public boolean isAdmin() {
        for (Grant grant : grants) {
            if (grant.role() == Role.ADMIN || grant.role() == Role.PEER) {
                return true;
            }
        }
        return false;
    }

    /** Whether it is another process of the cluster. */
    public boolean isPeer() {
        for (Grant grant : grants) {
            if (grant.role() == Role.PEER) {
                return true;
            }
        }
        return false;
    }

    /** Whether it may read the key, or every key that begins with this. */
    public boolean mayRead(String keyOrPrefix) {
        return may(keyOrPrefix, false);
    }

    /** Whether it may write the key, or every key that begins with this. */
    public boolean mayWrite(String keyOrPrefix) {
        return may(keyOrPrefix, true);
    }

    /** Whether it may write at least one key. */
    public boolean mayWriteSomething() {
        return grants.stream().anyMatch(grant -> grant.role() != Role.READ);
    }

    private boolean may(String keyOrPrefix, boolean write) {
        for (Grant grant : grants) {
            boolean permits =
                    switch (grant.role()) {
                        case READ -> !write && keyOrPrefix.startsWith(grant.prefix());
                        case WRITE -> keyOrPrefix.startsWith(grant.prefix());
                        case ADMIN, PEER -> true;
                    };
            if (permits) {
                return true;
            }
        }
        return false;
    }
}
