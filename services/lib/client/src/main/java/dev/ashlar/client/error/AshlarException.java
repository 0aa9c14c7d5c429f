package dev.ashlar.client.error;

import java.util.Optional;

import dev.ashlar.common.error.ErrorCode;

/** Thrown when a call fails. {@link #code} identifies the error, and {@link #detail} explains it. */
public class AshlarException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String code;
    private final String detail;
    private final int status;

    /**
     * Creates an exception.
     *
     * @param code a code of the API, {@code http_N} for a response that has none, or a code of this client:
     *     {@code unreachable}, {@code not_understood}, {@code interrupted}, {@code lost}, {@code expired} or
     *     {@code incomplete}
     * @param status the HTTP status, or 0 if there was no response
     */
    public AshlarException(String code, int status, String detail) {
        super(detail.isEmpty() ? code : code + ": " + detail);
        this.code = code;
        this.detail = detail;
        this.status = status;
    }

    /** Returns the exception for an argument that is not valid, so that no request was sent. */
    public static AshlarException notSent(ErrorCode code, String detail) {
        return new AshlarException(code.code(), 0, detail);
    }

    /** Returns the stable code, such as {@code cross_shard}. */
    public final String code() {
        return code;
    }

    /** Returns the code as a constant, or empty if it is no code of the API that this version knows. */
    public final Optional<ErrorCode> known() {
        for (ErrorCode each : ErrorCode.values()) {
            if (each.code().equals(code)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** Returns an explanation for people. */
    public final String detail() {
        return detail;
    }

    /** Returns the HTTP status, or 0 if there was no response. */
    public final int status() {
        return status;
    }
}
