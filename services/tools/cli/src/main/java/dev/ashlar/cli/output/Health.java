package dev.ashlar.cli.output;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.StoreInfo;

/**
 * Determines a cluster's health from any server's response to {@code GET /v1/cluster}. A store of an older release
 * judges health only by its own replicas, so this class also treats the cluster as degraded if any store is down.
 */
public final class Health {
    private static final String OK = "ok";

    private Health() {}

    public static boolean isOk(ClusterView view) {
        return OK.equals(complete(view).health());
    }

    /**
     * Returns the cluster status with a message such as "store-1 is down" for each store that is down, or is
     * permanently lost but still has replicas assigned. If a message had to be added, the health "ok" becomes
     * "degraded".
     */
    static ClusterView complete(ClusterView view) {
        List<String> problems = new ArrayList<>(view.problems() == null ? List.of() : view.problems());
        for (StoreInfo store : view.stores() == null ? List.<StoreInfo>of() : view.stores()) {
            boolean gone = "down".equals(store.state()) || ("lost".equals(store.state()) && store.replicas() > 0);
            if (gone && problems.stream().noneMatch(problem -> problem.startsWith(store.name() + " "))) {
                problems.add(store.name() + " is " + store.state());
            }
        }
        boolean found =
                problems.size() > (view.problems() == null ? 0 : view.problems().size());
        return new ClusterView(
                view.clusterId(),
                view.source(),
                view.authoritative(),
                view.mapEpoch(),
                view.shards(),
                view.stores(),
                view.coordinators(),
                found && OK.equals(view.health()) ? "degraded" : view.health(),
                problems,
                view.auth(),
                view.timeline(),
                view.summary(),
                view.archive(),
                view.warnings(),
                view.backup());
    }
}
