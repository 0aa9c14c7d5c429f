package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import org.jboss.logging.Logger;

import dev.ashlar.coordinator.rollout.probe.ProbeTarget;
import dev.ashlar.coordinator.rollout.probe.Probes;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.coordinator.rollout.verdict.ProbeResult;
import dev.ashlar.coordinator.rollout.verdict.StoreMetrics;

/** Scrapes and probes all ready stores in parallel, and keeps the probes' keyspace only while it is needed. */
final class Sampler {
    private static final Logger LOG = Logger.getLogger(Sampler.class);

    private interface PodTask {
        PodSample run(Pod pod) throws InterruptedException;
    }

    private final Probes probes;
    private boolean keyspaceCreated;
    private boolean keyspaceDeleted;
    private boolean keyspaceMissed;

    Sampler(Probes probes) {
        this.probes = probes;
    }

    /** Called while another coordinator leads, which may create or delete the keyspace. */
    void forgetKeyspace() {
        keyspaceCreated = false;
        keyspaceDeleted = false;
    }

    /** Called before a soak, so that the counts of replaced pods do not pile up. */
    void forgetProbes() {
        probes.forgetCounts();
    }

    /** The metrics of each pod, without probes. */
    List<PodSample> scrape(StoreSet set, ClusterFacts cluster) throws InterruptedException {
        return inParallel(set, pod -> {
            Optional<ProbeTarget> target = target(pod, cluster);
            StoreMetrics metrics = target.isPresent() ? probes.metrics(target.get()) : StoreMetrics.UNREADABLE;
            return podSample(pod, set, metrics, ProbeResult.notRun(""), "");
        });
    }

    List<PodSample> sample(StoreSet set, ClusterFacts cluster, Trial trial) throws InterruptedException {
        Optional<String> unprepared = prepareKeyspace(reference(set, cluster, trial));
        // No probe is in flight during the scrapes, so the probes can be subtracted exactly.
        List<PodSample> scraped = scrape(set, cluster);
        List<PodSample> samples = inParallel(
                set, pod -> probe(pod, scraped.get(pod.ordinal()).metrics(), set, cluster, trial, unprepared));
        keyspaceMissed = samples.stream().anyMatch(pod -> pod.probes().outcome() == ProbeResult.Outcome.NO_KEYSPACE);
        return samples;
    }

    private static List<PodSample> inParallel(StoreSet set, PodTask task) throws InterruptedException {
        List<Callable<PodSample>> tasks = set.pods().stream()
                .<Callable<PodSample>>map(pod -> () -> task.run(pod))
                .toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(tasks).stream()
                    .map(done -> done.resultNow())
                    .toList();
        }
    }

    private PodSample probe(
            Pod pod, StoreMetrics metrics, StoreSet set, ClusterFacts cluster, Trial trial, Optional<String> unprepared)
            throws InterruptedException {
        // A pod on a lost node stays ready for a while. Its silence is missing evidence, not a failed probe.
        ProbeResult result = metrics.isReadable() && unprepared.isEmpty()
                ? probes.run(
                        target(pod, cluster).orElseThrow(),
                        reference(set, cluster, trial).orElseThrow())
                : ProbeResult.notRun(unprepared.orElse("it does not respond"));
        boolean shouldLead =
                trial.leaders().indexOf(pod.name()) == 0 && !trial.leaders().contains(cluster.leader());
        String obstacle = cluster.unhealthy()
                .getOrDefault(pod.name(), shouldLead ? pod.name() + " does not lead shard 0 yet" : "");
        return podSample(pod, set, metrics, result, obstacle);
    }

    private static PodSample podSample(
            Pod pod, StoreSet set, StoreMetrics metrics, ProbeResult result, String obstacle) {
        return new PodSample(
                pod.name(),
                set.isUpdated(pod),
                pod.state(),
                pod.restarts(),
                pod.cause(),
                pod.uid(),
                pod.readySince(),
                metrics,
                result,
                obstacle);
    }

    /** Returns why there is no keyspace. Once it exists, a failure here must not keep the probes from finding its cause. */
    private Optional<String> prepareKeyspace(Optional<ProbeTarget> reference) throws InterruptedException {
        keyspaceDeleted = false;
        try {
            ProbeTarget store = reference.orElseThrow(() -> new IOException("no store is ready"));
            if (!keyspaceCreated || keyspaceMissed) {
                probes.createKeyspace(store);
                keyspaceCreated = true;
            }
            probes.limitKeyspace(store);
            return Optional.empty();
        } catch (IOException failed) {
            return keyspaceCreated
                    ? Optional.empty()
                    : Optional.of("the probes' keyspace was not created: " + failed.getMessage());
        }
    }

    /** Deletes the keyspace. The next call repeats a failed attempt. */
    void cleanUp(ClusterFacts cluster) throws InterruptedException {
        String address = cluster.addresses().get(cluster.leader());
        if (keyspaceDeleted || address == null) {
            return;
        }
        keyspaceCreated = false;
        try {
            probes.deleteKeyspace(target(address, Pod.missing(0)));
            keyspaceDeleted = true;
        } catch (IOException failed) {
            LOG.debugf("the probes' keyspace was not deleted, will retry: %s", failed.getMessage());
        }
    }

    /** The store that is trusted most: an old one, unless those fail. The lowest ordinal is updated last. */
    private static Optional<ProbeTarget> reference(StoreSet set, ClusterFacts cluster, Trial trial) {
        List<Pod> pods =
                trial.stage() == RolloutStatus.Stage.RETURNING ? set.pods().reversed() : set.pods();
        return pods.stream().flatMap(pod -> target(pod, cluster).stream()).findFirst();
    }

    private static Optional<ProbeTarget> target(Pod pod, ClusterFacts cluster) {
        return Optional.ofNullable(cluster.addresses().get(pod.name()))
                .filter(address -> pod.isReady() && pod.ports().containsKey("management"))
                .map(address -> target(address, pod));
    }

    static ProbeTarget target(String address, Pod pod) {
        int colon = address.lastIndexOf(':');
        return new ProbeTarget(
                address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)),
                pod.ports().getOrDefault("etcd", 0),
                pod.ip(),
                pod.ports().getOrDefault("management", 0));
    }
}
