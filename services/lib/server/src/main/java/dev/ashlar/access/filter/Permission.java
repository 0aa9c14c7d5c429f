package dev.ashlar.access.filter;

import dev.ashlar.access.token.Token;

/** A permission that a request requires of its token. */
public sealed interface Permission {
    /** Whether the token has this permission. */
    boolean isMetBy(Token token);

    /** Describes this permission for the message of a 403 response. */
    String words();

    /** No token is required. Used for routes that reveal nothing about the data or the cluster. */
    record Nothing() implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return true;
        }

        @Override
        public String words() {
            return "nothing";
        }
    }

    /**
     * Requires a valid token with any grant. Routes whose keys are in the request body use this too, and check access to
     * those keys with {@link AccessFilter#require} once they have parsed the body.
     */
    record AnyToken() implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return token.hasGrants();
        }

        @Override
        public String words() {
            return "any token";
        }
    }

    /** The right to read a key, or all keys with a prefix. */
    record Read(String keyOrPrefix) implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return token.mayRead(keyOrPrefix);
        }

        @Override
        public String words() {
            return "a grant to read '" + keyOrPrefix + "'";
        }
    }

    /** The right to write a key, or all keys with a prefix. */
    record Write(String keyOrPrefix) implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return token.mayWrite(keyOrPrefix);
        }

        @Override
        public String words() {
            return "a grant to write '" + keyOrPrefix + "'";
        }
    }

    /** Requires a token that has at least one read or write grant in the keyspace {@code name}. */
    record Keyspace(String name) implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return !token.in(name).grants().isEmpty();
        }

        @Override
        public String words() {
            return "a grant for the keyspace '" + name + "'";
        }
    }

    /** A permission that is checked against the token's grants for one keyspace. */
    record InKeyspace(String name, Permission permission) implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            Token there = token.in(name);
            return !there.grants().isEmpty() && permission.isMetBy(there);
        }

        @Override
        public String words() {
            return (permission instanceof AnyToken ? "a grant" : permission.words()) + " in the keyspace '" + name
                    + "'";
        }
    }

    /** Requires an administrator's token. */
    record Admin() implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return token.isAdmin();
        }

        @Override
        public String words() {
            return "the role admin";
        }
    }

    /** Requires the peer token, which only the cluster's processes have. */
    record Peer() implements Permission {
        @Override
        public boolean isMetBy(Token token) {
            return token.isPeer();
        }

        @Override
        public String words() {
            return "the token that the processes of the cluster share";
        }
    }
}
