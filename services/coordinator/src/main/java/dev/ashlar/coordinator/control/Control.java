package dev.ashlar.coordinator.control;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import org.jboss.logging.Logger;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.DiskMark;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.StopRequest;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.group.ClusterGroup;
import dev.ashlar.coordinator.membership.DiskMarks;
import dev.ashlar.coordinator.membership.Fencing;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.placement.InitialPlacement;
import dev.ashlar.coordinator.placement.Seeding;
import dev.ashlar.coordinator.placement.StoreOrders;
import dev.ashlar.coordinator.state.Applied.Outcome;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.StoreRecord;
import dev.ashlar.coordinator.state.Transition;
import dev.ashlar.coordinator.stop.CoordinatorsSeen;
import dev.ashlar.coordinator.stop.Shutdown;
import dev.ashlar.coordinator.view.ClusterViews;
import dev.ashlar.coordinator.view.StorePhases;
import dev.ashlar.raft.GroupStatus;

/**
 * Controller of the cluster, active on the leading coordinator.
 *
 * <ol>
 *   <li>It serves stores only after a quorum has confirmed that it leads. Its state is then the newest, so the
 *       incarnation that it accepts is the highest (S5). Any other coordinator responds with {@code no_leader}.
 *   <li>A registration is acknowledged once it is committed. A heartbeat is served from memory and writes nothing to the
 *       log. The response contains the view of the cluster only if the store does not have the current one ({@link
 *       NumberedView}).
 *   <li>Each {@link #tick} decides from the newest state. While proposals are pending, it does nothing.
 *   <li>A new term starts without observations.
 * </ol>
 *
 * <p>Thread-safe, but for {@link #tick}, which one thread calls.
 */
public final class Control {
    private static final Logger LOG = Logger.getLogger(Control.class);
    private static final String PERMITTED = "planned stop, permitted by the leading coordinator";

    /** The newest state and what has been observed, at one moment of the monotonic clock, in milliseconds. */
    public record Seen(ClusterState state, Observed observed, long nowMs) {}

    private final ClusterGroup group;
    private final DiskMarks marks;
    private final ClusterCommand.Initialize initialize;
    private final long repairAfterMs;
    private final LongSupplier monotonicMs;
    private final LongSupplier wallMs;
    private final Shutdown shutdown = new Shutdown();
    private Session session = new Session(-1, 0);
    /** Time of the last {@link #tick}. */
    private long tickedMs;

    private boolean paused;
    /** Empty while it is unknown. */
    private volatile OptionalInt formatOfCoordinators = OptionalInt.empty();

    private volatile List<String> coordinatorsOfOldData = List.of();
    private volatile boolean awaitsRestore;

    private volatile Optional<String> waitingObstacle = Optional.empty();

    private volatile Predicate<String> delaysPlacement = store -> false;

    /**
     * Creates a controller that is idle until the first call.
     *
     * @param initialize command that creates the cluster; proposed until the state is initialized
     * @param repairAfterMs silence after which a store's replicas move to a spare one
     */
    public Control(
            ClusterGroup group,
            DiskMarks marks,
            ClusterCommand.Initialize initialize,
            long repairAfterMs,
            LongSupplier monotonicMs,
            LongSupplier wallMs) {
        this.group = group;
        this.marks = marks;
        this.initialize = initialize;
        this.repairAfterMs = repairAfterMs;
        this.monotonicMs = monotonicMs;
        this.wallMs = wallMs;
        this.tickedMs = monotonicMs.getAsLong();
    }

