package dev.ashlar.coordinator.rollout.verdict;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Request counters and latency histograms by method, such as {@code etcd LeaseGrant}. */
final class Requests {
    /** In place of a method: all requests for keys together. */
    static final String KEYS = "";

    enum Count {
        ALL,
        FAILED,
        /** Refused, throttled, or with a failed precondition. */
        REFUSED,
        NOT_FOUND
    }

    private record Counter(String method, Count count) {}

    private record Bucket(String method, double bound) {}

    private final Map<Counter, Double> counters = new HashMap<>();
    private final Map<Bucket, Double> buckets = new HashMap<>();

    /** The increase on one side between two samples. */
    static Requests between(
            List<PodSample> first, List<PodSample> last, boolean updated, Function<StoreMetrics, Requests> counted) {
        Requests increase = new Requests();
        last.stream()
                .filter(pod -> pod.updated() == updated)
                .forEach(pod -> increase.add(counted.apply(pod.metrics()), 1));
        first.stream()
                .filter(pod -> pod.updated() == updated)
                .forEach(pod -> increase.add(counted.apply(pod.metrics()), -1));
        return increase;
    }

    void add(Requests other, int sign) {
        other.counters.forEach((counter, value) -> counters.merge(counter, sign * value, Double::sum));
        other.buckets.forEach((bucket, value) -> buckets.merge(bucket, sign * value, Double::sum));
    }

    void addOutcome(String method, String outcome, boolean mayRefuse, double value) {
        Count count =
                switch (outcome) {
                    case "unavailable", "unknown", "error" -> Count.FAILED;
                    case "refused", "throttled", "precondition" -> mayRefuse ? Count.ALL : Count.REFUSED;
                    case "not_found" -> mayRefuse ? Count.ALL : Count.NOT_FOUND;
                    default -> Count.ALL;
                };
        Stream.of(Count.ALL, count)
                .distinct()
                .forEach(each -> counters.merge(new Counter(method, each), value, Double::sum));
    }

    void addBucket(String method, double bound, double value) {
        buckets.merge(new Bucket(method, bound), value, Double::sum);
    }

    /** The methods, with {@link #KEYS} first. */
    Stream<String> methods() {
        return counters.keySet().stream().map(Counter::method).distinct().sorted();
    }

    /** Never negative, although a probe without a response is subtracted even if the store has not counted it. */
    long count(String method, Count count) {
        return Math.max(0, Math.round(counters.getOrDefault(new Counter(method, count), 0.0)));
    }

    double share(String method, Count count) {
        return (double) count(method, count) / Math.max(1, count(method, Count.ALL));
    }

    boolean hasEnough(String method, Thresholds limits) {
        return count(method, Count.ALL) >= limits.of(Thresholds.Name.MIN_REQUESTS);
    }

    /** Such as "refused 5 of 60 http put requests". */
    String describe(String method, Count count) {
        String verb = count == Count.NOT_FOUND
                ? "responded \"not found\" to"
                : count.name().toLowerCase(Locale.ROOT);
        return verb + " " + count(method, count) + " of " + count(method, Count.ALL) + " "
                + (method + " requests").strip();
    }

    /** In seconds, interpolated within a bucket as by Prometheus. */
    double p90(String method) {
        double rank = 0.9 * buckets.getOrDefault(new Bucket(method, Double.POSITIVE_INFINITY), 0.0);
        List<Bucket> ascending = buckets.keySet().stream()
                .filter(bucket -> rank > 0 && bucket.method().equals(method) && Double.isFinite(bucket.bound()))
                .sorted(Comparator.comparingDouble(Bucket::bound))
                .toList();
        double low = 0;
        double below = 0;
        for (Bucket bucket : ascending) {
            double within = buckets.get(bucket);
            if (within >= rank) {
                return low + (bucket.bound() - low) * (rank - below) / (within - below);
            }
            low = bucket.bound();
            below = within;
        }
        return low;
    }
}
