package dev.ashlar.store.etcd;

import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.ByteString;

import dev.ashlar.access.Access;
import dev.ashlar.access.filter.FailedLoginLimiter;
import dev.ashlar.access.token.Token;
import dev.ashlar.common.Limits;
import dev.ashlar.etcd.access.Grants;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.KeyRange;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What callers of etcd's API may do by the tokens of the cluster. A grant for a prefix permits the keys that begin with it, in
 * the keyspace that it names, or else in {@code default}. A caller who shows a certificate and no token has the token
 * whose name is in the certificate. In a cluster without tokens etcd's users count, whose rights the leader of the keys
 * checks: see {@link LeaderWork}.
 */
@Singleton
class Permissions {
    private final Access access;
    private final FailedLoginLimiter attempts = new FailedLoginLimiter(Limits.BAD_TOKENS_PER_ADDRESS_MAX);

    @Inject
    Permissions(Access access) {
        this.access = access;
    }

    boolean areNeeded() {
        return access.isOn();
    }

    /** Throws if the address of a caller has shown too many wrong passwords or tokens lately. */
    void mayTry(Caller caller, String acceptedToken) {
        if (attempts.waitMs(caller.address(), acceptedToken, System.nanoTime()) > 0) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
    }

    /** Notes a wrong password or token. */
    void failed(Caller caller) {
        attempts.failed(caller.address(), System.nanoTime());
    }

    /**
     * The grants of a caller in a keyspace. Throws an {@link dev.ashlar.etcd.state.EtcdException} if the token is not valid, or
     * not for this keyspace.
     */
    Grants of(Caller caller, String keyspace) {
        if (!access.isOn()) {
            return Grants.ALL;
        }
        boolean byCertificate = caller.token().isEmpty() && !caller.certified().isEmpty();
        Optional<Token> token =
                byCertificate ? Optional.of(access.tokenNamed(caller.certified())) : access.tokenOf(caller.token());
        mayTry(caller, token.map(Token::name).orElse(""));
        if (token.isEmpty()) {
            failed(caller);
            throw EtcdError.INVALID_TOKEN.exception();
        }
        Token here = token.get().in(keyspace);
        if (here.grants().isEmpty()) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
        return new TokenGrants(here);
    }

    /** Grants of one of the cluster's tokens. */
    private record TokenGrants(Token token) implements Grants {
        @Override
        public boolean isAdmin() {
            return token.isAdmin();
        }

        @Override
        public boolean mayRead(KeyRange range) {
            return token.mayRead(beginning(range));
        }

        @Override
        public boolean mayWrite(KeyRange range) {
            return token.mayWrite(beginning(range));
        }

        /**
         * What all keys of a range begin with, as text. Other bytes never match a grant by mistake, since they become a
         * character of their own.
         */
        private static String beginning(KeyRange range) {
            return (range.isOneKey() ? range.key() : commonPrefix(range.key(), range.end())).toString(UTF_8);
        }

        private static ByteString commonPrefix(ByteString key, ByteString end) {
            int same = 0;
            while (same < key.size() && same < end.size() && key.byteAt(same) == end.byteAt(same)) {
                same++;
            }
            // The range of all keys with a prefix ends with the prefix whose last byte is one higher.
            boolean isPrefix = same == end.size() - 1
                    && same < key.size()
                    && Byte.toUnsignedInt(key.byteAt(same)) + 1 == Byte.toUnsignedInt(end.byteAt(same));
            return key.substring(0, isPrefix ? same + 1 : same);
        }
    }
}
