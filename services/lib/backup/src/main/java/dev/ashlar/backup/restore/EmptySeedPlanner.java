package dev.ashlar.backup.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.restore.Request.Selection;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.EmptySeed;

import static dev.ashlar.backup.file.Contents.DEFAULT;

/** What the {@link EmptySeed} of a logical restore closes, and how the restore of one keyspace opens the rest. */
final class EmptySeedPlanner {
    private EmptySeedPlanner() {}

    /** The first state of a cluster that waits for this restore: as if it had been interrupted before its first key. */
    static EmptySeed seed(Contents backup, Request request, int shards) {
        List<EmptySeed.Keyspace> keyspaces = new ArrayList<>();
        for (Selection each : request.keyspace(backup, shards)
                .map(List::of)
                .orElseGet(() -> request.keyspaces(backup, true).stream()
                        .map(name -> Selection.whole(name, name))
                        .toList())) {
            BackupItem limits = Planner.limitsOf(backup, each.source());
            keyspaces.add(new EmptySeed.Keyspace(
                    each.target(),
                    request.id(backup),
                    limits.keyspaceQuotaBytes(),
                    Math.toIntExact(limits.keyspaceRequestsPerS())));
        }
        if (keyspaces.stream().noneMatch(each -> each.name().equals(DEFAULT))) {
            keyspaces.add(new EmptySeed.Keyspace(DEFAULT, RestoreId.ofBystander(request.id(backup)), 0, 0));
        }
        return new EmptySeed(keyspaces);
    }

    /** The plan for one keyspace, followed by the steps that open the rest of what its {@link #seed} has closed. */
    static Plan<Step.Logical> openingTheRest(Plan<Step.Logical> plan, EmptySeed seed) {
        if (!(plan instanceof Plan.Steps(List<Step.Logical> first, List<String> notes, List<String> conflicts))) {
            return plan;
        }
        List<Step.Logical> steps = new ArrayList<>(first);
        if (seed.keyspaces().size() > 1) {
            steps.add(new Step.Close(
                    DEFAULT, OptionalInt.empty(), seed.keyspaces().getLast().restoreId(), false));
            steps.add(new Step.Open(DEFAULT));
        }
        steps.add(new Step.OpenKeys());
        return new Plan.Steps<>(steps, notes, conflicts);
    }
}
