package dev.ashlar.coordinator.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Events for the beginning and the end of a period in which no store reports a leader of a shard. The journal tells
 * whether such a period is open, so a new leading coordinator ends it. An election that is shorter than
 * {@link Timing#FRESH_MS} leaves no event.
 */
final class Outages {
    private Outages() {}

    static List<ClusterCommand> decide(ClusterState state, Observed observed, Journal journal, long nowMs, long atMs) {
        List<ClusterCommand> events = new ArrayList<>();
        for (ShardRecord shard : state.shards().values()) {
            String subject = "shard " + shard.shard();
            long servedId = journal.newest(EventKinds.SHARD_SERVES, subject)
                    .map(Event::id)
                    .orElse(0L);
            Optional<Event> open =
                    journal.newest(EventKinds.SHARD_LEADER_LOST, subject).filter(lost -> lost.id() > servedId);
            Optional<LeaderSeen> leader = observed.leader(shard.shard(), nowMs);
            if (open.isPresent() && leader.isPresent()) {
                long seconds = Math.ceilDiv(Math.max(0, atMs - open.get().atMs()), 1_000);
                events.add(new ClusterCommand.RecordEvent(
                        EventKinds.SHARD_SERVES,
                        subject,
                        storeOf(shard, leader.get()) + " leads, " + seconds + " s after the event "
                                + EventKinds.SHARD_LEADER_LOST,
                        atMs));
            } else if (open.isEmpty() && leader.isEmpty()) {
                loss(state, shard, observed, nowMs)
                        .map(why -> new ClusterCommand.RecordEvent(EventKinds.SHARD_LEADER_LOST, subject, why, atMs))
                        .ifPresent(events::add);
            }
        }
        return events;
    }

    /** Describes the loss of a leader. Empty for a new shard, and while a new leading coordinator cannot tell. */
    private static Optional<String> loss(ClusterState state, ShardRecord shard, Observed observed, long nowMs) {
        LeaderSeen last = observed.leaders().get(shard.shard());
        if (last != null) {
            // If no voter is heard either, this coordinator may be the one that was cut off or paused.
            boolean hearsVoter = shard.voters().stream()
                    .flatMap(voter -> observed.store(voter.store()).stream())
                    .anyMatch(store -> store.freshAt(nowMs) && store.lastMs() > last.heardMs() + Timing.HEARTBEAT_MS);
            if (!hearsVoter && nowMs - last.heardMs() < Timing.DOWN_AFTER_MS) {
                return Optional.empty();
            }
            return Optional.of("no store has reported a leader for " + (nowMs - last.heardMs()) / 1_000
                    + " s; the last one was " + storeOf(shard, last));
        }
        boolean lacksVoter = shard.voters().stream()
                .flatMap(voter -> state.store(voter.store()).stream())
                .anyMatch(store -> store.presence() != Presence.UP);
        return lacksVoter && nowMs - observed.leadingSinceMs() > Timing.DOWN_AFTER_MS
                ? Optional.of("no store has reported a leader since this coordinator began to lead")
                : Optional.empty();
    }

    private static String storeOf(ShardRecord shard, LeaderSeen leader) {
        return shard.replica(leader.replica())
                .map(replica -> replica.store().name())
                .orElse("a store that is gone");
    }
}
