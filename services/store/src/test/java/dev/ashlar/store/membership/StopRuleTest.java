package dev.ashlar.store.membership;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.store.membership.Membership.DecommissionResult;

import static org.assertj.core.api.Assertions.assertThat;

/** The rule in the pod store-3, which was told to stop. */
class StopRuleTest {
    private static final List<String> YES = List.of();
    private static final String HELD = "shard 0: store-1 is down";
    private static final DecommissionResult GRANTED = new DecommissionResult.Granted();
    private static final DecommissionResult REFUSED = new DecommissionResult.Refused("only 2 stores would be left");
    private static final DecommissionResult UNANSWERED = new DecommissionResult.Unanswered("no coordinator was found");
    private static final long LEAVE_MS = 60_000;

    private final Queue<DecommissionResult> answers = new ArrayDeque<>();
    private Optional<Integer> desiredReplicas = Optional.of(5);
    private boolean broken;
    private boolean silent;
    private int replicas = 2;
    private long nowNanos;
    private final StopRule rule = new StopRule(new Pod(), "store-3", () -> nowNanos, LEAVE_MS);

    @Test
    void theCoordinatorsDecideAboutAPodThatComesBack() throws InterruptedException {
        assertThat(after(0)).containsExactly(HELD);
        desiredReplicas = Optional.empty();
        assertThat(after(20)).as("outside Kubernetes").containsExactly(HELD);
        silent = true;
        assertThat(after(20)).as("the API server does not tell").containsExactly(HELD);
    }

    /** Regression: a stop of all stores ({@code replicas: 0}) decommissioned two of five on the way down. */
    @Test
    void nobodyWaitsWhenNoPodIsWanted() throws InterruptedException {
        assertThat(after(0)).containsExactly(HELD);
        desiredReplicas = Optional.of(0);
        assertThat(after(20)).as("seen while it waits").isEqualTo(YES);
    }

    @Test
    void aPodThatIsNotWantedAnyMoreStopsWhenItsReplicasHaveMoved() throws InterruptedException {
        desiredReplicas = Optional.of(3);
        answers.add(GRANTED);
        assertThat(after(0)).containsExactly("2 replicas still have to move to other stores");
        replicas = 0;
        assertThat(after(1)).isEqualTo(YES);
    }

    @Test
    void itStopsAllTheSameWhenTheyTakeTooLong() throws InterruptedException {
        desiredReplicas = Optional.of(3);
        answers.add(GRANTED);
        assertThat(after(0)).isNotEmpty();
        assertThat(after(59)).isNotEmpty();
        assertThat(after(1)).isEqualTo(YES);
    }

    /**
     * Regression: a store that had to leave asked the coordinators once, during an election, and stopped with all its
     * replicas.
     */
    @Test
    void coordinatorsThatDoNotAnswerAreAskedAgain() throws InterruptedException {
        desiredReplicas = Optional.of(3);
        answers.addAll(List.of(UNANSWERED, UNANSWERED, REFUSED));
        assertThat(after(0)).containsExactly("no coordinator was found");
        assertThat(after(1)).containsExactly("no coordinator was found");
        assertThat(after(1)).as("refused, it stops like any other").containsExactly(HELD);
        assertThat(after(1)).as("a refusal is an answer").containsExactly(HELD);
    }

    @Test
    void aStoreThatIsBrokenIsOfNoUseToTheOthers() throws InterruptedException {
        assertThat(after(0)).containsExactly(HELD);
        broken = true;
        assertThat(after(1)).isEqualTo(YES);
    }

    private List<String> after(int seconds) throws InterruptedException {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        return rule.ask().reasons();
    }

    private final class Pod implements StopRule.Facts {
        @Override
        public boolean cannotServe() {
            return broken;
        }

        @Override
        public Optional<Integer> desiredReplicas(String set) throws IOException {
            if (silent) {
                throw new IOException("the API server answered 500");
            }
            assertThat(set).isEqualTo("store");
            return desiredReplicas;
        }

        @Override
        public DecommissionResult decommission() {
            return answers.remove();
        }

        @Override
        public int replicas() {
            return replicas;
        }

        @Override
        public GateAnswer mayStop() {
            return GateAnswer.of(List.of(HELD));
        }
    }
}
