package dev.ashlar.access.filter;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

import dev.ashlar.access.token.Token;

/**
 * The last accepted {@code Authorization} header of a connection, with its token. Clients repeat the header in every
 * request, so this cache saves hashing it each time.
 *
 * <p>Apart from requests in flight, this is the only place that holds the secret of a static token, and it is released
 * with the connection. Logins expire, so they have a cache of their own. Immutable.
 */
final class CachedCredential {
    /**
     * Placeholder that replaces a connection's cached token when a request with a login or without a token arrives.
     * Without it, {@link AccessFilter#isPeer} would judge that request by the previous request's token. It never
     * produces a cache hit.
     */
    static final CachedCredential NO_TOKEN = new CachedCredential(new Object(), "", Token.NOBODY);

    private final Object edition;
    private final byte[] header;
    private final Token token;

    /**
     * Pairs an accepted {@code Authorization} header with its token. {@code edition} identifies the currently loaded
     * set of tokens, so that the entry becomes invalid when the token files change.
     */
    CachedCredential(Object edition, String header, Token token) {
        this.edition = edition;
        this.header = bytes(header);
        this.token = token;
    }

    /**
     * Whether the header equals the cached one and the token table is unchanged. The comparison's duration depends only
     * on the length of the presented header, so it reveals nothing about the secret.
     */
    boolean matches(Object editionNow, String presented) {
        return edition == editionNow && MessageDigest.isEqual(bytes(presented), header);
    }

    Token token() {
        return token;
    }

    private static byte[] bytes(String header) {
        return header.getBytes(StandardCharsets.UTF_8);
    }
}
