package dev.ashlar.store.membership;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jboss.logging.Logger;

import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.node.stop.SafeStop;
import dev.ashlar.store.membership.Membership.DecommissionResult;

/**
 * Decision whether a store that was told to stop may do so now. Each question is answered anew.
 *
 * <ol>
 *   <li>A store that can no longer serve stops at once.
 *   <li>When the StatefulSet is scaled to zero, deleted or replaced, all its pods stop, and no store waits for another.
 *   <li>When the StatefulSet no longer includes this pod's ordinal, the coordinators are asked to move its replicas to
 *       other stores. The store stops once it holds none, or after a time limit. The coordinators refuse when too few
 *       other stores would be left.
 *   <li>In every other case, also outside Kubernetes and when the API server does not answer, the coordinators decide.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class StopRule implements SafeStop.Question {
    private static final Logger LOG = Logger.getLogger(StopRule.class);
    private static final Pattern POD = Pattern.compile("(.+)-(\\d{1,4})");
    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final GateAnswer YES = GateAnswer.of(List.of());

    /** Facts for the decision, from this process, the API server of Kubernetes and the coordinators. */
    interface Facts {
        /** Whether this process can no longer serve: it is broken, fenced or about to end by itself. */
        boolean cannotServe();

        /** Number of pods that a StatefulSet should have; empty outside Kubernetes. */
        Optional<Integer> desiredReplicas(String set) throws IOException, InterruptedException;

        /** Asks the coordinators to move all replicas to other stores. */
        DecommissionResult decommission() throws InterruptedException;

        /** Number of replicas on this store. */
        int replicas();

        /** Asks the coordinators whether the other stores can spare this one. */
        GateAnswer mayStop() throws InterruptedException;
    }

    private final Facts facts;
    private final Matcher pod;
    private final LongSupplier nanos;
    private final long leaveNanos;
    private Optional<Integer> desiredReplicas = Optional.empty();
    private long refreshAtNanos;
    private boolean staying;
    private boolean leaving;
    private long leavingSinceNanos;

    /** @param leaveMs how long the replicas may take to move to other stores */
    StopRule(Facts facts, String pod, LongSupplier nanos, long leaveMs) {
        this.facts = facts;
        this.pod = POD.matcher(pod);
        this.nanos = nanos;
        this.leaveNanos = TimeUnit.MILLISECONDS.toNanos(leaveMs);
        this.refreshAtNanos = nanos.getAsLong();
    }

    @Override
    public GateAnswer ask() throws InterruptedException {
        if (facts.cannotServe()) {
            return YES;
        }
        refreshDesiredReplicas();
        if (leaving) {
            return answerWhileLeaving();
        }
        if (desiredReplicas.filter(count -> count == 0).isPresent()) {
            return YES;
        }
        if (staying
                || desiredReplicas
                        .filter(count -> Integer.parseInt(pod.group(2)) >= count)
                        .isEmpty()) {
            return facts.mayStop();
        }
        return switch (facts.decommission()) {
            case DecommissionResult.Granted() -> {
                LOG.infof("the StatefulSet no longer includes %s: its replicas move to other stores", pod.group());
                leaving = true;
                leavingSinceNanos = nanos.getAsLong();
                yield answerWhileLeaving();
            }
            case DecommissionResult.Refused(String reason) -> {
                LOG.warnf(
                        "the StatefulSet no longer includes %s, but its replicas cannot move: %s", pod.group(), reason);
                staying = true;
                yield facts.mayStop();
            }
            case DecommissionResult.Unanswered(String reason) -> GateAnswer.of(List.of(reason));
        };
    }

    private GateAnswer answerWhileLeaving() {
        int here = facts.replicas();
        if (here > 0 && nanos.getAsLong() - leavingSinceNanos < leaveNanos) {
            return GateAnswer.of(List.of(here + " replicas still have to move to other stores"));
        }
        if (here > 0) {
            LOG.warnf("stopping with %d replicas on this store; the coordinators move them without it", here);
        }
        return YES;
    }

    private void refreshDesiredReplicas() throws InterruptedException {
        if (nanos.getAsLong() - refreshAtNanos < 0 || !pod.matches()) {
            return;
        }
        try {
            desiredReplicas = facts.desiredReplicas(pod.group(1));
        } catch (IOException notTold) {
            LOG.warnf(
                    "cannot read the size of the StatefulSet; assuming that %s stays: %s",
                    pod.group(), notTold.getMessage());
            desiredReplicas = Optional.empty();
        }
        refreshAtNanos = nanos.getAsLong() + REFRESH_INTERVAL_NANOS;
    }
}
