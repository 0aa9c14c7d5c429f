package dev.ashlar.cli.output;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

import dev.ashlar.cli.Terminal;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ArchiveWarning;
import dev.ashlar.common.cluster.BackupStatus;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreState;

/**
 * Prints the output of {@code ashlar status}: tables of shards, stores and coordinators, followed by the keyspaces'
 * quota usage, a one-line summary, and any faults such as a store that is down.
 */
public final class ClusterTables {
    /**
     * Seconds that the continuous backup may lag behind before the lag is shown in red. The alert AshlarArchiveOld has
     * the same threshold.
     */
    private static final long ARCHIVE_OLD_S = 120;

    private ClusterTables() {}

    /**
     * Prints the cluster's status.
     *
     * @param keyspaces a formatted line about the quota usage of the cluster's keyspaces; empty to omit the line
     */
    public static void print(ClusterView view, String keyspaces, Terminal terminal) {
        Colors colors = Colors.of(terminal);
        PrintStream out = terminal.out();
        // Scripts parse `ashlar status` by line and word position, so keep the layout of this first line, and print
        // additional information below the tables.
        out.println("cluster " + text(view.clusterId()) + "   health " + colors.state(text(view.health()))
                + "   map epoch " + view.mapEpoch() + "   " + source(view));
        List<StoreInfo> stores = list(view.stores());
        if (!list(view.shards()).isEmpty()) {
            out.println();
            shards(list(view.shards()), stores, colors).print(out);
            view.shards().stream()
                    .filter(shard -> !shard.data().migration().isEmpty())
                    .forEach(shard -> out.println("shard " + shard.shard() + ": migration to the new data format: "
                            + colors.notice(text(shard.data().migration()))));
        }
        if (!stores.isEmpty()) {
            out.println();
            stores(stores, colors).print(out);
        }
        if (!list(view.coordinators()).isEmpty()) {
            out.println();
            coordinators(list(view.coordinators()), colors).print(out);
        }
        if (!keyspaces.isEmpty()) {
            out.println();
            out.println(keyspaces);
        }
        summary(view).ifPresent(text -> {
            out.println();
            // Start the line with a label. The cluster's status summary may begin with a store's name, and scripts
            // would otherwise mistake the line for that store's table row.
            out.println((view.summary().progressing() ? colors.state("progressing") : "summary") + ": " + text);
        });
        backup(view.backup(), Instant.now()).ifPresent(out::println);
        archive(view, Instant.now(), colors).ifPresent(out::println);
        if (!list(view.problems()).isEmpty()) {
            out.println();
            out.println("problems:");
            list(view.problems()).forEach(problem -> out.println("  - " + ValuePreview.printable(problem)));
        }
        if (!view.warnings().isEmpty()) {
            out.println();
            out.println("warnings:");
            view.warnings().forEach(warning -> out.println("  - " + ValuePreview.printable(warning)));
        }
    }

    static String source(ClusterView view) {
        return "as seen by " + text(view.source()) + (view.authoritative() ? " (coordinator leader)" : "");
    }

    /**
     * Returns the one-line summary of a rolling update's progress and of how many failures the cluster can tolerate.
     * Empty unless the status came from the leading coordinator.
     */
    static Optional<String> summary(ClusterView view) {
        return Optional.of(view.summary().text())
                .filter(text -> !text.isEmpty())
                .map(ValuePreview::printable);
    }

    /**
     * Formats the time range available for point-in-time recovery, with timestamps that {@code ashlar recover --at}
     * accepts. Empty if continuous backup is off.
     */
    static Optional<String> archive(ClusterView view, Instant now, Colors colors) {
        ArchiveStatus archive = view.archive();
        if (!archive.enabled()) {
            return Optional.empty();
        }
        String warnings = ArchiveWarning.among(archive.warnings())
                .map(warning -> "; " + colors.alarm(warning.text()))
                .collect(Collectors.joining());
        if (archive.toMs() == 0) {
            return Optional.of(
                    "archive: " + colors.alarm("the archiver has reported no recoverable period") + warnings);
        }
        Instant from = Instant.ofEpochSecond(Math.ceilDiv(archive.fromMs(), 1_000));
        Instant to = Instant.ofEpochSecond(archive.toMs() / 1_000);
        long ageS = Math.max(0, Duration.between(to, now).toSeconds());
        String age = ageS + " s ago";
        return Optional.of("archive: recoverable from " + from + " to " + to + " ("
                + (ageS >= ARCHIVE_OLD_S ? colors.alarm(age) : age) + ")"
                + (archive.gaps() == 0 ? "" : archive.gaps() == 1 ? ", 1 gap" : ", " + archive.gaps() + " gaps")
                + warnings);
    }

    /** Formats the age of the last scheduled backup. Empty if the cluster knows no CronJob. */
    static Optional<String> backup(BackupStatus backup, Instant now) {
        if (backup.scheduledSinceMs() == 0) {
            return Optional.empty();
        }
        return Optional.of(
                backup.lastSuccessMs() == 0
                        ? "last backup: none since the CronJob was created "
                                + ageAndTime(backup.scheduledSinceMs(), now)
                        : "last backup: " + ageAndTime(backup.lastSuccessMs(), now));
    }

