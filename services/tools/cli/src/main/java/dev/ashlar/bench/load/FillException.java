package dev.ashlar.bench.load;

/** Thrown when the benchmark workload that writes every key once gives up, because a write keeps failing. */
public final class FillException extends RuntimeException {
    private final int outcome;

    FillException(int outcome) {
        super("the benchmark has stopped, because a key could not be written (last error: " + Outcome.words(outcome)
                + "). Keys that were already written stay. Check the endpoints, and that the token may write");
        this.outcome = outcome;
    }

    /** Whether the server rejected the write for its credentials, with HTTP status 401 or 403. */
    public boolean isDenied() {
        return Outcome.isDenied(outcome);
    }
}
