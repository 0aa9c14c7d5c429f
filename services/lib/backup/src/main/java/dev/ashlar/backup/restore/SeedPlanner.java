package dev.ashlar.backup.restore;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.common.cluster.SeedState;

/**
 * The decisions of a restore from a checkpoint, as a pure function of the backup, the request and the cluster's state.
 */
final class SeedPlanner {

    /** What a cluster with shards has of this checkpoint. */
    enum Seeded {
        NO,
        /** The keys are still closed. */
        UNFINISHED,
        FINISHED
    }

    /**
     * @param closedKeyspaces those that a restore has not opened yet
     * @param missingBytes how much more room the store that would be seeded needs for the file
     */
    record Cluster(SeedState state, int shards, Seeded seeded, Set<String> closedKeyspaces, long missingBytes) {}

    private SeedPlanner() {}

    static Plan<Step.OfCheckpoint> plan(Checkpoint backup, Request request, Cluster cluster) {
        return switch (cluster.state()) {
            case FORMING -> later("the cluster is forming");
            case RECEIVING, STAGED -> later("a store is being seeded");
            case LOST -> new Plan.Refusal<>(SeedStatus.LOST);
            case WAITING ->
                obstacle(backup, request, cluster)
                        .orElseGet(() ->
                                steps(List.of(new Step.SendSeed(), new Step.AwaitReplicas()), backup.keyspaces()));
            default -> formed(backup, request, cluster);
        };
    }

    private static Optional<Plan<Step.OfCheckpoint>> obstacle(Checkpoint backup, Request request, Cluster cluster) {
        if (request.only().isPresent()) {
            return Optional.of(convert("only a part of it is restored"));
        }
        if (cluster.shards() != backup.header().shards()) {
            return Optional.of(
                    convert("it has " + backup.header().shards() + " shards, and the cluster has " + cluster.shards()));
        }
        if (cluster.missingBytes() > 0) {
            return Optional.of(convert("a seeding puts all shards on one store, which lacks " + cluster.missingBytes()
                    + " bytes for that"));
        }
        return backup.canSeed() ? Optional.empty() : Optional.of(convert("it has an older data format"));
    }

    private static Plan<Step.OfCheckpoint> formed(Checkpoint backup, Request request, Cluster cluster) {
        if (cluster.seeded() == Seeded.UNFINISHED) {
            return request.isJob() || (request.resumes() && request.only().isEmpty())
                    ? steps(
                            List.of(new Step.AwaitReplicas()),
                            backup.keyspaces().stream()
                                    .filter(cluster.closedKeyspaces()::contains)
                                    .toList())
                    : new Plan.Refusal<>(
                            "a restore of this checkpoint is running, or was interrupted; nothing was changed. Finish an interrupted one with "
                                    + request.commands().restore(Optional.empty(), true, false) + ".");
        }
        // Only the Job's last mark is missing.
        return cluster.seeded() == Seeded.FINISHED && request.isJob()
                ? new Plan.Steps<>(List.of(), List.of(), List.of())
                : convert("the cluster has formed already");
    }

    /** A store makes no backup while {@code default} is being restored, so {@code default} opens last. */
    private static Plan<Step.OfCheckpoint> steps(List<Step.OfCheckpoint> first, Collection<String> keyspaces) {
        List<Step.OfCheckpoint> steps = new ArrayList<>(first);
        keyspaces.forEach(name -> steps.add(new Step.Count(name)));
        keyspaces.stream()
                .sorted(Comparator.comparing(Contents.DEFAULT::equals))
                .forEach(name -> steps.add(new Step.Open(name)));
        steps.add(new Step.OpenKeys());
        return new Plan.Steps<>(List.copyOf(steps), List.of(), List.of());
    }

    private static Plan<Step.OfCheckpoint> convert(String why) {
        return new Plan.Steps<>(List.of(new Step.Convert(why)), List.of(), List.of());
    }

    private static Plan<Step.OfCheckpoint> later(String cause) {
        return new Plan.Wait<>(cause + "; nothing was changed", cause);
    }
}
