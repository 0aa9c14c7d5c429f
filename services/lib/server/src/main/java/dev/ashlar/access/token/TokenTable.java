package dev.ashlar.access.token;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lookup table of the currently valid tokens, resistant to timing attacks.
 *
 * <ol>
 *   <li>A presented token is hashed with SHA-256 first. An attacker thus cannot choose the bucket that is searched, and
 *       the lookup time reveals nothing about valid tokens.
 *   <li>The hashes in that bucket are compared in constant time.
 * </ol>
 *
 * <p>Immutable.
 */
public final class TokenTable {
    /** A table without any valid token. */
    public static final TokenTable EMPTY = new TokenTable(Map.of(), Map.of());

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(TokenTable::digest);

    private record Entry(byte[] sha256, Token token) {}

    private final Object edition = new Object();
    private final Map<Integer, Entry[]> buckets;

    private final Map<String, Token> byName;

    private TokenTable(Map<Integer, Entry[]> buckets, Map<String, Token> byName) {
        this.buckets = buckets;
        this.byName = byName;
    }

    /** Builds a table from tokens, each with the 32-byte SHA-256 of its secret. */
    static TokenTable of(List<Map.Entry<byte[], Token>> byHash) {
        Map<Integer, Entry[]> buckets = new HashMap<>();
        Map<String, Token> byName = new HashMap<>();
        for (Map.Entry<byte[], Token> token : byHash) {
            if (!token.getValue().isPeer()) {
                byName.merge(
                        token.getValue().name(),
                        token.getValue(),
                        (one, other) -> one.equals(other) ? one : Token.NOBODY);
            }
            buckets.merge(
                    bucket(token.getKey()),
                    new Entry[] {new Entry(token.getKey().clone(), token.getValue())},
                    TokenTable::append);
        }
        return new TokenTable(Map.copyOf(buckets), Map.copyOf(byName));
    }

    private static Entry[] append(Entry[] old, Entry[] more) {
        Entry[] both = Arrays.copyOf(old, old.length + 1);
        both[old.length] = more[0];
        return both;
    }

    /**
     * Returns a marker object that identifies this table. A cache of token lookups stores the marker, and knows that
     * the tokens were reloaded when it differs. Storing the table itself would prevent its garbage collection.
     */
    public Object edition() {
        return edition;
    }

    /** Looks up a token by its secret. */
    public Optional<Token> find(String text) {
        return find(sha256(text));
    }

    /**
     * Whether {@code proof}, which a store or coordinator sends in the Raft handshake, is the SHA-256 in hex of a valid
     * peer token. Only the hash is sent, so that an eavesdropper gains no bearer token for the HTTP API.
     */
    public boolean isPeerProof(String proof) {
        return proof.matches("[0-9a-f]{64}")
                && find(HexFormat.of().parseHex(proof)).filter(Token::isPeer).isPresent();
    }

    /**
     * Returns the SHA-256 of a token in hex. The Raft handshake accepts this hash of the peer token as a credential;
     * the HTTP API accepts only the token itself.
     */
    public static String proof(String token) {
        return HexFormat.of().formatHex(sha256(token));
    }

    private Optional<Token> find(byte[] sha256) {
        Entry[] candidates = buckets.get(bucket(sha256));
        if (candidates != null) {
            for (Entry candidate : candidates) {
                if (MessageDigest.isEqual(candidate.sha256, sha256)) {
                    return Optional.of(candidate.token);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the token with a given name, for a client that has authenticated by other means, such as a certificate.
     * Returns {@link Token#NOBODY} if no token has the name, or if several with different grants do.
     */
    public Token named(String name) {
        return byName.getOrDefault(name, Token.NOBODY);
    }

    /** Returns the clients' tokens: all except those with which stores and coordinators authenticate to each other. */
    public List<Token> ofClients() {
        return buckets.values().stream()
                .flatMap(Arrays::stream)
                .map(Entry::token)
                .filter(token -> !token.isPeer())
                .toList();
    }

    static byte[] sha256(String text) {
        return SHA_256.get().digest(text.getBytes(StandardCharsets.UTF_8));
    }

    private static int bucket(byte[] sha256) {
        return (sha256[0] & 0xff) << 24 | (sha256[1] & 0xff) << 16 | (sha256[2] & 0xff) << 8 | sha256[3] & 0xff;
    }

    private static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
