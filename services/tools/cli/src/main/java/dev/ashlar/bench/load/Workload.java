package dev.ashlar.bench.load;

import java.util.Locale;

/** The mix of operations that the benchmark's clients send. */
public enum Workload {
    /** Writes only. */
    PUT(0),
    /** Linearizable reads only. */
    GET(100),
    /** 95 % reads and 5 % writes. */
    MIXED(95),
    /** Writes every key once, in order, and ends. Used to populate a cluster before reading. */
    LOAD(0),
    /** Transactions that check that {@value Payload#GROUP} keys of one shard exist, and then put each of them. */
    TXN(0),
    /** Acquires and releases an uncontended lock; the pair counts as one operation. */
    LOCK(0);

    private final int readPercent;

    Workload(int readPercent) {
        this.readPercent = readPercent;
    }

    /** Percentage of operations that are reads. */
    public int readPercent() {
        return readPercent;
    }

    /** The workload's name on the command line and in reports. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
