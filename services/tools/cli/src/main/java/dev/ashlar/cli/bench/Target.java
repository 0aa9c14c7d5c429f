package dev.ashlar.cli.bench;

import java.util.List;

/** The operations of the benchmark in one API. Each call blocks until its response has arrived. Thread-safe. */
interface Target extends AutoCloseable {
    void put(String key, byte[] value) throws Failure, InterruptedException;

    /** Reads a key linearizably, and returns the size of its value, or -1 if the key does not exist. */
    int get(String key) throws Failure, InterruptedException;

    /** Puts all keys in one transaction if all of them exist, and returns whether they did. */
    boolean update(List<String> keys, List<byte[]> values) throws Failure;

    /** Acquires a lock without waiting, and releases it. Returns false if another owner held the lock. */
    boolean lockAndRelease(String name) throws Failure;

    @Override
    void close();
}
