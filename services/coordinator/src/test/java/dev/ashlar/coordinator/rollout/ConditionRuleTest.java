package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.coordinator.rollout.Condition.Cause;
import dev.ashlar.coordinator.rollout.ConditionRule.Facts;
import dev.ashlar.coordinator.rollout.ConditionRule.Replicas;
import dev.ashlar.coordinator.rollout.probe.KeysProbe.Keys;

import static dev.ashlar.coordinator.rollout.ConditionRule.GRACE_MS;
import static dev.ashlar.coordinator.rollout.ConditionRule.START_MS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

class ConditionRuleTest {
    private static final Replicas ENOUGH = new Replicas(3, 3);
    private static final Facts SERVES = keys(SeedState.FORMED, Keys.OPEN);

    private ConditionRule rule = new ConditionRule(Condition.SERVING, 0);
    private long nowMs;

    @ParameterizedTest
    @CsvSource({
        "FORMED,    OPEN,            healthy,     SERVING",
        "FORMED,    OLD_FORMAT,      progressing, STARTING",
        "FORMED,    CLOSED,          progressing, RESTORING",
        "FORMED,    MIGRATING,       progressing, RESTORING",
        "FORMED,    KEYSPACE_CLOSED, progressing, RESTORING",
        "FORMED,    UNKNOWN,         progressing, KEYS_UNKNOWN",
        "FORMING,   UNKNOWN,         degraded,    NO_QUORUM",
        "WAITING,   UNKNOWN,         progressing, RESTORING",
        "RECEIVING, UNKNOWN,         progressing, RESTORING",
        "COPYING,   CLOSED,          progressing, RESTORING",
        "LOST,      UNKNOWN,         degraded,    NO_QUORUM"
    })
    void onlyOpenKeysAreHealthy(SeedState seeding, Keys keys, String health, Cause cause) {
        Condition condition = after(2 * START_MS_MAX, keys(seeding, keys));

        assertThat(condition.health()).isEqualTo(health);
        assertThat(condition.cause()).isEqualTo(cause);
    }

    /** A slow install and a rolling update are no faults: argoproj/argo-cd#6130, #17993. */
    @ParameterizedTest
    @CsvSource({
        "SERVING,        false, ready unready unready,                   NO_QUORUM",
        "SERVING,        true,  ready unready unready,                   NO_QUORUM",
        "SERVING,        true,  missing,                                 STARTING",
        "SERVING,        true,  ready unready,                           STARTING",
        "SERVING,        true,  ImagePullBackOff,                        NO_QUORUM",
        "SERVING,        false, unready,                                 NO_QUORUM",
        "STARTING,       false, missing SchedulingGated unready,         STARTING",
        "STARTING,       false, ready unready CrashLoopBackOff,          STARTING",
        "STARTING,       false, ready CrashLoopBackOff CrashLoopBackOff, NO_QUORUM",
        "STARTING,       false, ready ready ready,                       NO_QUORUM",
        "TOO_FEW_STORES, false, ready missing missing,                   STARTING",
        "RESTORING,      false, ready unready unready,                   NO_QUORUM"
    })
    void anOutageIsDegradedUnlessPodsAreExpectedToStart(Cause before, boolean isRolling, String pods, Cause expected) {
        rule = new ConditionRule(new Condition(before, ""), 0);

        assertThat(after(GRACE_MS, outage(pods, isRolling)).cause()).isEqualTo(expected);
    }

    @Test
    void aStartHasALimit() {
        rule = new ConditionRule(Condition.STARTING, 0);
        Facts slow = outage("unready unready unready", false);

        assertThat(after(START_MS_MAX, slow)).isEqualTo(Condition.STARTING);
        assertThat(after(GRACE_MS, slow).cause()).isEqualTo(Cause.NO_QUORUM);
    }

    @Test
    void onlyANewClusterGetsTimeToForm() {
        Facts forming = keys(SeedState.FORMING, Keys.UNKNOWN);
        assertThat(after(GRACE_MS, forming).message()).contains("know no shard");

        rule = new ConditionRule(Condition.STARTING, nowMs);
        assertThat(after(START_MS_MAX, forming)).isEqualTo(Condition.STARTING);
        assertThat(after(GRACE_MS, forming).health()).isEqualTo("degraded");
    }

