package dev.ashlar.acceptance.kill;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;

/** Clusters under load while its processes are killed and frozen. */
@Tag("campaign")
class KillLoopTest {
    private static final int ROUNDS = Integer.getInteger("ashlar.acceptance.rounds", 6);
    private static final Settings LARGER_MACHINES = (name, environment) -> environment.put("ASHLAR_EVENT_LOOPS", "3");
    private static final Settings BOTH_APIS = (name, environment) -> {
        LARGER_MACHINES.apply(name, environment);
        if (name.startsWith("store-")) {
            int http = Integer.parseInt(environment.get("QUARKUS_HTTP_PORT"));
            environment.put("ASHLAR_ETCD_PORT", Integer.toString(ServerProcess.etcdPort(http)));
        }
    };

    @Test
    void losesNothingWhenProcessesDieUnderLoad() {
        KillLoop.run("kill-loop", ClusterSize.SIX_SHARDS, ROUNDS, false, Settings.DEFAULT);
    }

    /**
     * Many shards, and stores that have been restarted before: under these conditions a shard of a prototype stayed
     * without a leader although two of its three voters were up. The stores have several event loops, as on larger
     * machines.
     */
    @Test
    void everyShardElectsALeaderAmongRestartedSurvivors() {
        KillLoop.run("kill-loop-24", ClusterSize.MANY_SHARDS, ROUNDS / 2, true, LARGER_MACHINES);
    }

    /**
     * One shard, the default, with both APIs on the same keys: every store serves its reads, on several event loops. Two
     * stores treat every entry as heavy, so the third may show a write before the leader does.
     */
    @Test
    void losesNothingWithOneShard() {
        KillLoop.runWithBothApis("kill-loop-1", ROUNDS, (name, environment) -> {
            BOTH_APIS.apply(name, environment);
            if (name.equals("store-0") || name.equals("store-1")) {
                environment.put("ASHLAR_ALL_ENTRIES_HEAVY", "true");
            }
        });
    }

    /** With a fourth store, so that each store can leave. Three rounds contain one change of each kind. */
    @Test
    void losesNothingWhileStoresComeAndGo() {
        ClusterSize size = new ClusterSize(4, 3, Integer.getInteger("ashlar.acceptance.shards", 6));
        int rounds = Integer.getInteger("ashlar.acceptance.rounds", 3);
        KillLoop.runWhileMembersChange("kill-loop-members-" + size.shards(), size, rounds);
    }
}
