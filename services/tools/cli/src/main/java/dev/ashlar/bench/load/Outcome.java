package dev.ashlar.bench.load;

/**
 * Result codes of operations, as plain integers to avoid allocation: 0 is success, 100..999 an HTTP status, {@value
 * #GRPC} and above a gRPC status, and negative codes are errors that the client detected.
 */
public final class Outcome {
    /** The operation succeeded with the expected response. */
    public static final int OK = 0;
    /** The connection could not be opened or broke. */
    public static final int IO = -1;
    /** No response arrived within the timeout. */
    public static final int TIMEOUT = -2;
    /** The response has unexpected content, such as a missing key or a value of the wrong size. */
    public static final int WRONG_ANSWER = -3;
    /** The server's response violates the protocol. */
    public static final int PROTOCOL = -4;
    /** Offset that is added to a gRPC status code, to keep it distinct from HTTP statuses in a result code. */
    public static final int GRPC = 1000;

    private Outcome() {}

    static boolean isDenied(int outcome) {
        return outcome == 401 || outcome == 403;
    }

    /** Describes an outcome code for reports, such as "timeout" or "http 503". */
    public static String words(int outcome) {
        return switch (outcome) {
            case OK -> "ok";
            case IO -> "connection";
            case TIMEOUT -> "timeout";
            case WRONG_ANSWER -> "wrong answer";
            case PROTOCOL -> "protocol";
            default -> outcome >= GRPC ? "grpc " + (outcome - GRPC) : "http " + outcome;
        };
    }
}