    private static String ageAndTime(long timeMs, Instant now) {
        Instant time = Instant.ofEpochMilli(timeMs);
        String age =
                switch (Duration.between(time, now)) {
                    case Duration past when past.toDays() >= 2 -> past.toDays() + " days";
                    case Duration past when past.toHours() >= 2 -> past.toHours() + " h";
                    case Duration past when past.toMinutes() >= 2 -> past.toMinutes() + " min";
                    case Duration past -> Math.max(0, past.toSeconds()) + " s";
                };
        return age + " ago (" + time + ")";
    }

    /** Disk use against capacity, such as {@code 7% of 1.0 GiB}. */
    static String capacity(StoreInfo store) {
        return store.capacityBytes() <= 0
                ? "-"
                : Math.round(100.0 * store.dataBytes() / store.capacityBytes()) + "% of "
                        + Size.of(store.capacityBytes());
    }

    /**
     * Formats a store's lifecycle phase, such as starting, followed by any drain or decommission that an operator has
     * requested.
     */
    static String state(StoreInfo store, Colors colors) {
        Phase phase = Phase.of(store.phase());
        String text = colors.state(phase.text(), store.phaseReason());
        return switch (StoreState.of(store.state())) {
            case LOST -> colors.state("lost");
            case DECOMMISSIONING -> text + ", " + colors.notice("decommissioning");
            // Every store drains (hands off its shard leaderships) at shutdown. Do not show a stopping or stopped store
            // as "draining", which would suggest that an operator had requested a drain.
            case DRAINING ->
                phase == Phase.STOPPING || phase == Phase.DOWN
                        ? text
                        : text + ", " + colors.notice(store.leaders() == 0 ? "drained" : "draining");
            case UP, DOWN, UNKNOWN -> text;
        };
    }

    static String state(CoordinatorInfo coordinator, Colors colors) {
        return colors.state(Phase.of(coordinator.phase()).text(), coordinator.phaseReason());
    }

    /** Returns a coordinator's name, or else its address, which is all that a store knows before its first heartbeat. */
    static String name(CoordinatorInfo coordinator) {
        return text(coordinator.name().isEmpty() ? coordinator.httpAddress() : coordinator.name());
    }

    static String role(CoordinatorInfo coordinator) {
        return Phase.of(coordinator.phase()) == Phase.DOWN ? "-" : coordinator.leader() ? "leader" : "follower";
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

    /**
     * Returns a store's role in a shard: L for leader, F for follower, l for learner, ! if the store is down, and a dot
     * if it has no replica.
     */
    static String role(ShardInfo shard, StoreInfo store) {
        for (ReplicaInfo replica : list(shard.replicas())) {
            if ((store.name() + "." + store.diskId()).equals(replica.store())) {
                if (Phase.of(store.phase()) == Phase.DOWN) {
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
        // Scripts read columns by position, so new ones go to the end.
        Table table = new Table(
                "STORE",
                "STATE",
                "ZONE",
                "VERSION",
                "LEADERS",
                "REPLICAS",
                "DATA",
                "SEEN",
                "API",
                "ALARMS",
                "CAPACITY",
                "PHASE");
        for (StoreInfo store : stores) {
            table.row(
                    text(store.name()),
                    colors.state(stateWord(store), store.phaseReason()),
                    text(store.zone()),
                    text(store.version()),
                    Integer.toString(store.leaders()),
                    Integer.toString(store.replicas()),
                    Size.of(store.dataBytes()),
                    store.lastSeenMsAgo() < 0 ? "-" : ago(store.lastSeenMsAgo()),
                    text(store.httpAddress()),
                    list(store.alarms()).isEmpty() ? "-" : colors.alarm(text(String.join(", ", list(store.alarms())))),
                    capacity(store),
                    state(store, colors));
        }
        return table;
    }

    /**
     * Returns a store's entry in the STATE column: normally the state that the coordinators have committed through
     * Raft. That state stays {@code up} for seconds after a store stops, so the column shows {@code down} as soon as
     * the store is observed to be down.
     */
    private static String stateWord(StoreInfo store) {
        boolean outdated = StoreState.of(store.state()) == StoreState.UP && Phase.of(store.phase()) == Phase.DOWN;
        return outdated ? StoreState.DOWN.word() : text(store.state());
    }

    private static Table coordinators(List<CoordinatorInfo> coordinators, Colors colors) {
        Table table = new Table("COORDINATOR", "STATE", "VERSION", "ROLE", "API");
        for (CoordinatorInfo coordinator : coordinators) {
            table.row(
                    name(coordinator),
                    state(coordinator, colors),
                    text(coordinator.version()),
                    role(coordinator),
                    text(coordinator.httpAddress()));
        }
        return table;
    }

    private static String ago(long ms) {
        return ms < 10_000 ? String.format(Locale.ROOT, "%.1f s ago", ms / 1000.0) : ms / 1000 + " s ago";
    }

    static String text(String value) {
        return value == null || value.isBlank() ? "-" : ValuePreview.printable(value);
    }

    private static <T> List<T> list(List<T> values) {
        return values == null ? List.of() : values;
    }
}
