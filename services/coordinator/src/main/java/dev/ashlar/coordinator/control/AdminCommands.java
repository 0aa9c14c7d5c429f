package dev.ashlar.coordinator.control;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import dev.ashlar.access.audit.Actor;
import dev.ashlar.common.cluster.AdminAnswer;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.placement.ManualTransfer;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Administrative commands, executed on the leading coordinator. Each is checked against the newest state and then
 * committed.
 *
 * <p>All fail with an {@link ApiException}: {@code not_found} when the store or shard does not exist, {@code conflict}
 * when the current state does not permit the command, {@code no_leader} when this coordinator does not lead. A refused
 * command has changed nothing.
 *
 * <p>Thread-safe.
 */
public final class AdminCommands {

    private static final String BY_SCALE_IN = "its StatefulSet was scaled down";

    private static final long FINALIZE_POLL_MS = 100;
    private static final int FINALIZE_POLLS_MAX = 30;

    private final Control control;
    private final LongSupplier wallMs;

    public AdminCommands(Control control, LongSupplier wallMs) {
        this.control = control;
        this.wallMs = wallMs;
    }

    /** Sets the intent of a store: serve, drain or decommission. */
    public CompletableFuture<AdminAnswer> intent(String name, Intent intent, Actor actor) {
        return intent(name, intent, orderedBy(actor), false);
    }

    /**
     * Decommissions a store because its StatefulSet has become too small for it. The decommission ends when the store
     * starts again.
     */
    public CompletableFuture<AdminAnswer> scaleIn(String name) {
        return intent(name, Intent.DECOMMISSION, BY_SCALE_IN, true);
    }

    private CompletableFuture<AdminAnswer> intent(String name, Intent intent, String by, boolean scaleIn) {
        StoreRecord store = store(control.seen().state(), name);
        boolean keeps = store.intent() == Intent.DECOMMISSION && intent == Intent.DRAIN;
        boolean same = store.intent() == intent && (scaleIn || !store.byScaleIn());
        if (same || keeps) {
            return CompletableFuture.completedFuture(
                    new AdminAnswer(name, store.state().word(), false));
        }
        return control.commit(new ClusterCommand.SetIntent(store.id(), intent, by, wallMs.getAsLong(), scaleIn))
                .thenApply(done -> new AdminAnswer(
                        name, store.withIntent(intent, scaleIn).state().word(), true));
    }

    /** Moves the leadership of a shard to a store. */
    public CompletableFuture<AdminAnswer> transfer(int number, String to, Actor actor) {
        return transfer(number, to, orderedBy(actor));
    }

    /** Likewise, with the reason for the journal. */
    public CompletableFuture<AdminAnswer> transfer(int number, String to, String reason) {
        Control.Seen seen = control.seen();
        ShardRecord shard = seen.state().shards().get(number);
        if (shard == null) {
            throw new ApiException(ErrorCode.NOT_FOUND, "no shard " + number);
        }
        StoreRecord store = store(seen.state(), to);
        ReplicaRecord voter = ManualTransfer.voter(shard, store.id())
                .orElseThrow(() -> conflict(to + " has no voter of shard " + number));
        if (store.presence() != Presence.UP || store.intent() != Intent.SERVE) {
            throw conflict(to + " is " + store.state().word() + " and cannot lead now");
        }
        boolean leads = seen.observed()
                .leader(number, seen.nowMs())
                .map(LeaderSeen::replica)
                .filter(leader -> leader == voter.replica())
                .isPresent();
        String subject = "shard " + number;
        List<ClusterCommand> commands = ManualTransfer.decide(seen.state(), shard, voter, reason, wallMs.getAsLong());
        if (commands.isEmpty()) {
            String state = leads ? to + " leads" : "moving to " + to;
            return CompletableFuture.completedFuture(new AdminAnswer(subject, state, false));
        }
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (ClusterCommand command : commands) {
            all = all.thenCompose(before -> control.commit(command).thenAccept(done -> {}));
        }
        return all.thenApply(done -> new AdminAnswer(subject, leads ? to + " leads" : "moving to " + to, true));
    }

