package dev.ashlar.backup.s3;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Set;

import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The retry policy for S3: which failures may pass, and how long they are retried. The codes are those of S3's list of
 * error responses.
 *
 * @param firstPause doubles with each attempt
 */
record Retries(int attempts, Duration firstPause) {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(20);

    /** The SDK follows a 307 only to another region of Amazon's. S3 also sends it while a new bucket's address spreads. */
    private static final Set<Integer> PASSING_STATUSES = Set.of(307, 408);

    /** A body was damaged or cut on its way, or another request for the object was in flight. */
    private static final Set<String> PASSING_CODES = Set.of("BadDigest", "IncompleteBody", "OperationAborted");

    private static final Set<Integer> DENIED_STATUSES = Set.of(401, 403);

    /** Refusals of the credentials that have the status 400. */
    private static final Set<String> DENIED_CODES = Set.of("ExpiredToken", "InvalidToken", "TokenRefreshRequired");

    /** Extends the SDK's strategy, which retries throttling, server errors and broken connections. */
    RetryStrategy strategy() {
        return AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(attempts)
                .backoffStrategy(backoff())
                .throttlingBackoffStrategy(backoff())
                // The SDK's quota of retries would run out in a long recovery over a bad link.
                .circuitBreakerEnabled(false)
                .retryOnException(failure -> matches(failure, PASSING_STATUSES, PASSING_CODES))
                .build();
    }

    private BackoffStrategy backoff() {
        return BackoffStrategy.exponentialDelayHalfJitter(firstPause, PAUSE_MAX);
    }

    /** Waits before an attempt. The first one has the number 1. */
    void pauseBefore(int attempt) throws InterruptedIOException {
        try {
            Thread.sleep(backoff().computeDelay(attempt));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the transfer was interrupted");
        }
    }

    static boolean isDenied(Throwable failure) {
        return matches(failure, DENIED_STATUSES, DENIED_CODES);
    }

    private static boolean matches(Throwable failure, Set<Integer> statuses, Set<String> codes) {
        return failure instanceof S3Exception refused
                && (statuses.contains(refused.statusCode())
                        || (refused.awsErrorDetails() != null
                                && codes.contains(
                                        String.valueOf(refused.awsErrorDetails().errorCode()))));
    }
}
