package dev.ashlar.bench;

import java.util.List;

import picocli.CommandLine.Option;

import dev.ashlar.bench.load.KeyChoice;
import dev.ashlar.bench.load.Payload;
import dev.ashlar.bench.load.Workload;

/** Command-line options shared by all commands that generate load. */
public final class LoadOptions {
    /** The prefix of every key that a benchmark writes. */
    public static final String KEY_PREFIX = "bench/";

    /** The probability distribution from which keys are chosen. */
    public enum Keys {
        UNIFORM,
        ZIPF
    }

    @Option(
            names = "--value-bytes",
            paramLabel = "BYTES",
            defaultValue = "256",
            description = "Size of values (default ${DEFAULT-VALUE}).")
    int valueBytes;

    @Option(
            names = "--key-bytes",
            paramLabel = "BYTES",
            defaultValue = "24",
            description = "Size of keys (default ${DEFAULT-VALUE}).")
    int keyBytes;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "20000",
            description = "Number of keys (default ${DEFAULT-VALUE}).")
    int keys;

    @Option(
            names = "--choice",
            paramLabel = "WORD",
            defaultValue = "uniform",
            description = "How keys are drawn: uniform, zipf (default ${DEFAULT-VALUE}).")
    Keys choice;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "Time before counting (default ${DEFAULT-VALUE}).")
    int warmUpSeconds;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Time counted (default ${DEFAULT-VALUE}).")
    int seconds;

    @Option(
            names = "--threads",
            paramLabel = "N",
            defaultValue = "1",
            description = "Client threads (default ${DEFAULT-VALUE}).")
    int threads;

    /** Duration of the warm-up before the measurement, in seconds. */
    public int warmUpSeconds() {
        return warmUpSeconds;
    }

    /** Duration of the measurement, in seconds. */
    public int seconds() {
        return seconds;
    }

    public int threads() {
        return threads;
    }

    /** Number of distinct keys. */
    public int keys() {
        return keys;
    }

    public int keyBytes() {
        return keyBytes;
    }

    public int valueBytes() {
        return valueBytes;
    }

    /** Generates the keys and values of a benchmark run. */
    public Payload payload() {
        return Payload.of(KEY_PREFIX, keys, keyBytes, valueBytes, 42);
    }

    /**
     * Generates the benchmark's keys and values. If the workloads include transactions, the keys come in groups that
     * hash to the same shard, and the key count is rounded up to whole groups.
     */
    public Payload payload(List<Workload> workloads) {
        int groups = (keys + Payload.GROUP - 1) / Payload.GROUP;
        return workloads.contains(Workload.TXN)
                ? Payload.grouped(KEY_PREFIX, groups, keyBytes, valueBytes, 42)
                : payload();
    }

    /** Returns the key distribution that {@code --choice} selects. */
    public KeyChoice keyChoice() {
        return switch (choice) {
            case UNIFORM -> new KeyChoice.Uniform(keys);
            case ZIPF -> new KeyChoice.Zipf(keys);
        };
    }
}
