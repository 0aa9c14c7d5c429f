package dev.ashlar.store.membership;

import java.io.IOException;
import java.util.Optional;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;

import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.node.kubernetes.KubernetesApi;
import dev.ashlar.node.kubernetes.OwnStatefulSet;
import dev.ashlar.node.stop.SafeStop;
import dev.ashlar.store.replica.Replicas;

/** Connection of {@link StopRule} to this process, its StatefulSet and the coordinators. */
@Singleton
public class OwnStop {
    private final OwnStatefulSet set;
    private final Membership membership;
    private final Replicas replicas;

    @Inject
    OwnStop(Vertx vertx, ObjectMapper json, Membership membership, Replicas replicas) {
        this.set = new OwnStatefulSet(vertx, json, System.getenv(), KubernetesApi.account(System.getenv()));
        this.membership = membership;
        this.replicas = replicas;
    }

    /** The StatefulSet as it was last read; empty when it is unknown. */
    public Optional<RolloutTarget> rollout() {
        return set.rollout();
    }

    /** Begins to read the StatefulSet in the background: {@link OwnStatefulSet#follow}. */
    public void prepare(String pod) {
        Thread.ofPlatform().daemon().name("statefulset").start(() -> set.follow(pod.replaceFirst("-\\d+$", "")));
    }

    /**
     * @param leaveMs how long the replicas may take to move away from a pod that the StatefulSet no longer includes
     * @param handOver transfers this store's leaderships
     */
    public SafeStop.Question question(String pod, long leaveMs, Runnable handOver) {
        ConfirmedStop stop = new ConfirmedStop(membership::mayStop, handOver, System::nanoTime);
        return new StopRule(
                new StopRule.Facts() {
                    @Override
                    public boolean cannotServe() {
                        return !replicas.fault().isEmpty()
                                || membership.registration().fenced()
                                || replicas.pulse()
                                        .filter(pulse -> !pulse.isAlive())
                                        .isPresent();
                    }

                    @Override
                    public Optional<Integer> desiredReplicas(String name) throws IOException, InterruptedException {
                        return set.replicas(name);
                    }

                    @Override
                    public Membership.DecommissionResult decommission() throws InterruptedException {
                        return membership.decommission();
                    }

                    @Override
                    public int replicas() {
                        return replicas.all().size();
                    }

                    @Override
                    public GateAnswer mayStop() throws InterruptedException {
                        return stop.ask();
                    }
                },
                pod,
                System::nanoTime,
                leaveMs);
    }
}
