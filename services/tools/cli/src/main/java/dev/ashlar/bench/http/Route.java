package dev.ashlar.bench.http;

/** Chooses the server for each operation. Called on event loop threads. */
interface Route {
    /** Returns the index of the server that gets the request for the benchmark key with index {@code key}. */
    int memberFor(int key);

    /** Reports a failed operation, which may mean that the server {@code member} is down or no longer the leader. */
    void failed(int member, int outcome);
}
