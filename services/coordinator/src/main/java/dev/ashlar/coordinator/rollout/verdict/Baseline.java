package dev.ashlar.coordinator.rollout.verdict;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The share of the clients' requests that the whole cluster refused under the current revision.
 *
 * @param shares by method; a method with too few requests has none
 */
public record Baseline(Map<String, Double> shares) {
    public static final Baseline NONE = new Baseline(Map.of());

    private static final Pattern ENTRY = Pattern.compile("([\\w ]*)=(\\d\\.\\d+(?:E-\\d+)?)");

    public Baseline {
        shares = Map.copyOf(shares);
    }

    /** Reads {@link #text}, and ignores anything else. */
    public static Baseline parse(String text) {
        return new Baseline(ENTRY.matcher(text)
                .results()
                .collect(
                        Collectors.toMap(entry -> entry.group(1), entry -> Double.valueOf(entry.group(2)), Math::max)));
    }

    /** Such as {@code =0.1,etcd Put=0.0,http put=0.25}. The entry without a name is for all requests for keys. */
    public String text() {
        return shares.keySet().stream()
                .sorted()
                .map(method -> method + "=" + shares.get(method))
                .collect(Collectors.joining(","));
    }
}
