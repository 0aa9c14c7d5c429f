package dev.ashlar.coordinator.rollout.verdict;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

import dev.ashlar.coordinator.rollout.verdict.Requests.Count;
import dev.ashlar.coordinator.rollout.verdict.Thresholds.Name;

/** Comparison of the requests that the updated pods and the others have served during a soak. */
record Traffic(Requests updated, Requests other, boolean hasOthers, Thresholds limits) {
    private static final String KEYS = Requests.KEYS;

    /** A fault that ends the soak early. A single method has too few requests for that. */
    Optional<String> earlyFault() {
        boolean failsMore = hasOthers
                && updated.count(KEYS, Count.FAILED) >= limits.of(Name.MIN_ERRORS)
                && exceeds(KEYS, Count.FAILED, Name.FAILED_MARGIN);
        if (failsMore || failsOften(updated, KEYS)) {
            return fault(KEYS, Count.FAILED);
        }
        boolean refuses =
                isComparable(KEYS) ? exceeds(KEYS, Count.REFUSED, Name.REFUSED_MARGIN) : nearlyAll(KEYS, Count.REFUSED);
        return refuses ? fault(KEYS, Count.REFUSED) : Optional.empty();
    }

    /** The verdict after a complete soak. */
    Verdict verdict(long soakedS, boolean canaryLeads) {
        // Requests are counted where clients send them, so an updated leader may fail only those of the other pods.
        Optional<Verdict> othersFail = other.methods()
                .filter(method -> failsOften(other, method))
                .findFirst()
                .map(method -> "the other pods " + counted(other, method, Count.FAILED))
                .map(text -> canaryLeads
                        ? Verdict.revert(text)
                        : Verdict.hold(text + ", and an updated leader may be the cause"));
        return firstFault(this::methodFault)
                .or(() -> othersFail)
                .or(() -> firstFault(this::latencyFault))
                .orElseGet(() -> withoutFault(soakedS));
    }

    String figures() {
        return "updated: " + figures(updated) + "; old: " + figures(other);
    }

    private static String figures(Requests side) {
        return side.count(KEYS, Count.ALL) + " requests, " + side.count(KEYS, Count.FAILED) + " failed, p90 "
                + Math.round(1_000 * side.p90(KEYS)) + " ms";
    }

    private Verdict withoutFault(long soakedS) {
        if (isComparable(KEYS)) {
            return Verdict.promote("no regression in " + soakedS + " s");
        }
        if (!hasEnough(updated, KEYS) && limits.of(Name.REQUIRE_TRAFFIC) > 0) {
            return Verdict.hold("the updated pods got " + updated.count(KEYS, Count.ALL)
                    + " requests, which is too few for REQUIRE_TRAFFIC");
        }
        return Verdict.promote("healthy for " + soakedS + " s; "
                + (hasOthers ? "too little traffic to compare" : "no pod of the old version is left to compare with"));
    }

    private Optional<Verdict> firstFault(Function<String, Optional<String>> rule) {
        return updated.methods().map(rule).flatMap(Optional::stream).findFirst().map(Verdict::revert);
    }

    private Optional<String> methodFault(String method) {
        if (failsOften(updated, method)
                && (!failsOften(other, method) || exceeds(method, Count.FAILED, Name.FAILED_MARGIN))) {
            return fault(method, Count.FAILED);
        }
        if (method.equals(KEYS) || !isComparable(method)) {
            return Optional.empty();
        }
        if (exceeds(method, Count.REFUSED, Name.REFUSED_MARGIN)) {
            return fault(method, Count.REFUSED);
        }
        // One client that polls for a missing key can cause many of these responses.
        return nearlyAll(method, Count.NOT_FOUND) && exceeds(method, Count.NOT_FOUND, Name.REFUSED_MARGIN)
                ? fault(method, Count.NOT_FOUND)
                : Optional.empty();
    }

    private Optional<String> latencyFault(String method) {
        double now = updated.p90(method);
        double before = other.p90(method);
        if (!isComparable(method)
                || now <= limits.of(Name.LATENCY_FACTOR) * before
                || now <= before + limits.of(Name.LATENCY_MARGIN)) {
            return Optional.empty();
        }
        return Optional.of("the updated pods have a p90 latency of " + Math.round(1_000 * now) + " ms, the others of "
                + Math.round(1_000 * before) + " ms" + (method.equals(KEYS) ? "" : ", for " + method + " requests"));
    }

    private boolean hasEnough(Requests side, String method) {
        return side.count(method, Count.ALL) >= limits.of(Name.MIN_REQUESTS);
    }

    private boolean isComparable(String method) {
        return hasEnough(updated, method) && hasEnough(other, method);
    }

    private boolean nearlyAll(String method, Count count) {
        return hasEnough(updated, method) && updated.share(method, count) > limits.of(Name.REFUSED_MAX);
    }

    private boolean exceeds(String method, Count count, Name margin) {
        return updated.share(method, count) > other.share(method, count) + limits.of(margin);
    }

    private boolean failsOften(Requests side, String method) {
        return side.count(method, Count.FAILED) >= limits.of(Name.MIN_ERRORS)
                && side.share(method, Count.FAILED) > limits.of(Name.FAILED_MAX);
    }

    private Optional<String> fault(String method, Count count) {
        return Optional.of("the updated pods " + counted(updated, method, count));
    }

    private static String counted(Requests side, String method, Count count) {
        String verb = count == Count.NOT_FOUND
                ? "responded \"not found\" to"
                : count.name().toLowerCase(Locale.ROOT);
        return verb + " " + side.count(method, count) + " of " + side.count(method, Count.ALL) + " "
                + (method + " requests").strip();
    }
}
