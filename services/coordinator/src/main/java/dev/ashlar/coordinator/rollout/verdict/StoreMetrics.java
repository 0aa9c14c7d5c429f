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

    private final boolean readable;
    private final Requests requests = new Requests();
    private final Map<String, Double> revisions = new HashMap<>();
    private final Set<String> outcomes = new HashSet<>();
    private final Map<String, Boolean> alarms = new TreeMap<>();
    private long lagEntries = -1;
    private boolean hasReplica;
    private boolean hasLatency;

    private StoreMetrics(boolean readable) {
        this.readable = readable;
    }

    public static StoreMetrics parse(String page) {
        StoreMetrics metrics = new StoreMetrics(true);
        page.lines().map(SERIES::matcher).filter(Matcher::matches).forEach(series -> {
            Map<String, String> labels = new HashMap<>();
            LABEL.matcher(series.group(2)).results().forEach(label -> labels.put(label.group(1), label.group(2)));
            metrics.add(series.group(1), name -> labels.getOrDefault(name, ""), Double.parseDouble(series.group(3)));
        });
        return metrics;
    }

    private void add(String series, UnaryOperator<String> label, double value) {
        hasReplica |= series.startsWith("shard_");
        String kind = label.apply("kind");
        // Locks and watches wait for other clients, so their latency says nothing about the store.
        boolean forKeys = !Set.of("lock", "watch", "other").contains(kind);
        String method = label.apply("api") + " " + label.apply("method");
        List<String> methods = forKeys ? List.of(method, Requests.KEYS) : List.of(method);
        switch (series) {
            case "requests_total" -> {
                String outcome = label.apply("outcome");
                if (forKeys) {
                    outcomes.add(outcome);
                }
                // Clients contend for locks, and anybody may request a path that does not exist.
                boolean mayRefuse = kind.equals("lock") || method.endsWith(" other");
                methods.forEach(each -> requests.addOutcome(each, outcome, mayRefuse, value));
            }
            case "request_latency_seconds_bucket" -> {
                String bound = label.apply("le").replace("+Inf", "Infinity");
                if (forKeys && bound.matches("Infinity|\\d+(\\.\\d+)?([eE]-?\\d+)?")) {
                    hasLatency |= bound.equals("Infinity");
                    methods.forEach(each -> requests.addBucket(each, Double.parseDouble(bound), value));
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

    /** The applied revision by shard. */
    Map<String, Double> revisions() {
        return revisions;
    }

    long lagEntries() {
        return Math.max(0, lagEntries);
    }
}
