package dev.ashlar.coordinator.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

import dev.ashlar.access.Access;
import dev.ashlar.common.Limits;
import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.BackupStatus;
import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.Timeline;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.boot.GroupHealth;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.rollout.ConditionLoop;
import dev.ashlar.coordinator.rollout.RolloutLoop;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.view.ClusterViews;
import dev.ashlar.coordinator.view.CoordinatorPhases;
import dev.ashlar.coordinator.view.Health;
import dev.ashlar.coordinator.view.PhaseAndReason;
import dev.ashlar.coordinator.view.QuorumRisk;
import dev.ashlar.coordinator.view.StorePhases;
import dev.ashlar.coordinator.view.Summaries;

/** The cluster as this coordinator knows it: all of it when it leads, the replicated part otherwise. Any thread. */
@ApplicationScoped
public class ClusterAnswer {
    private final CoordinatorNode node;
    private final Access access;

    @Inject
    ClusterAnswer(CoordinatorNode node, Access access) {
        this.node = node;
        this.access = access;
    }

    ClusterView view() {
        return node.running().map(this::view).orElseGet(this::notFormed);
    }

    private ClusterView view(CoordinatorNode.Running running) {
        ClusterState state = running.group().state();
        Optional<StorePhases> leading = running.control().phases();
        StorePhases phases = leading.orElseGet(running.control()::agreedPhases);
        List<ShardInfo> shards = ClusterViews.shards(state, phases.observed(), phases.nowMs());
        List<StoreInfo> stores = ClusterViews.stores(state, phases).stream()
                .map(store -> leading.isPresent() ? store : store.secondHand(false))
                .toList();
        List<CoordinatorInfo> coordinators = node.members().stream()
                .map(member -> coordinator(running, member, phases.wallMs()))
                .toList();
        GroupHealth group = GroupHealth.of(node, running.group());
        Health health = leading.isPresent()
                ? Health.of(state, phases.observed(), node.silentMembers(), phases.nowMs())
                        .withStopped(state, phases)
                        .during(running.control().seeding())
                        .delayedBy(running.control().placementObstacle(), node.silentMembers())
                        .closedBy(running.control().migration())
                        .with(stores, coordinators)
                        .withVoters(coordinators, group.unhealthy(), group.alarms())
                : follower(running);
        Optional<String> rollout = node.rollout().map(RolloutLoop.Report::text);
        List<String> warnings = new ArrayList<>();
        node.conditions().map(ConditionLoop::warnings).ifPresent(warnings::addAll);
        node.quorumRisks().stream().map(QuorumRisk::warning).forEach(warnings::add);
        warnings.addAll(ofProcesses(phases));
        return new ClusterView(
                state.meta().clusterId(),
                node.name(),
                leading.isPresent(),
                state.meta().mapEpoch(),
                shards,
                stores,
                coordinators,
                health.word(),
                health.problems(),
                access.isOn(),
                Timeline.NONE,
                leading.isPresent()
                        ? Summaries.of(state, stores, coordinators, health, phases, rollout)
                        : ClusterSummary.NONE,
                ClusterViews.archive(phases.observed(), phases.nowMs()).orElse(ArchiveStatus.NONE),
                warnings,
                node.conditions().map(ConditionLoop::backup).orElse(BackupStatus.NONE));
    }

    /** The warnings of running stores and coordinators, about logins and refused peers. Several report the same line. */
    private List<String> ofProcesses(StorePhases phases) {
        Stream<List<String>> ofStores = phases.observed().stores().values().stream()
                .filter(store -> store.freshAt(phases.nowMs()))
                .map(StoreSeen::warnings);
        Stream<List<String>> ofCoordinators = node.members().stream()
                .flatMap(member -> node.heard(member).stream())
                .filter(heard -> !heard.missed())
                .map(heard -> heard.report().warnings());
        return Stream.concat(ofStores, ofCoordinators)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .limit(Limits.WARNINGS_MAX)
                .toList();
    }

    /** A follower knows the map but not who is alive. */
    private Health follower(CoordinatorNode.Running running) {
        Optional<String> leader = running.group().leader();
        return Health.unknown(
                leader.isPresent()
                        ? node.name() + " does not lead the coordinators and did not reach "
                                + StoreId.parse(leader.get()).name() + ", which does"
                        : "the coordinators have no leader");
    }

    private ClusterView notFormed() {
        Health health = Health.unknown("the coordinators' group is not formed yet: " + node.waitingFor());
        return new ClusterView(
                "",
                node.name(),
                false,
                0,
                List.of(),
                List.of(),
                List.of(),
                health.word(),
                health.problems(),
                access.isOn(),
                Timeline.NONE);
    }

    private CoordinatorInfo coordinator(CoordinatorNode.Running running, String member, long wallMs) {
        String name = StoreId.parse(member).name();
        Optional<CoordinatorPhases.Heard> heard = node.heard(member);
        ProcessReport report = heard.map(CoordinatorPhases.Heard::report).orElse(ProcessReport.UNKNOWN);
        long permittedMs = running.group()
                .journal()
                .newest(EventKinds.COORDINATOR_STOPPING, name)
                .map(Event::atMs)
                .orElse(0L);
        PhaseAndReason phase = CoordinatorPhases.of(heard, permittedMs, wallMs);
        return new CoordinatorInfo(
                name,
                node.httpAddress(member),
                running.group().leader().filter(member::equals).isPresent(),
                running.group().leads() && node.silentMembers().contains(name),
                report.version(),
                report.incarnation(),
                phase.phase().word(),
                phase.reason());
    }
}
