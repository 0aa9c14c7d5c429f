package dev.ashlar.coordinator.rollout.verdict;

import java.util.Optional;
import java.util.function.Function;

import dev.ashlar.coordinator.rollout.verdict.Requests.Count;
import dev.ashlar.coordinator.rollout.verdict.Thresholds.Name;

/**
 * Comparison of the requests that the updated pods and the others have served during a soak. Errors and latency include
 * the probes; everything else is judged by {@link ClientTraffic}.
 */
record Traffic(Requests updated, Requests other, ClientTraffic clients, boolean hasOthers, Thresholds limits) {
    private static final String KEYS = Requests.KEYS;

    /** A fault that ends the soak early. A single method has too few requests for that. */
    Optional<String> earlyFault() {
        boolean failsMore =
                hasOthers && updated.count(KEYS, Count.FAILED) >= limits.of(Name.MIN_ERRORS) && exceedsMargin(KEYS);
        if (failsMore || failsOften(updated, KEYS)) {
            return failures(KEYS);
        }
        return clients.refusals(KEYS);
    }

    /** The verdict after a complete soak. */
    Verdict verdict(long soakedS, Soak.Mode mode) {
        // Requests are counted where clients send them, so an updated leader may fail only those of the other pods.
        Optional<Verdict> othersFail = failingMethodOfOthers()
                .filter(method -> mode != Soak.Mode.OLD_PODS_FAIL)
                .map(method -> "the other pods " + other.describe(method, Count.FAILED))
                .map(text -> mode == Soak.Mode.CANARY_LEADS
                        ? Verdict.revert(text)
                        : Verdict.holdForOldPods(text + ", and an updated leader may be the cause"));
        return firstFault(this::methodFault)
                .or(() -> othersFail)
                .or(() -> firstFault(this::latencyFault))
                .or(() -> clients.methodWithoutSuccess().map(Verdict::hold))
                .orElseGet(() -> withoutFault(soakedS));
    }

    Optional<String> failingMethodOfOthers() {
        return other.methods().filter(method -> failsOften(other, method)).findFirst();
    }

    String figures() {
        return "updated: " + figures(updated, clients.updated()) + "; old: " + figures(other, clients.other());
    }

    private static String figures(Requests side, Requests ofClients) {
        return ofClients.count(KEYS, Count.ALL) + " requests, " + ofClients.count(KEYS, Count.FAILED) + " failed, p90 "
                + Math.round(1_000 * side.p90(KEYS)) + " ms";
    }

    private Verdict withoutFault(long soakedS) {
        if (clients.isComparable(KEYS)) {
            return Verdict.promote("no regression in " + soakedS + " s");
        }
        if (!clients.updated().hasEnough(KEYS, limits) && limits.of(Name.REQUIRE_TRAFFIC) > 0) {
            return Verdict.hold("the updated pods got " + clients.updated().count(KEYS, Count.ALL)
                    + " requests, which is too few for REQUIRE_TRAFFIC");
        }
        return Verdict.promote("healthy for " + soakedS + " s; "
                + (hasOthers ? "too little traffic to compare" : "no pod of the old version is left to compare with"));
    }

    private Optional<Verdict> firstFault(Function<String, Optional<String>> rule) {
        return updated.methods().map(rule).flatMap(Optional::stream).findFirst().map(Verdict::revert);
    }

    private Optional<String> methodFault(String method) {
        if (failsOften(updated, method) && (!failsOften(other, method) || exceedsMargin(method))) {
            return failures(method);
        }
        return clients.refusals(method).or(() -> clients.missingKeys(method));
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

    private boolean isComparable(String method) {
        return updated.hasEnough(method, limits) && other.hasEnough(method, limits);
    }

    private boolean exceedsMargin(String method) {
        return updated.share(method, Count.FAILED) > other.share(method, Count.FAILED) + limits.of(Name.FAILED_MARGIN);
    }

    private boolean failsOften(Requests side, String method) {
        return side.count(method, Count.FAILED) >= limits.of(Name.MIN_ERRORS)
                && side.share(method, Count.FAILED) > limits.of(Name.FAILED_MAX);
    }

    private Optional<String> failures(String method) {
        return Optional.of("the updated pods " + updated.describe(method, Count.FAILED));
    }
}
