package dev.ashlar.access.filter;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.access.token.Token;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Rate-limits and counts failed logins by client address. All ports of a process share one instance, so a wrong token
 * or password on one port also counts towards the limit on the others. Thread-safe.
 */
public final class Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
    private static final long LOG_EVERY_NANOS = 60_000_000_000L;

    private final FailedLoginLimiter attempts = new FailedLoginLimiter(Limits.BAD_TOKENS_PER_ADDRESS_MAX);
    private final LongAdder invalid = new LongAdder();
    private final LongAdder throttled = new LongAdder();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    /**
     * Accepts or refuses the token of a request. Call it once for each request, since an invalid token counts as a
     * failed login.
     *
     * @param shown the result of looking up the request's token; empty if it is invalid
     * @throws ApiException {@code too_many_requests} while the address is throttled, else {@code unauthenticated}
     */
    public Token authenticate(String address, Optional<Token> shown) {
        throttle(address, shown.map(Token::name).orElse(""));
        if (shown.isEmpty()) {
            failed(address);
            throw new ApiException(ErrorCode.UNAUTHENTICATED, "the token is not valid");
        }
        accepted(address, shown.get().name());
        return shown.get();
    }

    /**
     * Refuses a login from a client address with too many failed logins, unless the same credential has been accepted
     * from that address before.
     *
     * @param credential an identifier of the credential, such as a token name; never the secret
     * @throws ApiException {@code too_many_requests}
     */
    public void throttle(String address, String credential) {
        long waitMs = attempts.waitMs(address, credential, System.nanoTime());
        if (waitMs > 0) {
            throttled.increment();
            throw new ApiException(
                    ErrorCode.TOO_MANY_REQUESTS, "too many invalid tokens came from this address", waitMs);
        }
    }

    /** Records a successful login, which exempts this credential at this address from the limit on failed logins. */
    public void accepted(String address, String credential) {
        attempts.accepted(address, credential);
    }

    /** Records a wrong token or password. */
    public void failed(String address) {
        long now = System.nanoTime();
        attempts.failed(address, now);
        invalid.increment();
        long next = nextLogNanos.get();
        if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_EVERY_NANOS)) {
            LOG.warn("invalid token or password from {}; {} requests refused so far", address, invalid());
        }
    }

    /** Number of invalid tokens and passwords since the process started. */
    long invalid() {
        return invalid.sum();
    }

    /** Number of requests refused since the process started because their address had too many failed logins. */
    long throttled() {
        return throttled.sum();
    }
}
