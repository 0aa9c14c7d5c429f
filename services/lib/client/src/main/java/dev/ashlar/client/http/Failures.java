package dev.ashlar.client.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

import dev.ashlar.client.error.UnreachableException;

/** The endpoints at which a call has failed, with the reasons. Not thread-safe. */
public final class Failures {
    private final Map<URI, String> reasons = new LinkedHashMap<>();
    private boolean untrusted;

    void add(URI endpoint, IOException failure) {
        reasons.put(endpoint, reason(failure));
        untrusted |= Tls.untrusted(failure);
    }

    /** Whether the failure happened before any server could have read the request. */
    static boolean neverArrived(IOException failure) {
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLHandshakeException;
    }

    UnreachableException nobody() {
        return new UnreachableException("no server responded: " + this + ".", untrusted);
    }

    @Override
    public String toString() {
        return reasons.isEmpty()
                ? "no time was left for the request"
                : reasons.entrySet().stream()
                        .map(failure -> failure.getKey() + " (" + failure.getValue() + ")")
                        .collect(Collectors.joining(", "));
    }

    /** Why a request has failed, for the user. */
    public static String reason(IOException failure) {
        if (failure instanceof HttpConnectTimeoutException) {
            return "no connection within " + Tls.CONNECT_TIMEOUT.toSeconds() + " s";
        }
        if (failure instanceof HttpTimeoutException) {
            return "no response in time";
        }
        if (failure instanceof ConnectException) {
            boolean unresolved = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                    .anyMatch(UnresolvedAddressException.class::isInstance);
            return unresolved ? "unknown host" : "connection refused";
        }
        return Tls.reason(failure)
                .orElseGet(() -> failure.getMessage() == null ? "connection broken" : failure.getMessage());
    }
}
