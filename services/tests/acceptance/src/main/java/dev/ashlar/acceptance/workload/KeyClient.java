package dev.ashlar.acceptance.workload;

import java.time.Duration;

import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.Outcome;

/** Client of one API that executes the calls of a history. Thread-safe. */
public interface KeyClient {
    /** Sends one request to the store at {@code url}, and waits for the response for at most {@code timeout}. */
    Outcome send(String url, String key, Call call, Duration timeout) throws InterruptedException;
}
