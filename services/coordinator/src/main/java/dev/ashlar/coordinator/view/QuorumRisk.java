package dev.ashlar.coordinator.view;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * A node or zone that holds so many voters of a Raft group that its loss would cost the quorum.
 *
 * <ol>
 *   <li>A voter that has reported no node or zone shares none.
 *   <li>Zones count only when the processes report several.
 *   <li>A group of one or two voters has no such risk: it needs every voter, wherever they run.
 *   <li>The processes to move are those with the highest ordinals, so that the advice outlasts a change of leaders.
 * </ol>
 *
 * @param place name of the node or zone
 * @param groups the groups at risk, as text for people
 * @param move names of the processes that must leave the place
 */
public record QuorumRisk(Domain domain, String place, String groups, List<String> move) {
    private static final Comparator<String> BY_ORDINAL =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** A kind of failure domain. */
    public enum Domain {
        NODE,
        ZONE;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Voter(String name, String node, String zone) {
        String place(Domain domain) {
            return domain == Domain.NODE ? node : zone;
        }
    }

    /**
     * The risks that the leading coordinator sees.
     *
     * @param coordinators the last report of each voting coordinator, by name
     */
    public static List<QuorumRisk> of(ClusterState state, Observed observed, Map<String, ProcessReport> coordinators) {
        Map<String, List<Voter>> shards = new LinkedHashMap<>();
        state.shards()
                .values()
                .forEach(shard -> shards.put(
                        "shard " + shard.shard(),
                        shard.voters().stream()
                                .map(voter -> state.store(voter.store())
                                        .filter(store -> store.presence() != Presence.LOST)
                                        .map(store -> voter(store, observed))
                                        .orElseGet(() -> new Voter(voter.store().name(), "", "")))
                                .toList()));
        List<Voter> group = coordinators.entrySet().stream()
                .map(each -> new Voter(
                        each.getKey(), each.getValue().node(), each.getValue().zone()))
                .toList();
        long zones = Stream.concat(
                        state.presentStores().stream().map(StoreRecord::zone),
                        group.stream().map(Voter::zone))
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .count();
        List<QuorumRisk> risks = new ArrayList<>();
        for (Domain domain : zones > 1 ? List.of(Domain.NODE, Domain.ZONE) : List.of(Domain.NODE)) {
            risks.addAll(in(domain, shards));
            risks.addAll(in(domain, Map.of("the coordinators", group)));
        }
        return risks;
    }

    /** The line for the status. */
    public String warning() {
        return "quorum_at_risk: the loss of " + domain.word() + " " + place + " would cost the quorum of " + groups
                + ". Move " + String.join(", ", move)
                + (move.size() == 1 ? " to another " + domain.word() : " to other " + domain.word() + "s");
    }

    private static Voter voter(StoreRecord store, Observed observed) {
        String node = observed.store(store.id())
                .filter(seen -> seen.incarnation() == store.incarnation())
                .map(StoreSeen::node)
                .orElse("");
        return new Voter(store.id().name(), node, store.zone());
    }

    private static List<QuorumRisk> in(Domain domain, Map<String, List<Voter>> groups) {
        Map<String, List<String>> atRisk = new TreeMap<>();
        Map<String, Set<String>> moves = new TreeMap<>();
        groups.forEach((group, voters) -> {
            int tolerated = (voters.size() - 1) / 2;
            namesByPlace(domain, voters).forEach((place, names) -> {
                if (tolerated > 0 && names.size() > tolerated) {
                    atRisk.computeIfAbsent(place, _ -> new ArrayList<>()).add(group);
                    Set<String> move = moves.computeIfAbsent(place, _ -> new TreeSet<>(BY_ORDINAL));
                    // A process that moves for an earlier shard helps this one too.
                    move.addAll(names.stream()
                            .filter(name -> !move.contains(name))
                            .sorted(BY_ORDINAL)
                            .skip(tolerated)
                            .toList());
                }
            });
        });
        return atRisk.entrySet().stream()
                .map(each -> new QuorumRisk(
                        domain,
                        each.getKey(),
                        each.getValue().size() == 1
                                ? each.getValue().getFirst()
                                : each.getValue().size() + " shards",
                        List.copyOf(moves.get(each.getKey()))))
                .toList();
    }

    private static Map<String, List<String>> namesByPlace(Domain domain, List<Voter> voters) {
        return voters.stream()
                .filter(voter -> !voter.place(domain).isEmpty())
                .collect(Collectors.groupingBy(
                        voter -> voter.place(domain), Collectors.mapping(Voter::name, Collectors.toList())));
    }
}
