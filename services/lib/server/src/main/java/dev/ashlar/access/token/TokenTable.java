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
 * All tokens that are valid now.
 *
 * <ol>
 *   <li>A token that is shown is hashed with SHA-256: what an attacker sends decides nothing about the place where it
 *       is looked for, so the time of a look-up tells nothing of the tokens.
 *   <li>The candidates of that place are compared in constant time.
 * </ol>
 *
 * <p>Immutable; any thread.
 */
public final class TokenTable {
    /** No token is valid. */
    public static final TokenTable EMPTY = new TokenTable(Map.of(), Map.of());

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(TokenTable::digest);

    private record Entry(byte[] sha256, Token token) {}

    private final Object edition = new Object();
    private final Map<Integer, Entry[]> places;

    private final Map<String, Token> byName;

    private TokenTable(Map<Integer, Entry[]> places, Map<String, Token> byName) {
        this.places = places;
        this.byName = byName;
    }

    /** @param byHash valid tokens by the SHA-256 of their text, 32 bytes each */
    static TokenTable of(List<Map.Entry<byte[], Token>> byHash) {
        Map<Integer, Entry[]> places = new HashMap<>();
        Map<String, Token> byName = new HashMap<>();
        for (Map.Entry<byte[], Token> token : byHash) {
            if (!token.getValue().isPeer()) {
                byName.merge(
                        token.getValue().name(),
                        token.getValue(),
                        (one, other) -> one.equals(other) ? one : Token.NOBODY);
            }
            places.merge(
                    place(token.getKey()),
                    new Entry[] {new Entry(token.getKey().clone(), token.getValue())},
                    TokenTable::append);
        }
        return new TokenTable(Map.copyOf(places), Map.copyOf(byName));
    }

    private static Entry[] append(Entry[] old, Entry[] more) {
        Entry[] both = Arrays.copyOf(old, old.length + 1);
        both[old.length] = more[0];
        return both;
    }

    /** Stands for this table alone: what was found here may be remembered by it, without holding the table. */
    public Object edition() {
        return edition;
    }

    /** Whose token this text is. */
    public Optional<Token> find(String text) {
        return find(sha256(text));
    }

    /** Whether a text is the {@link #proof} of a token of the processes. */
    public boolean isPeerProof(String proof) {
        return proof.matches("[0-9a-f]{64}")
                && find(HexFormat.of().parseHex(proof)).filter(Token::isPeer).isPresent();
    }

    /** A text that shows the knowledge of a token, and is of no use as that token: its hash. */
    public static String proof(String token) {
        return HexFormat.of().formatHex(sha256(token));
    }

    private Optional<Token> find(byte[] sha256) {
        Entry[] candidates = places.get(place(sha256));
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
     * The token of a client who has proved its name in another way. It is {@link Token#NOBODY} when no token has the name, or
     * several that permit different things.
     */
    public Token named(String name) {
        return byName.getOrDefault(name, Token.NOBODY);
    }

    /** All tokens except those of the cluster's processes. */
    public List<Token> ofClients() {
        return places.values().stream()
                .flatMap(Arrays::stream)
                .map(Entry::token)
                .filter(token -> !token.isPeer())
                .toList();
    }

    /** SHA-256 of a token's text. */
    static byte[] sha256(String text) {
        return SHA_256.get().digest(text.getBytes(StandardCharsets.UTF_8));
    }

    private static int place(byte[] sha256) {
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
