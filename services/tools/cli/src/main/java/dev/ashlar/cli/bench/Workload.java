package dev.ashlar.cli.bench;

import java.util.Locale;

/** The mix of operations that the benchmark's clients send. */
enum Workload {
    PUT,
    /** Linearizable reads. */
    GET,
    /** 95 % reads and 5 % writes. */
    MIXED,
    /** Writes every key once, in order, and ends. */
    LOAD,
    /** Transactions that check that the keys of a {@linkplain Payload#groupOf group} exist, and put each of them. */
    TXN,
    /** Acquires and releases an uncontended lock; the pair counts as one operation. */
    LOCK;

    /** The workload's name on the command line and in reports. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