    /**
     * Registers a store process. The caller has merged the {@link DiskMarks} of a majority. Fails with an {@link ApiException}.
     *
     * @param request a validated request
     */
    public CompletableFuture<RegisterResponse> register(RegisterRequest request) {
        leading();
        ClusterState state = initialized();
        shutdown.storeIsBack();
        if (request.dataFormat() < state.meta().formatVersion()) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    Transition.tooOld(
                            request.name(),
                            request.version(),
                            request.dataFormat(),
                            state.meta().formatVersion()));
        }
        StoreId id = new StoreId(request.name(), request.diskId());
        ClusterCommand command = new ClusterCommand.RegisterStore(
                id,
                request.zone(),
                request.httpAddress(),
                request.peerAddress(),
                request.version(),
                request.dataFormat(),
                wallMs.getAsLong());
        DiskMark mark = marks.of(id);
        return group.propose(command).thenApply(outcome -> switch (outcome) {
            case Outcome.Done done ->
                new RegisterResponse(
                        state.meta().clusterId(),
                        done.number(),
                        state.settings().shards(),
                        Timing.HEARTBEAT_MS,
                        mark.incarnation(),
                        mark.logPosition(),
                        state.soleVoters(id));
            case Outcome.Refused refused -> throw new ApiException(ErrorCode.TOO_MANY_REQUESTS, refused.reason());
        });
    }

    /**
     * Processes a validated heartbeat. The response contains the store's orders and, if it has changed, the view of the
     * cluster.
     */
    public HeartbeatResponse heartbeat(HeartbeatRequest beat) {
        Session leading = leading();
        ClusterState state = initialized();
        StoreId id = new StoreId(beat.name(), beat.diskId());
        switch (Fencing.judge(state, id, beat.incarnation())) {
            case FENCED -> {
                return new HeartbeatResponse(true, state.meta().mapEpoch(), List.of(), List.of(), List.of());
            }
            case UNKNOWN ->
                throw new ApiException(
                        ErrorCode.NOT_FOUND,
                        "no store " + id + " has registered with incarnation " + beat.incarnation());
            case ACCEPTED -> {
                // Continue after the switch.
            }
        }
        long nowMs = monotonicMs.getAsLong();
        leading.seeds().put(id, SeedState.of(beat.seed()));
        leading.observations().onHeartbeat(state, id, beat, nowMs);
        marks.reported(state, id, beat);

        beat.results().forEach(result -> recordResult(leading, state, id, result));
        StorePhases phases = phases(leading, nowMs);
        for (StoreEvent notice : leading.newNotices(id, beat)) {
            // A process reports one crash at most, which the previous leader may have recorded.
            if (!notice.kind().equals(EventKinds.STORE_CRASHED)
                    || !phases.sinceRegistration(state.store(id).orElseThrow(), EventKinds.STORE_CRASHED)) {
                record(leading, notice.kind(), id.toString(), notice.reason());
            }
        }
        Observed observed = phases.observed();
        NumberedView view =
                leading.view(ClusterViews.shards(state, observed, nowMs), ClusterViews.stores(state, phases));
        boolean known = view.number() == beat.view();
        Seeding seeding = seeding(leading, observed, nowMs);
        return new HeartbeatResponse(
                false,
                state.meta().mapEpoch(),
                known ? List.of() : view.shards(),
                known ? List.of() : view.stores(),
                StoreOrders.ordersFor(id, state, observed, nowMs).stream()
                        .map(order -> seeding.order(order, id, state))
                        .toList(),
                state.meta().formatVersion(),
                view.number());
    }

    /**
     * Whether a store could stop now; empty when no store has this name. A store with a lost disk is considered only
     * when no other store has its name.
     */
    public Optional<GateAnswer> mayStoreStop(String name) {
        Session leading = leading();
        ClusterState state = initialized();
        return state.stores().values().stream()
                .filter(record -> record.id().name().equals(name))
                .min(Comparator.comparing(record -> record.presence() == Presence.LOST))
                .map(store -> leading.stops()
                        .mayStop(state, leading.observations().snapshot(), store, monotonicMs.getAsLong()));
    }

    /**
     * Responds to the request of a store process to stop. A process that has been replaced, by a newer one or by another
     * disk, may always stop.
     */
    public GateAnswer requestStop(String name, StopRequest process) {
        Session leading = leading();
        ClusterState state = initialized();
        Optional<StoreRecord> store = state.stores().values().stream()
                .filter(record -> record.id().name().equals(name)
                        && record.id().diskId().equals(process.diskId())
                        && record.incarnation() == process.incarnation())
                .findFirst();
        if (store.isEmpty()) {
            return GateAnswer.of(List.of());
        }
        Observed observed = leading.observations().snapshot();
        if (process.confirms()) {
            return leading.stops().confirmStop(state, observed, store.get(), monotonicMs.getAsLong());
        }
        GateAnswer answer = leading.stops().requestStop(state, observed, store.get(), monotonicMs.getAsLong());
        if (!answer.reasons().isEmpty() && leading.isNew(store.get())) {
            String reasons = String.join("; ", answer.reasons());
            propose(
                    leading,
                    state,
                    new ClusterCommand.RecordEvent(
                            "stop_held", store.get().id().toString(), reasons, wallMs.getAsLong()));
        } else if (answer.reasons().isEmpty()) {
            record(leading, EventKinds.STORE_STOPPING, store.get().id().toString(), PERMITTED);
        }
        return answer;
    }

    /** For how long this coordinator has led. Throws an {@link ApiException} unless it leads. */
    public long ledMs() {
        long sinceMs = leading().observations().snapshot().leadingSinceMs();
        return monotonicMs.getAsLong() - sinceMs;
    }

    /** Whether this coordinator, as the leader, has just seen the whole cluster shut down. It need not lead any more. */
    public boolean sawShutdown() {
        return shutdown.seenLately(monotonicMs.getAsLong());
    }

    /**
     * Whether a coordinator may stop.
     *
     * @param asks whether the coordinator itself asks and stops after a permission
     */
    public GateAnswer mayCoordinatorStop(CoordinatorsSeen coordinators, String name, boolean asks) {
        Session leading = leading();
        Observed observed = leading.observations().snapshot();
        long nowMs = monotonicMs.getAsLong();
        long ledMs = nowMs - observed.leadingSinceMs();
        boolean storesGone = shutdown.storesGone(
                observed,
                phases(leading, nowMs).allStopped(group.state().stores().values()),
                nowMs);
        GateAnswer answer = leading.stops().coordinatorStop(coordinators, ledMs, storesGone, name, asks, nowMs);
        if (asks && answer.reasons().isEmpty()) {
            record(leading, EventKinds.COORDINATOR_STOPPING, name, PERMITTED);
        }
        return answer;
    }

    /**
     * Commits an administrative command. Fails with an {@link ApiException}: {@code conflict} when the command was
     * refused, {@code no_leader} when this coordinator does not lead, {@code timeout} when the outcome is unknown.
     */
    CompletableFuture<Outcome.Done> commit(ClusterCommand command) {
        leading();
        return group.propose(command).thenApply(outcome -> switch (outcome) {
            case Outcome.Done done -> done;
            case Outcome.Refused refused -> throw new ApiException(ErrorCode.CONFLICT, refused.reason());
        });
    }

    private void recordResult(Session leading, ClusterState state, StoreId id, OrderResult result) {
        if (result.ok() || !leading.isNew(result)) {
            return;
        }
        ShardChange change = state.changes().get(result.id());
        ClusterCommand command = change != null
                ? new ClusterCommand.EndChange(
                        change.id(), false, id.name() + ": " + result.detail(), wallMs.getAsLong())
                : new ClusterCommand.RecordEvent(
                        "order_failed",
                        id.toString(),
                        "order " + result.id() + ": " + result.detail(),
                        wallMs.getAsLong());
        propose(leading, state, command);
    }

    /** Runs the control loops once and proposes their commands. Does nothing when this coordinator does not lead. */
    public void tick() {
        Optional<Session> leads = session();
        long nowMs = monotonicMs.getAsLong();
        paused |= nowMs - tickedMs > Timing.PAUSE_MS;
        tickedMs = nowMs;
        if (paused && leads.isPresent()) {
            // Stores were not silent: this process was stopped, and has not heard them. It may lead again only later.
            leads.get().observeAnew(nowMs);
            paused = false;
        }
        if (leads.isEmpty() || !leads.get().idle()) {
            return;
        }
        Session leading = leads.get();
        ClusterState state = group.state();
        leading.observations().refresh(state, nowMs);
        Observed observed = leading.observations().snapshot();
        List<ClusterCommand> commands = state.initialized()
                ? new ArrayList<>(ControlLoops.decide(
                        state, observed, leading.stops().handedOver(state), repairAfterMs, nowMs, wallMs.getAsLong()))
                : List.of(initialize);
        if (state.initialized()) {
            Optional<ClusterCommand> ordinary = commands.stream()
                    .filter(command -> command instanceof ClusterCommand.PlaceShards && !isPlacementDelayed(state))
                    .findFirst();
            commands.removeIf(ClusterCommand.PlaceShards.class::isInstance);
            if (ordinary.isPresent()) {
                Seeding seeding = seeding(leading, observed, nowMs);
                firstFormat(state).ifPresent(commands::addFirst);
                seeding.placement((ClusterCommand.PlaceShards) ordinary.get()).ifPresent(commands::add);
            }
            if (new OldData(state, observed, coordinatorsOfOldData, nowMs).isFinalizeDue()) {
                commands.addFirst(new ClusterCommand.Finalize(OldData.FORMAT, wallMs.getAsLong()));
            }
            commands.addAll(damageEvents(leading, state, observed));
            commands.addAll(Outages.decide(state, observed, group.journal(), nowMs, wallMs.getAsLong()));
            commands.replaceAll(command -> withCause(command, state, leading, nowMs));
        }
        List<CompletableFuture<?>> outcomes = new ArrayList<>();
        for (ClusterCommand command : commands) {
            outcomes.add(propose(leading, state, command));
        }
        leading.proposed(outcomes);
    }

    /** Adds to the reason of a store's failure whether its stop was planned. */
    private ClusterCommand withCause(ClusterCommand command, ClusterState state, Session leading, long nowMs) {
        if (!(command instanceof ClusterCommand.SetPresence down) || down.presence() != Presence.DOWN) {
            return command;
        }
        String cause = phases(leading, nowMs)
                .of(state.store(down.store()).orElseThrow())
                .reason();
        return cause.isEmpty()
                ? down
                : new ClusterCommand.SetPresence(
                        down.store(), down.incarnation(), Presence.DOWN, down.reason() + "; " + cause, down.atMs());
    }

    /** Records the crash that a coordinator reports of its predecessor, unless the journal has it. Only the leader does. */
    public void coordinatorCrashed(String name, String crash) {
        boolean recorded = group.journal()
                .newest(EventKinds.COORDINATOR_CRASHED, name)
                .filter(event -> crash.startsWith(event.reason()))
                .isPresent();
        session()
                .filter(leading -> !recorded && group.state().initialized() && leading.isNewCrash(name, crash))
                .ifPresent(leading -> record(leading, EventKinds.COORDINATOR_CRASHED, name, crash));
    }

    /** Records the end of a period of which this coordinator has no observations. Only the leader does. */
    public void unobservedFor(long ms) {
        session()
                .ifPresent(leading -> record(
                        leading,
                        EventKinds.CLUSTER_UNOBSERVED,
                        "cluster",
                        "the last " + ms / 1_000 + " s were not observed, as when no coordinator leads; it is not"
                                + " known whether the shards served in that time"));
    }

    private void record(Session leading, String kind, String subject, String reason) {
        var unused = propose(
                leading, group.state(), new ClusterCommand.RecordEvent(kind, subject, reason, wallMs.getAsLong()));
    }

    /** Delays the first placement of a new cluster's shards while a store with a matching name is up. */
    public void delayPlacementFor(Predicate<String> stores) {
        delaysPlacement = stores;
    }

    /** Sets whether a new cluster waits for a restore, instead of forming empty. */
    public void awaitRestore(boolean awaits) {
        awaitsRestore = awaits;
    }

    /** Whether the cluster has no shards yet, and gets them only from a restore or the Job init. */
    public boolean awaitsData() {
        return awaitsRestore && group.state().shards().isEmpty();
    }

    /** Sets why a cluster that waits for a restore does not start empty. */
    public void keepsWaitingBecause(Optional<String> obstacle) {
        waitingObstacle = obstacle;
    }

    /** Why a cluster that has all its stores needs an operator before it forms; empty when it does not. */
    public Optional<String> placementObstacle() {
        return waitingObstacle.filter(_ -> seeding() == SeedState.WAITING);
    }

    /** Why old data keeps the cluster closed; empty when it does not, or this coordinator does not lead. */
    public Optional<String> migration() {
        return observed()
                .flatMap(observed -> new OldData(group.state(), observed, coordinatorsOfOldData, nowMs()).problem());
    }

    /** The number of voters that each shard should have. */
    public int replicasWanted() {
        return initialized().replicasWanted();
    }

    /** The progress of a seeding; unknown when this coordinator does not lead. */
    public SeedState seeding() {
        ClusterState state = group.state();
        long nowMs = monotonicMs.getAsLong();
        return session()
                .map(leading -> {
                    Observed observed = leading.observations().snapshot();
                    Seeding seeding = seeding(leading, observed, nowMs);
                    boolean mayPlace =
                            InitialPlacement.decide(state, observed, nowMs, 0).isPresent()
                                    && !isPlacementDelayed(state)
                                    && firstFormat(state).isEmpty(); // A seed must fit the cluster's data format.
                    return seeding.state(state, mayPlace);
                })
                .orElse(SeedState.UNKNOWN);
    }

    private Seeding seeding(Session leading, Observed observed, long nowMs) {
        Map<StoreId, SeedState> reports = new HashMap<>(leading.seeds());
        reports.keySet().removeIf(store -> observed.store(store)
                .filter(seen -> seen.freshAt(nowMs))
                .isEmpty());
        return new Seeding(awaitsRestore, reports);
    }

    private boolean isPlacementDelayed(ClusterState state) {
        return formatOfCoordinators.isEmpty()
                || state.presentStores().stream()
                        .filter(store -> store.presence() == Presence.UP)
                        .map(store -> store.id().name())
                        .anyMatch(delaysPlacement);
    }

    /**
     * Sets what the coordinators read.
     *
     * @param format the newest data format with which they let a new cluster begin; it places no shard while
     *     this is empty
     * @param older those that are not known to read data format 4
     */
    public void coordinatorsRead(OptionalInt format, List<String> older) {
        formatOfCoordinators = format;
        coordinatorsOfOldData = older;
    }

    /**
     * Finalizes a new cluster at the newest data format that all its processes read: it has no older version to go back to.
     */
    private Optional<ClusterCommand> firstFormat(ClusterState state) {
        int format = state.presentStores().stream()
                .mapToInt(StoreRecord::dataFormat)
                .reduce(formatOfCoordinators.orElse(0), Math::min);
        return format > state.meta().formatVersion()
                ? Optional.of(new ClusterCommand.Finalize(format, wallMs.getAsLong()))
                : Optional.empty();
    }

    /** Records which coordinators have become silent or respond again, when this one leads. */
    public void coordinatorsSilent(List<String> names) {
        session().filter(leading -> group.state().initialized()).ifPresent(leading -> {
            for (String name : leading.changed(names)) {
                boolean silent = names.contains(name);
                propose(
                        leading,
                        group.state(),
                        new ClusterCommand.RecordEvent(
                                silent ? "coordinator_silent" : "coordinator_answers",
                                name,
                                silent ? "it does not respond to the leading coordinator" : "",
                                wallMs.getAsLong()));
            }
        });
    }

    /** Events for damaged replicas that this leader has not reported yet. A new leader reports them again. */
    private List<ClusterCommand> damageEvents(Session leading, ClusterState state, Observed observed) {
        List<ClusterCommand> events = new ArrayList<>();
        observed.damaged()
                .forEach((number, replicas) -> replicas.forEach((replica, why) -> {
                    if (leading.isNew(number, replica)) {
                        String store = state.shards()
                                .get(number)
                                .replica(replica)
                                .map(record -> record.store().name())
                                .orElse("a store that is gone");
                        events.add(new ClusterCommand.RecordEvent(
                                "replica_damaged",
                                "shard " + number,
                                "replica " + replica + " on " + store + ": " + why,
                                wallMs.getAsLong()));
                    }
                }));
        return events;
    }

    /** Proposes a command. The future never fails: the next tick decides again from the resulting state. */
    private CompletableFuture<Void> propose(Session leading, ClusterState state, ClusterCommand command) {
        return group.propose(command).handle((outcome, failed) -> {
            if (failed != null) {
                LOG.debugf("%s failed: %s", command, failed.getMessage());
            } else if (outcome instanceof Outcome.Refused refused) {
                LOG.debugf("%s was refused: %s", command, refused.reason());
            } else if (command instanceof ClusterCommand.EndChange end
                    && state.changes().containsKey(end.id())) {
                leading.observations().changeEnded(state.changes().get(end.id()), end.ok(), monotonicMs.getAsLong());
            }
            return null;
        });
    }

    /**
     * The state and the observations that decisions are based on. Fails with an {@link ApiException} when this
     * coordinator does not lead.
     */
    public Seen seen() {
        Session leading = leading();
        return new Seen(initialized(), leading.observations().snapshot(), monotonicMs.getAsLong());
    }

    /**
     * Blocks until a quorum has confirmed that this coordinator leads, and otherwise throws an {@link ApiException}. An
     * action outside the log needs that, since nothing else stops a coordinator that was replaced.
     */
    public void awaitConfirmation() throws InterruptedException {
        try {
            group.confirmed().get();
        } catch (ExecutionException notLeading) {
            throw (ApiException) notLeading.getCause();
        }
    }

    /** The observations of this coordinator; empty when it does not lead. */
    public Optional<Observed> observed() {
        return session().map(leading -> leading.observations().snapshot());
    }

    /** The phases of the stores now; empty when this coordinator does not lead. */
    public Optional<StorePhases> phases() {
        return session().map(leading -> phases(leading, monotonicMs.getAsLong()));
    }

    /** The phases of the stores as far as the replicated state and the journal tell them. */
    public StorePhases agreedPhases() {
        long nowMs = monotonicMs.getAsLong();
        return new StorePhases(Observed.nothing(nowMs), group.journal(), Map.of(), Map.of(), nowMs, wallMs.getAsLong());
    }

    private StorePhases phases(Session leading, long nowMs) {
        return new StorePhases(
                leading.observations().snapshot(),
                group.journal(),
                leading.stops().waitingStores(nowMs),
                leading.observations().lagEntries(),
                nowMs,
                wallMs.getAsLong());
    }

    /** The clock of {@link #observed}, in milliseconds. */
    public long nowMs() {
        return monotonicMs.getAsLong();
    }

    private Session leading() {
        return session()
                .orElseThrow(() -> new ApiException(ErrorCode.NO_LEADER, "this coordinator is not the leader", 500));
    }

    private ClusterState initialized() {
        ClusterState state = group.state();
        if (!state.initialized()) {
            throw new ApiException(ErrorCode.NO_LEADER, "the cluster is being formed", 500);
        }
        return state;
    }

    private Optional<Session> session() {
        if (!group.leads()) {
            return Optional.empty();
        }
        GroupStatus status = group.status();
        synchronized (this) {
            if (session.term() < status.term()) {
                session = new Session(status.term(), monotonicMs.getAsLong());
                LOG.infof("this coordinator leads, term %d", status.term());
            }
            return Optional.of(session);
        }
    }
}
