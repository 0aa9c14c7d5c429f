package dev.ashlar.coordinator.rollout.verdict;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

import dev.ashlar.coordinator.rollout.verdict.Requests.Count;

/**
 * Measures the {@link Baseline} before the first pod is replaced. A rollout may wait for hours, so the result is that of
 * the last complete window. Not thread-safe.
 */
public final class BaselineMeter {
    private final long windowMs;
    private final Thresholds limits;
    private final Map<String, PodSample> previous = new HashMap<>();
    private Requests requests = new Requests();
    private OptionalLong beganMs = OptionalLong.empty();
    private Optional<Baseline> baseline = Optional.empty();

    public BaselineMeter(long windowS, Thresholds limits) {
        this.windowMs = 1_000 * windowS;
        this.limits = limits;
    }

    public void add(long nowMs, List<PodSample> pods) {
        pods.stream().filter(pod -> pod.metrics().isReadable()).forEach(this::add);
        beganMs = OptionalLong.of(beganMs.orElse(nowMs));
        if (nowMs - beganMs.getAsLong() >= windowMs) {
            // A pod that serves without metrics may have the very clients that are refused.
            boolean isWhole = pods.stream().allMatch(pod -> !pod.isReady() || previous.containsKey(pod.name()));
            baseline = Optional.of(isWhole ? shares() : Baseline.NONE);
            requests = new Requests();
            beganMs = OptionalLong.of(nowMs);
        }
    }

    private void add(PodSample pod) {
        PodSample before = previous.put(pod.name(), pod);
        if (before != null && pod.isSameProcess(before)) {
            requests.add(pod.metrics().clientRequests(), 1);
            requests.add(before.metrics().clientRequests(), -1);
        }
    }

    private Baseline shares() {
        return new Baseline(requests.methods()
                .filter(method -> requests.hasEnough(method, limits) || isAlwaysRefused(method))
                .collect(Collectors.toMap(method -> method, method -> requests.share(method, Count.REFUSED))));
    }

    /** A slow client, such as a candidate that retries a conditional put, has enough requests only in a long soak. */
    private boolean isAlwaysRefused(String method) {
        return requests.count(method, Count.REFUSED) >= limits.of(Thresholds.Name.MIN_ERRORS)
                && requests.share(method, Count.REFUSED) >= 1;
    }

    /** Empty until the first window has ended. */
    public Optional<Baseline> baseline() {
        return baseline;
    }
}
