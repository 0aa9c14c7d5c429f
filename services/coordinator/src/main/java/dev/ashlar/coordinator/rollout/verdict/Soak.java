package dev.ashlar.coordinator.rollout.verdict;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import dev.ashlar.coordinator.rollout.verdict.ProbeResult.Outcome;
import dev.ashlar.coordinator.rollout.verdict.Thresholds.Name;

/**
 * The observation of the updated pods during one step of a rollout.
 *
 * <p>A sample is complete when it has all evidence of every pod. The soak runs from one complete sample to a later one,
 * and starts again when a pod is restarted, unready or unhealthy, or has an alarm. Not thread-safe.
 */
public final class Soak {
    /** What earlier soaks of the same revision have shown. */
    public enum Mode {
        /** Nothing that assigns a fault: the updated pods are compared with the old ones. */
        COMPARE,
        /** The same pods have passed under an old leader, and an updated pod leads now. */
        CANARY_LEADS,
        /** The old pods have failed under an old leader, so their failures do not count. An updated pod leads now. */
        OLD_PODS_FAIL;

        boolean judges(PodSample pod) {
            return pod.updated() || this != OLD_PODS_FAIL;
        }
    }

    private record Sample(long atS, List<PodSample> pods) {
        static final Sample NONE = new Sample(0, List.of());
    }

    private final long soakS;
    private final long timeoutS;
    private final Thresholds limits;
    private final Mode mode;
    private final Baseline baseline;
    private final Lag lag;
    private final ProbeTally probes;
    private final Map<String, PodSample> previous = new HashMap<>();
    private Optional<Sample> firstComplete = Optional.empty();
    private Sample lastComplete = Sample.NONE;
    private Sample newest = Sample.NONE;
    private Optional<String> fault = Optional.empty();

    public Soak(long soakS, long timeoutS, Thresholds limits, Mode mode, Baseline baseline) {
        this.soakS = soakS;
        this.timeoutS = timeoutS;
        this.limits = limits;
        this.mode = mode;
        this.baseline = baseline;
        this.lag = new Lag(limits);
        this.probes = new ProbeTally(mode);
    }

    /** @param atS seconds since the step began */
    public void add(long atS, List<PodSample> pods) {
        newest = new Sample(atS, pods);
        for (PodSample pod : pods) {
            PodSample before = previous.getOrDefault(pod.name(), pod);
            previous.put(pod.name(), pod);
            fault = fault.or(() -> podFault(before, pod));
            if (interrupts(before, pod)) {
                firstComplete = Optional.empty();
                lag.restart();
            }
        }
        probes.add(pods);
        fault = fault.or(() -> lag.addEntries(atS, pods));
        if (obstacles().isEmpty()) {
            firstComplete = Optional.of(firstComplete.orElse(newest));
            lastComplete = newest;
            fault = fault.or(() -> lag.addRevisions(atS, pods));
        }
    }

    public Verdict verdict() {
        Traffic traffic = traffic();
        Optional<Verdict> ofResponses = probes.verdict()
                .or(() -> traffic.earlyFault().map(Verdict::revert))
                .map(verdict -> withOldPods(verdict, traffic));
        return fault.map(Verdict::revert).or(() -> ofResponses).orElseGet(() -> withoutFault(traffic));
    }

    /** Adds to a rejection whether old pods fail too, as they do under an old leader that fails forwarded requests. */
    private Verdict withOldPods(Verdict verdict, Traffic traffic) {
        boolean oldPodsFail =
                probes.oldPodsFail() || traffic.failingMethodOfOthers().isPresent();
        return verdict.kind() == Verdict.Kind.REVERT
                ? new Verdict(verdict.kind(), verdict.reason(), oldPodsFail)
                : verdict;
    }

    /** The baseline for the next soak. It includes the refused clients of the old pods, which will move to updated ones. */
    public Baseline nextBaseline() {
        return traffic().clients().nextBaseline();
    }

    /** One line for people; empty before the first complete sample. */
    public String figures() {
        return lastComplete.pods().isEmpty() ? "" : traffic().figures() + "; " + probes.figures();
    }

