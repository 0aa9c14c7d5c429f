package dev.ashlar.cli.output;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import dev.ashlar.cli.Terminal;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;

/**
 * The answer of {@code GET /v1/cluster} as three tables: shards × stores, stores, coordinators, and the problems below,
 * with a line about the keyspaces between.
 */
public final class ClusterTables {
    private ClusterTables() {}

    /** @param keyspaces see {@link KeyspaceLine} */
    public static void print(ClusterView answered, String keyspaces, Terminal terminal) {
        ClusterView view = Health.complete(answered);
        Colors colors = Colors.of(terminal);
        PrintStream out = terminal.out();
        out.println(
                "cluster " + text(view.clusterId()) + "   health " + colors.state(text(view.health())) + "   map epoch "
                        + view.mapEpoch() + "   as seen by " + text(view.source())
                        + (view.authoritative() ? " (coordinator leader)" : ""));
        List<StoreInfo> stores = list(view.stores());
        if (!list(view.shards()).isEmpty()) {
            out.println();
            shards(list(view.shards()), stores, colors).print(out);
        }
        if (!stores.isEmpty()) {
            out.println();
            stores(stores, colors).print(out);
        }
        if (!list(view.coordinators()).isEmpty()) {
            out.println();
            coordinators(list(view.coordinators())).print(out);
        }
        if (!keyspaces.isEmpty()) {
            out.println();
            out.println(keyspaces);
        }
        if (!list(view.problems()).isEmpty()) {
            out.println();
            out.println("problems:");
            list(view.problems()).forEach(problem -> out.println("  - " + ValuePreview.printable(problem)));
        }
    }

    private static Table shards(List<ShardInfo> shards, List<StoreInfo> stores, Colors colors) {
        List<String> header = new ArrayList<>(List.of("SHARD", "LEADER", "TERM", "REVISION"));
        stores.forEach(store -> header.add(text(store.name())));
        Table table = new Table(header);
        for (ShardInfo shard : shards) {
            List<String> row = new ArrayList<>(List.of(
                    Integer.toString(shard.shard()),
                    leader(shard, colors),
                    Integer.toString(shard.term()),
                    Long.toString(shard.revision())));
            stores.forEach(store -> row.add(role(shard, store)));
            table.row(row);
        }
        return table;
    }

    private static String leader(ShardInfo shard, Colors colors) {
        return list(shard.replicas()).stream()
                .filter(r -> r.replica() == shard.leaderReplica())
                .map(r -> text(r.store()).replaceFirst("\\.[^.]*$", ""))
                .findFirst()
                .orElse(colors.alarm("?"));
    }

    /** L leads, F follows, l learns, ! is away with its store, a dot where the store has no replica. */
    static String role(ShardInfo shard, StoreInfo store) {
        for (ReplicaInfo replica : list(shard.replicas())) {
            if ((store.name() + "." + store.diskId()).equals(replica.store())) {
                if ("down".equals(store.state()) || "lost".equals(store.state())) {
                    return "!";
                }
                if ("learner".equals(replica.kind())) {
                    return "l";
                }
                return replica.replica() == shard.leaderReplica() ? "L" : "F";
            }
        }
        return "·";
    }

    private static Table stores(List<StoreInfo> stores, Colors colors) {
        Table table =
                new Table("STORE", "STATE", "ZONE", "VERSION", "LEADERS", "REPLICAS", "DATA", "SEEN", "API", "ALARMS");
        for (StoreInfo store : stores) {
            table.row(
                    text(store.name()),
                    colors.state(text(store.state())),
                    text(store.zone()),
                    text(store.version()),
                    Integer.toString(store.leaders()),
                    Integer.toString(store.replicas()),
                    Size.of(store.dataBytes()),
                    store.lastSeenMsAgo() < 0 ? "-" : ago(store.lastSeenMsAgo()),
                    text(store.httpAddress()),
                    list(store.alarms()).isEmpty() ? "-" : colors.alarm(text(String.join(", ", list(store.alarms())))));
        }
        return table;
    }

    private static Table coordinators(List<CoordinatorInfo> coordinators) {
        Table table = new Table("COORDINATOR", "ROLE", "API");
        for (CoordinatorInfo coordinator : coordinators) {
            table.row(
                    // A store of an earlier version knows only the address of the one that leads.
                    text(coordinator.name().isEmpty() ? coordinator.httpAddress() : coordinator.name()),
                    coordinator.silent() ? "does not answer" : coordinator.leader() ? "leader" : "follower",
                    text(coordinator.httpAddress()));
        }
        return table;
    }

    private static String ago(long ms) {
        return ms < 10_000 ? String.format(Locale.ROOT, "%.1f s ago", ms / 1000.0) : ms / 1000 + " s ago";
    }

    private static String text(String value) {
        return value == null || value.isBlank() ? "-" : ValuePreview.printable(value);
    }

    private static <T> List<T> list(List<T> values) {
        return values == null ? List.of() : values;
    }
}
