package dev.ashlar.bench.http;

/** Chooses the server for each operation. Called on event loop threads. */
interface Route {
    /** Returns the index of the server for a key, in {@code 0..members-1}. */
    int memberFor(int key);

    /** Reports a failed operation, which may mean that the server {@code member} is down or no longer the leader. */
    void failed(int member, int outcome);
}
