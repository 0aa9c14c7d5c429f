package dev.ashlar.store.etcd.admin;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.common.query.Sizes;
import dev.ashlar.etcd.proto.KeyspaceEntry;

/**
 * Limits of a keyspace as a file declares them: a size, a rate, or both with a blank between, such as {@code 2GiB 500/s}.
 * What is missing is 0.
 *
 * @param quotaBytes 0 for none
 * @param requestsPerS 0 for the default
 */
record DeclaredLimits(long quotaBytes, int requestsPerS) {
    private static final Pattern WITH_RATE = Pattern.compile("(?:(.*)\\s)?([1-9]\\d{0,6})/s");

    boolean areThoseOf(KeyspaceEntry keyspace) {
        return keyspace.getQuotaBytes() == quotaBytes && keyspace.getRequestsPerS() == requestsPerS;
    }

    /** The limits in a text; empty when it has anything else. */
    static Optional<DeclaredLimits> of(String text) {
        Matcher parts = WITH_RATE.matcher(text);
        boolean hasRate = parts.matches();
        String quota = hasRate ? Objects.requireNonNullElse(parts.group(1), "").strip() : text;
        OptionalLong quotaBytes = quota.isEmpty() ? OptionalLong.of(0) : Sizes.bytes(quota);
        return quotaBytes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new DeclaredLimits(quotaBytes.getAsLong(), hasRate ? Integer.parseInt(parts.group(2)) : 0));
    }
}
