package dev.ashlar.access.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import dev.ashlar.common.cluster.ClusterView;

/**
 * The period in which a certificate is valid, and the warnings near its end. cert-manager renews a certificate when a
 * third of its lifetime is left, so a short-lived one warns only in its last quarter.
 */
record Validity(Instant from, Instant until) {
    private static final Duration EXPIRING = Duration.ofDays(30);
    private static final Duration CRITICAL = Duration.ofDays(7);

    /** The line for the cluster's status. It does not change with the time, so the lines of all processes are equal. */
    Optional<String> warning(String file, Instant now) {
        String subject = "The certificate in " + file;
        String cure = ". Renew it, which needs no restart: docs/operations/security.md#tls";
        if (now.isAfter(until)) {
            return Optional.of(ClusterView.CERTIFICATE_CRITICAL + subject + " expired at " + until
                    + ", so new TLS connections fail" + cure);
        }
        String text = subject + " expires at " + until + ", and new TLS connections will then fail" + cure;
        if (endsWithin(CRITICAL, 12, now)) {
            return Optional.of(ClusterView.CERTIFICATE_CRITICAL + text);
        }
        return endsWithin(EXPIRING, 4, now) ? Optional.of("certificate_expiring: " + text) : Optional.empty();
    }

    private boolean endsWithin(Duration limit, int partOfLifetime, Instant now) {
        Duration left = Duration.between(now, until);
        return left.compareTo(limit) <= 0
                && left.compareTo(Duration.between(from, until).dividedBy(partOfLifetime)) <= 0;
    }
}
