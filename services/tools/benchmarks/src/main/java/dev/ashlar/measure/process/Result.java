package dev.ashlar.measure.process;

/**
 * What one target did under one load, in one round or in several.
 *
 * @param p99NanosSum the sum of the rounds' 99th percentiles
 * @param cpuSeconds CPU time of all processes of the cluster, coordinators included
 * @param allocatedBytes see {@link Cluster#allocatedBytes}; NaN where that is not measured
 */
public record Result(
        int rounds,
        double seconds,
        long operations,
        long failed,
        long p99NanosSum,
        double cpuSeconds,
        double allocatedBytes) {
    public Result plus(Result other) {
        return new Result(
                rounds + other.rounds,
                seconds + other.seconds,
                operations + other.operations,
                failed + other.failed,
                p99NanosSum + other.p99NanosSum,
                cpuSeconds + other.cpuSeconds,
                allocatedBytes + other.allocatedBytes);
    }

    public double perSecond() {
        return operations / seconds;
    }

    public double p99Millis() {
        return p99NanosSum / 1e6 / rounds;
    }

    public double cpuMicros() {
        return cpuSeconds * 1e6 / operations;
    }

    public double allocatedKib() {
        return allocatedBytes / 1024 / operations;
    }
}