    @Test
    void fullDisksHaveTheirOwnCure() {
        List<String> stores = List.of("store-0", "store-1", "store-2");

        assertThat(new Outage(0, stores, List.of(), stores, false).message())
                .contains("disk-size")
                .doesNotContain("skip");
    }

    @Test
    void lostDisksAreNoStart() {
        rule = new ConditionRule(Condition.STARTING, 0);

        assertThat(after(GRACE_MS, outage("ready unready unready", false, "store-1", "store-2"))
                        .message())
                .contains("Shard 0 has no quorum", "store-1, store-2 is lost", "restore.md#a-lost-quorum");
    }

    @Test
    void electionsChangeNothingEvenAfterTheApiServerWasAway() {
        for (int election = 0; election < 3; election++) {
            assertThat(after(0, SERVES)).isEqualTo(Condition.SERVING);
            nowMs += START_MS_MAX;
            assertThat(after(GRACE_MS - 1_000, outage("ready ready stopping", true)))
                    .isEqualTo(Condition.SERVING);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 3, 0,     too_few_stores, replicas to 3",
        "2, 3, 0,     too_few_stores, replicas to 3",
        "5, 5, 20000, too_few_coordinators, replicas to 5"
    })
    void tooFewPodsAreDegradedUntilTheCure(int stores, int voters, long graceMs, String code, String cure) {
        Facts scaled = new Facts(
                new Replicas(stores, 3),
                new Replicas(3, voters),
                SeedState.FORMED,
                List.of(),
                List.of(),
                false,
                Keys.OPEN);

        if (graceMs > 0) {
            assertThat(after(graceMs - 1_000, scaled)).isEqualTo(Condition.SERVING);
            nowMs += 1_000;
        }
        Condition condition = after(0, scaled);

        assertThat(condition.health()).isEqualTo("degraded");
        assertThat(condition.warning().orElseThrow()).startsWith(code + ": ").contains(cure);
        assertThat(after(0, SERVES)).isEqualTo(Condition.SERVING);
    }

    @Test
    void aNewLeaderKeepsAnOutageUnlessTheClusterWasStopped() {
        Facts down = outage("ready unready unready", false);
        Condition written = after(GRACE_MS, down);
        ObjectNode set = new ObjectMapper().createObjectNode();
        set.withObject("/metadata").put("generation", 4);
        written.annotations(set, "revision", 3).forEach(set.withObject("/metadata/annotations")::put);

        rule = new ConditionRule(Condition.inherited(set), nowMs);
        assertThat(after(0, down)).isEqualTo(written);

        set.withObject("/metadata").put("generation", 5);
        assertThat(Condition.inherited(set)).isEqualTo(written);

        set.withObject("/metadata").put("generation", 6);
        assertThat(Condition.inherited(set)).isEqualTo(Condition.STARTING);
    }

    /** Coordinators that start, or wait for a restore, are not ready, and that is no outage. */
    @ParameterizedTest
    @CsvSource({"3, 0, ''", "3, 1, ''", "3, 2, 2", "5, 5, 3", "1, 1, 1"})
    void theQuorumIsReportedOnlyWhileItIsReady(int voters, int ready, String quorum) {
        ObjectNode set = new ObjectMapper().createObjectNode();
        set.withObject("/status").put("readyReplicas", ready);

        assertThat(Condition.SERVING.annotations(set, "revision", voters))
                .containsEntry("status.ashlar.dev/health-quorum", quorum);
    }

    /** The condition when the facts have lasted for this time. */
    private Condition after(long ms, Facts facts) {
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 1_000) {
            rule.next(facts, nowMs);
        }
        return rule.next(facts, nowMs);
    }

    private static Facts keys(SeedState seeding, Keys keys) {
        return new Facts(ENOUGH, ENOUGH, seeding, List.of(), List.of(), false, keys);
    }

    private static Facts outage(String podStates, boolean isRolling, String... lost) {
        List<String> states = List.of(podStates.split(" "));
        List<Pod> pods = IntStream.range(0, states.size())
                .mapToObj(i -> new Pod(i, "uid", "r", states.get(i), 0, "", false, false, "", "", Map.of()))
                .toList();
        Outage outage = new Outage(0, pods.stream().map(Pod::name).toList(), List.of(lost), List.of(), false);
        return new Facts(ENOUGH, ENOUGH, SeedState.FORMED, List.of(outage), pods, isRolling, Keys.UNKNOWN);
    }
}
