package dev.ashlar.node.job;

/** A request to the API failed in a way that a retry cannot fix; the message says why and is printed by the Job. */
final class ApiFailure extends Exception {
    private static final long serialVersionUID = 1;

    ApiFailure(String message) {
        super(message);
    }
}
