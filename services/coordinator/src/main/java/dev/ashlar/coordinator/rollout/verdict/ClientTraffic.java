package dev.ashlar.coordinator.rollout.verdict;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.coordinator.rollout.verdict.Requests.Count;
import dev.ashlar.coordinator.rollout.verdict.Thresholds.Name;

/** The rules for responses that a client can cause as well as a store, on the requests of a soak without the probes. */
record ClientTraffic(Requests updated, Requests other, Baseline baseline, Thresholds limits) {
    /**
     * The part of the updated pods' additional refusals that must be new in the cluster. A faulty revision gives 1, and a
     * refused client that has moved gives 0. A fixed margin would miss a canary that gets few of the requests.
     */
    private static final double NEW_PART_MIN = 0.5;

    Optional<String> refusals(String method) {
        Double before = baseline.shares().get(method);
        if (before == null
                || !exceeds(method, Count.REFUSED)
                || !(isComparable(method) || nearlyAll(method, Count.REFUSED))) {
            return Optional.empty();
        }
        double additional = updated.count(method, Count.REFUSED)
                - other.share(method, Count.REFUSED) * updated.count(method, Count.ALL);
        double rise = total(method, Count.REFUSED) - before * total(method, Count.ALL);
        return rise > NEW_PART_MIN * additional
                ? Optional.of(describe(method, Count.REFUSED) + "; before, the cluster refused "
                        + Math.round(100 * before) + " %")
                : Optional.empty();
    }

    /** One client that polls for a missing key can cause many of these responses. */
    Optional<String> missingKeys(String method) {
        boolean isFault = !method.equals(Requests.KEYS)
                && isComparable(method)
                && nearlyAll(method, Count.NOT_FOUND)
                && exceeds(method, Count.NOT_FOUND);
        return isFault ? Optional.of(describe(method, Count.NOT_FOUND)) : Optional.empty();
    }

    /** A method that never succeeds, without evidence of whether the revision or a client is the cause. */
    Optional<String> methodWithoutSuccess() {
        return updated.methods()
                .sorted(Comparator.comparing(Requests.KEYS::equals))
                .filter(method -> neverSucceeds(updated, method))
                .flatMap(method -> doubt(method).map(why -> describe(method, Count.REFUSED) + why).stream())
                .findFirst();
    }

    private Optional<String> doubt(String method) {
        Double before = baseline.shares().get(method);
        if (before == null) {
            return Optional.of(", and there were too few such requests before the rollout to compare with");
        }
        return neverSucceeds(other, method) && before + limits.of(Name.REFUSED_MARGIN) < 1
                ? Optional.of(", as did the other pods, and an updated leader may be the cause")
                : Optional.empty();
    }

    Baseline nextBaseline() {
        Map<String, Double> shares = new HashMap<>(baseline.shares());
        shares.replaceAll((method, before) -> other.hasEnough(method, limits)
                ? Math.max(before, (double) other.count(method, Count.REFUSED) / total(method, Count.ALL))
                : before);
        return new Baseline(shares);
    }

    boolean isComparable(String method) {
        return updated.hasEnough(method, limits) && other.hasEnough(method, limits);
    }

    private boolean neverSucceeds(Requests side, String method) {
        return side.hasEnough(method, limits)
                && side.count(method, Count.REFUSED) + side.count(method, Count.FAILED)
                        >= side.count(method, Count.ALL);
    }

    private boolean nearlyAll(String method, Count count) {
        return updated.hasEnough(method, limits) && updated.share(method, count) > limits.of(Name.REFUSED_MAX);
    }

    private boolean exceeds(String method, Count count) {
        return updated.share(method, count) > other.share(method, count) + limits.of(Name.REFUSED_MARGIN);
    }

    private long total(String method, Count count) {
        return updated.count(method, count) + other.count(method, count);
    }

    private String describe(String method, Count count) {
        return "the updated pods " + updated.describe(method, count);
    }
}
