package dev.ashlar.cli.bench;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpTimeoutException;
import java.util.Set;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.migrate.Grpc;
import dev.ashlar.client.error.AshlarException;

/** A failed operation of the benchmark. */
final class Failure extends Exception {
    private static final long serialVersionUID = 1;
    private static final Set<String> DENIED = Set.of("http 401", "http 403", "grpc 7", "grpc 16");

    private final String kind;
    private final boolean isFinal;

    private Failure(String kind, String detail, boolean isFinal) {
        super(detail, null, false, false);
        this.kind = kind;
        this.isFinal = isFinal;
    }

    /** The Java client has already retried whatever a retry can fix. */
    static Failure of(AshlarException failed) {
        return new Failure(failed.status() > 0 ? "http " + failed.status() : failed.code(), failed.getMessage(), true);
    }

    static Failure of(IOException failed) {
        String kind =
                switch (failed) {
                    case Grpc.StatusException status -> "grpc " + status.code();
                    case InterruptedIOException _, HttpTimeoutException _ -> "timeout";
                    default -> "connection";
                };
        return new Failure(kind, kind + (failed.getMessage() == null ? "" : ": " + failed.getMessage()), false);
    }

    static Failure ofStatus(int status) {
        return new Failure("http " + status, "HTTP status " + status, false);
    }

    static Failure wrongResponse(String detail) {
        return new Failure("wrong response", detail, true);
    }

    /** The name under which the table counts this failure, such as {@code timeout} or {@code http 503}. */
    String kind() {
        return kind;
    }

    boolean allowsRetry() {
        return !isFinal && !DENIED.contains(kind);
    }

    /** Returns the error that ends the command because of this failure. */
    CliException endsCommand(String reason) {
        return new CliException(
                DENIED.contains(kind) || kind.equals("wrong response") ? ExitCode.REFUSED : ExitCode.UNREACHABLE,
                "the benchmark has stopped, because " + reason + " (" + getMessage() + "). Keys that were already"
                        + " written stay. Check the endpoints, --cacert, and that the token may write");
    }
}
