package dev.ashlar.coordinator.rollout.verdict;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The series of a store's {@code /q/metrics} that a verdict needs. Not changed after {@link #parse}. */
public final class StoreMetrics {
    public static final StoreMetrics UNREADABLE = new StoreMetrics(false);

    private static final Pattern SERIES = Pattern.compile("ashlar_(\\w+)\\{(.*)} (\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final List<String> OUTCOMES = List.of("ok", "refused", "unavailable", "unknown", "error");

    /** The labels of one series of {@code ashlar_requests_total}; {@code method} begins with the API. */
    public record Series(String method, String kind, String outcome) {
        /** Locks and watches wait for other clients, so their latency says nothing about the store. */
        boolean isForKeys() {
            return !Set.of("lock", "watch", "other").contains(kind);
        }

        List<String> methods() {
            return isForKeys() ? List.of(method, Requests.KEYS) : List.of(method);
        }

        void addTo(Requests requests, double value) {
            // Clients contend for locks, and anybody may request a path that does not exist.
            boolean mayRefuse = kind.equals("lock") || method.endsWith(" other");
            methods().forEach(each -> requests.addOutcome(each, outcome, mayRefuse, value));
        }
    }

    private final boolean readable;
    private final Requests requests = new Requests();
    private final Requests clientRequests = new Requests();
    private final Map<String, Double> revisions = new HashMap<>();
    private final Set<String> outcomes = new HashSet<>();
    private final Map<String, Boolean> alarms = new TreeMap<>();
    private long lagEntries = -1;
    private boolean hasReplica;
    private boolean hasLatency;

    private StoreMetrics(boolean readable) {
        this.readable = readable;
    }

    /** @param probes the requests that this coordinator has sent to the store so far */
    public static StoreMetrics parse(String page, Map<Series, Long> probes) {
        StoreMetrics metrics = new StoreMetrics(true);
        page.lines().map(SERIES::matcher).filter(Matcher::matches).forEach(series -> {
            Map<String, String> labels = new HashMap<>();
            LABEL.matcher(series.group(2)).results().forEach(label -> labels.put(label.group(1), label.group(2)));
            metrics.add(series.group(1), name -> labels.getOrDefault(name, ""), Double.parseDouble(series.group(3)));
        });
        // Only the increase between two pages has a meaning, so the two counts may have begun at different times.
        probes.forEach((series, count) -> series.addTo(metrics.clientRequests, -count.doubleValue()));
        return metrics;
    }

    private void add(String series, UnaryOperator<String> label, double value) {
        hasReplica |= series.startsWith("shard_");
        Series labels = new Series(
                label.apply("api") + " " + label.apply("method"), label.apply("kind"), label.apply("outcome"));
        switch (series) {
            case "requests_total" -> {
                if (labels.isForKeys()) {
                    outcomes.add(labels.outcome());
                }
                labels.addTo(requests, value);
                labels.addTo(clientRequests, value);
            }
            case "request_latency_seconds_bucket" -> {
                String bound = label.apply("le").replace("+Inf", "Infinity");
                if (labels.isForKeys() && bound.matches("Infinity|\\d+(\\.\\d+)?([eE]-?\\d+)?")) {
                    hasLatency |= bound.equals("Infinity");
                    labels.methods().forEach(each -> requests.addBucket(each, Double.parseDouble(bound), value));
                }
            }
            case "alarm" -> alarms.merge(label.apply("name"), value > 0, Boolean::logicalOr);
            case "shard_lag_entries" -> lagEntries = Math.max(lagEntries, (long) value);
            case "shard_revision" -> revisions.put(label.apply("shard"), value);
            default -> {
                // No rule needs this series.
            }
        }
    }

    /**
     * The first series that the verdict needs and the page lacks. A store exports its counters from its start, so a
     * missing counter never means that there is no traffic.
     */
    Optional<String> missingSeries(boolean updated, boolean mayBeSpare) {
        for (String outcome : OUTCOMES) {
            if (!outcomes.contains(outcome)) {
                return Optional.of("ashlar_requests_total{outcome=\"" + outcome + "\"}");
            }
        }
        if (!hasLatency) {
            return Optional.of("ashlar_request_latency_seconds_bucket");
        }
        if (revisions.isEmpty() && (hasReplica || !mayBeSpare)) {
            return Optional.of("ashlar_shard_revision");
        }
        if (updated && !revisions.isEmpty() && lagEntries < 0) {
            return Optional.of("ashlar_shard_lag_entries");
        }
        return updated && !alarms.containsKey("replica_damaged")
                ? Optional.of("ashlar_alarm{name=\"replica_damaged\"}")
                : Optional.empty();
    }

    public boolean isReadable() {
        return readable;
    }

    /** A raised alarm whose name has this prefix. */
    Optional<String> alarm(String prefix) {
        return alarms.keySet().stream()
                .filter(name -> alarms.get(name) && name.startsWith(prefix))
                .findFirst();
    }

    Requests requests() {
        return requests;
    }

    /** The counters without the probes. */
    Requests clientRequests() {
        return clientRequests;
    }

    /** The applied revision by shard. */
    Map<String, Double> revisions() {
        return revisions;
    }

    long lagEntries() {
        return Math.max(0, lagEntries);
    }
}