    /**
     * Finalizes an upgrade.
     *
     * @param format the newest data format that this coordinator reads
     * @param olderCoordinators coordinators that are not known to read this format
     */
    public CompletableFuture<AdminAnswer> finish(int format, List<String> olderCoordinators, Actor actor) {
        Control.Seen seen = control.seen();
        ClusterState state = seen.state();
        FinalizeChecks.requireFinished(state, format, olderCoordinators);
        int now = state.meta().formatVersion();
        if (format <= now) {
            return CompletableFuture.completedFuture(new AdminAnswer("cluster", "data format " + now, false));
        }
        FinalizeChecks.requireReports(state, seen.observed());
        FinalizeChecks.requireSpace(state, seen.observed());
        return control.commit(new ClusterCommand.Finalize(format, wallMs.getAsLong()))
                .thenCompose(done -> recordFinalize(format, actor))
                .thenCompose(done -> awaitHeartbeats(OptionalLong.empty(), FINALIZE_POLLS_MAX))
                .thenApply(done -> new AdminAnswer("cluster", "data format " + format, true));
    }

    /**
     * Completes when each running store has sent another heartbeat, whose response has the new data format. A store
     * refuses new calls until then. Never fails, and gives up on a silent store.
     */
    private CompletableFuture<Void> awaitHeartbeats(OptionalLong sinceMs, int polls) {
        return CompletableFuture.supplyAsync(
                        control::seen, CompletableFuture.delayedExecutor(FINALIZE_POLL_MS, TimeUnit.MILLISECONDS))
                .thenCompose(seen -> {
                    long afterMs = sinceMs.orElse(seen.nowMs());
                    boolean haveHeard = seen.state().presentStores().stream()
                            .filter(store -> store.presence() == Presence.UP)
                            .flatMap(store -> seen.observed().store(store.id()).stream())
                            .allMatch(store -> store.lastMs() > afterMs);
                    return haveHeard || polls == 0
                            ? CompletableFuture.<Void>completedFuture(null)
                            : awaitHeartbeats(OptionalLong.of(afterMs), polls - 1);
                })
                .exceptionally(notLeading -> null);
    }

    /** Never fails: the cluster is finalized whether or not the journal says by whom. */
    private CompletableFuture<?> recordFinalize(int format, Actor actor) {
        ClusterCommand event = new ClusterCommand.RecordEvent(
                "finalize_ordered", "cluster", "data format " + format + ", " + orderedBy(actor), wallMs.getAsLong());
        return CompletableFuture.completedFuture(event)
                .thenCompose(control::commit)
                .handle((done, failed) -> done);
    }

    private static String orderedBy(Actor actor) {
        return "ordered by " + actor.words();
    }

    /** What {@link #finish} would do now. */
    public AdminAnswer beforeFinish(int format, List<String> olderCoordinators) {
        Control.Seen seen = control.seen();
        ClusterState state = seen.state();
        int now = state.meta().formatVersion();
        if (format <= now) {
            return new AdminAnswer("cluster", "data format " + now + ", the newest one; nothing to do", false);
        }
        FinalizeChecks.requireReports(state, seen.observed());
        List<String> older = Stream.concat(
                        olderCoordinators.stream(),
                        state.presentStores().stream()
                                .filter(store -> store.dataFormat() < format)
                                .map(store -> store.id().name()))
                .toList();
        List<String> withoutSpace = FinalizeChecks.storesWithoutSpace(state, seen.observed());
        String next;
        if (!older.isEmpty()) {
            next = "format " + format + " waits for a newer version of " + String.join(", ", older);
        } else if (!withoutSpace.isEmpty()) {
            next = "format " + format + " needs more free disk space on " + String.join(", ", withoutSpace);
        } else {
            next = "finalize begins with format " + format + ", and there is no way back";
        }
        return new AdminAnswer("cluster", "data format " + now + "; " + next, false);
    }

    private static StoreRecord store(ClusterState state, String name) {
        return state.presentStores().stream()
                .filter(store -> store.id().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ApiException(ErrorCode.NOT_FOUND, "no store " + name + " has registered"));
    }

    private static ApiException conflict(String detail) {
        return new ApiException(ErrorCode.CONFLICT, detail);
    }
}