    private Verdict withoutFault(Traffic traffic) {
        String obstacles = obstacles();
        long soakedS = lastComplete.atS() - firstComplete.orElse(lastComplete).atS();
        if (soakedS >= soakS && obstacles.isEmpty()) {
            return withOldPods(traffic.verdict(soakedS, mode), traffic);
        }
        if (newest.atS() - lastComplete.atS() >= timeoutS) {
            boolean oldPodsFail = newest.pods().stream()
                    .anyMatch(pod -> !pod.updated()
                            && pod.metrics().isReadable()
                            && pod.probes().outcome() != Outcome.PASSED);
            return newest.pods().stream()
                    .filter(pod -> pod.updated() && pod.state().equals("unready"))
                    .findFirst()
                    .map(pod -> Verdict.revert(
                            PodSample.because(pod.name() + " is not ready after " + timeoutS + " s", pod.cause())))
                    .orElse(new Verdict(Verdict.Kind.HOLD, "after " + timeoutS + " s, " + obstacles, oldPodsFail));
        }
        if (newest.atS() >= 2 * (timeoutS + soakS)) {
            return Verdict.hold("the soak was interrupted again and again");
        }
        return Verdict.waiting(obstacles.isEmpty() ? "soaking for " + soakS + " s" : obstacles);
    }

    private Traffic traffic() {
        List<PodSample> first = firstComplete.orElse(lastComplete).pods();
        List<PodSample> last = lastComplete.pods();
        return new Traffic(
                Requests.between(first, last, true, StoreMetrics::requests),
                Requests.between(first, last, false, StoreMetrics::requests),
                new ClientTraffic(
                        Requests.between(first, last, true, StoreMetrics::clientRequests),
                        Requests.between(first, last, false, StoreMetrics::clientRequests),
                        baseline,
                        limits),
                newest.pods().stream().anyMatch(pod -> !pod.updated()),
                limits);
    }

    private static boolean interrupts(PodSample before, PodSample pod) {
        return !pod.isReady()
                || !pod.isSameProcess(before)
                || !pod.obstacle().isEmpty()
                || alarm(pod, "").isPresent();
    }

    private static Optional<String> podFault(PodSample before, PodSample pod) {
        if (!pod.runsNewRevision()) {
            return Optional.empty();
        }
        boolean lostReadiness = before.isReady()
                && before.uid().equals(pod.uid())
                && (!pod.isReady() || !pod.readySince().equals(before.readySince()));
        return alarm(pod, "replica_")
                .or(() -> PodSample.crash(pod.name(), pod.state(), pod.restarts(), pod.cause()))
                .or(() -> lostReadiness
                        ? Optional.of(PodSample.lostReadiness(pod.name(), pod.cause()))
                        : Optional.empty());
    }

    private static Optional<String> alarm(PodSample pod, String prefix) {
        return pod.metrics().alarm(prefix).map(name -> pod.name() + " has raised the alarm " + name);
    }

    /** Why the newest sample is not complete; empty if it is. */
    private String obstacles() {
        // A store without any series of a shard can only be a spare if the others report all replicas of every shard.
        Map<String, Long> holders = newest.pods().stream()
                .flatMap(pod -> pod.metrics().revisions().keySet().stream())
                .collect(Collectors.groupingBy(shard -> shard, Collectors.counting()));
        boolean mayBeSpare = !holders.isEmpty()
                && holders.values().stream().allMatch(count -> count >= limits.of(Name.REPLICATION_FACTOR));
        return newest.pods().stream()
                .flatMap(pod -> obstacle(pod, mayBeSpare).stream())
                .collect(Collectors.joining(", "));
    }

    private Optional<String> obstacle(PodSample pod, boolean mayBeSpare) {
        if (!pod.isReady()) {
            return Optional.of(PodSample.describe(pod.name(), pod.state(), pod.cause()));
        }
        if (!pod.metrics().isReadable()) {
            return Optional.of("the metrics of " + pod.name() + " cannot be read");
        }
        return alarm(pod, "")
                .or(() -> lag.obstacle(pod))
                .or(() -> pod.metrics()
                        .missingSeries(pod.updated(), mayBeSpare)
                        .map(series -> "the metrics of " + pod.name() + " lack " + series))
                .or(() -> Optional.of(pod.obstacle()).filter(text -> !text.isEmpty()))
                .or(() -> Optional.of(pod)
                        .filter(probed -> mode.judges(probed) && probed.probes().outcome() != Outcome.PASSED)
                        .map(ProbeTally::describe));
    }
}
