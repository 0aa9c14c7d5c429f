package dev.ashlar.coordinator.boot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quarkus.runtime.Quarkus;
import io.vertx.core.Vertx;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

import dev.ashlar.access.Access;
import dev.ashlar.access.peer.Discovery;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.peer.Senders;
import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ProcessReport;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.coordinator.bootstrap.Answer;
import dev.ashlar.coordinator.bootstrap.Bootstrap;
import dev.ashlar.coordinator.bootstrap.Formation;
import dev.ashlar.coordinator.bootstrap.FormationFile;
import dev.ashlar.coordinator.bootstrap.GroupMembers;
import dev.ashlar.coordinator.bootstrap.Peers;
import dev.ashlar.coordinator.bootstrap.Rejoin;
import dev.ashlar.coordinator.control.Control;
import dev.ashlar.coordinator.group.ClusterGroup;
import dev.ashlar.coordinator.membership.DiskMarks;
import dev.ashlar.coordinator.rollout.ConditionLoop;
import dev.ashlar.coordinator.rollout.InitLoop;
import dev.ashlar.coordinator.rollout.RolloutLoop;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.StoreRecord;
import dev.ashlar.coordinator.view.CoordinatorPhases.Heard;
import dev.ashlar.coordinator.view.QuorumRisk;
import dev.ashlar.node.config.ReportedVersion;
import dev.ashlar.node.kubernetes.KubernetesApi;
import dev.ashlar.node.kubernetes.OwnStatefulSet;
import dev.ashlar.node.stop.RunMarker;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.state.StateDamagedException;

/**
 * Lifecycle of the coordinator process.
 *
 * <ol>
 *   <li>Checks the configuration and opens the data directory.
 *   <li>Waits until the disk has a formation or {@link Bootstrap} finds one, stores it, opens the log and starts the
 *       replica.
 *   <li>From then on runs the control loop, and asks the other coordinators for their status every second.
 *   <li>Ends the process with exit code {@value #EXIT_STOPPED} when the engine fails. On an ordinary stop transfers the
 *       leadership and closes the log.
 * </ol>
 *
 * <p>All of this runs on one dedicated thread; the other methods are thread-safe.
 */
@ApplicationScoped
public class CoordinatorNode {
    private static final Logger LOG = Logger.getLogger(CoordinatorNode.class);
    private static final int EXIT_STOPPED = 3;
    private static final long TICK_MS = 500;
    private static final long SEEDING_TICK_MS = 50;
    private static final long ASK_TIMEOUT_MS = 10_000;
    /** As often as stores send heartbeats: the responses have the marks of their disks. */
    private static final long ASK_EVERY_MS = 1_000;

    private static final long STOP_WAIT_MS = 2_000;
    /** Timeout for one change of the group's members. After it the next change is decided from the current state. */
    private static final long MEMBER_CHANGE_MS = 20_000;

    /** Time without a response after which a coordinator counts as silent. */
    private static final long SILENT_AFTER_MS = 12_000;

    /** The parts that exist once the group is formed. */
    public record Running(Formation formation, ClusterGroup group, Control control) {}

    private final CoordinatorConfig config;
    private final String version;
    private final int httpPort;
    private final Vertx vertx;
    private final ObjectMapper json;
    private final Access access;
    private final WantedCount wantedCount;
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("coordinator").factory());
    private volatile DataDirectory directory;
    private volatile Peers peers;
    private volatile DiskMarks marks;
    private volatile MarkExchange markExchange;
    private volatile Running running;
    private volatile Optional<RolloutLoop> rollouts = Optional.empty();
    private volatile Optional<InitLoop> init = Optional.empty();
    private volatile Optional<ConditionLoop> conditions = Optional.empty();
    private volatile int exitCode;
    private volatile String waitingFor = "starting";
    private volatile RunMarker marker;
    /** The last response to this process's request to stop; null until it is told to stop. */
    private volatile GateAnswer stopAnswer;

    /** False while this process may have been removed before its start. One that is removed later is being stopped. */
    private boolean hasKnownLeader;

    /** Whether the stop gives up the disk; see {@link Rejoin#isStranded}. */
    private volatile boolean isStranded;

    private FormationFile file;
    private volatile FormationFile.Content content;
    private Bootstrap.Decision lastDecision = new Bootstrap.Decision.Wait("");
    private volatile List<Answer> lastAnswers = List.of();
    private CompletableFuture<Void> memberChange = CompletableFuture.completedFuture(null);
    private long askedMs;

    @Inject
    CoordinatorNode(
            CoordinatorConfig config,
            @ConfigProperty(name = "quarkus.http.port") int httpPort,
            Vertx vertx,
            ObjectMapper json,
            Access access) {
        this.config = config;
        this.version = ReportedVersion.of(config.version());
        this.httpPort = httpPort;
        this.vertx = vertx;
        this.json = json;
        this.access = access;
        this.wantedCount = new WantedCount(
                new OwnStatefulSet(vertx, json, System.getenv(), KubernetesApi.account(System.getenv())),
                config.name());
    }

    /**
     * Starts the node; returns when the data directory is open.
     *
     * @throws StartRefusedException when the configuration or the data directory cannot be used
     */
    public void start() {
        ConfigCheck.check(config);
        access.check();
        directory = DataDirectory.open(Path.of(config.dataDir()));
        file = new FormationFile(directory.path());
        try {
            content = file.read();
            // The wall clock makes the incarnation also higher than that of a lost disk with the same name.
            content = content.withIncarnation(Math.max(content.incarnation() + 1, System.currentTimeMillis()));
            file.write(content);
        } catch (IOException e) {
            directory.close();
            throw new StartRefusedException(e.getMessage());
        }
        access.peers()
                .memberOf(() -> content.formation().map(Formation::clusterId).orElse(""));
        marks = new DiskMarks(directory.path(), json);
        marker = new RunMarker(directory.path(), version);
        peers = new Peers(vertx, new Discovery(vertx, config.coordinators(), config.expect()), json, access);
        access.peers()
                .senders()
                .identify(Senders.Kind.COORDINATOR, config.name(), httpAddress(), peers::advertisedAddress);
        LOG.infof("coordinator %s, data in %s", self(), directory.path());
        var unused = loop.scheduleWithFixedDelay(this::runOnce, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** Stops the node cleanly, within a few seconds. */
    public void stop() {
        stopAnswer = GateAnswer.of(List.of());
        rollouts.ifPresent(RolloutLoop::stop);
        conditions.ifPresent(ConditionLoop::stop);
        init.ifPresent(InitLoop::stop);
        loop.shutdown();
        try {
            if (!loop.awaitTermination(STOP_WAIT_MS, TimeUnit.MILLISECONDS)) {
                loop.shutdownNow();
            }
            if (running != null) {
                markExchange.stop(STOP_WAIT_MS);
                running.group().close();
            }
            if (isStranded) {
                // Only now, since the replica and the marks would write new files into the emptied directory.
                LOG.infof("the empty log was moved to %s", directory.setAside());
            }
            LOG.info("stopped");
        } catch (IOException e) {
            LOG.errorf("the log was not closed cleanly and will be replayed at the next start: %s", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (marker != null && exitCode == 0) {
            marker.stopped();
        }
        if (directory != null) {
            directory.close();
        }
    }

    /** The exit code of the process: 0 after an ordinary stop. */
    public int exitCode() {
        return exitCode;
    }

    /** The running group; empty while the group is not formed. */
    public Optional<Running> running() {
        return Optional.ofNullable(running);
    }

    /** Why the group is not formed yet, as text for people; empty once it runs. */
    public String waitingFor() {
        return waitingFor;
    }

    /** The automatic rollout; empty unless this coordinator runs it. */
    public Optional<RolloutLoop.Report> rollout() {
        return rollouts.flatMap(RolloutLoop::report);
    }

    /** The reports to and from Kubernetes; empty unless the manifests provide for them. */
    public Optional<ConditionLoop> conditions() {
        return conditions;
    }

    public String name() {
        return config.name();
    }

    /**
     * The bootstrap status that this process reports to other coordinators; empty before it is known. It names the
     * process's group as soon as the formation file is read, long before the group runs: if a coordinator with state
     * reported none, the others would form another group.
     *
     * @param withMarks false for a coordinator of 0.7.0, which takes a large response for silence
     */
    public Optional<BootstrapStatus> status(boolean withMarks) {
        DataDirectory open = directory;
        FormationFile.Content known = content;
        if (open == null || known == null || marker == null) {
            return Optional.empty();
        }
        Optional<Formation> formation = known.formation();
        return Optional.of(new BootstrapStatus(
                config.name(),
                open.diskId(),
                PeerRules.address(config.advertiseHost(), config.peerPort()),
                httpAddress(),
                formation.map(Formation::clusterId).orElse(""),
                formation.map(Formation::members).orElse(List.of()),
                DataDirectory.newestFormat(),
                formation.map(Formation::joinedAs).orElse(0L),
                report(),
                withMarks ? marks.all() : List.of(),
                committedVoters()));
    }

    private List<String> committedVoters() {
        return running()
                .map(runs -> runs.group().status())
                .filter(status -> status.membersIndex() <= status.commitIndex())
                .map(status -> status.voters().stream().map(Member::nodeId).toList())
                .orElse(List.of());
    }

    /** Registers a store, with the newest mark of its disk that a majority knows. Fails with an {@code ApiException}. */
    public CompletionStage<RegisterResponse> register(RegisterRequest request) {
        Control control = running.control();
        return markExchange
                .mergeMajority(control.ledMs())
                .toCompletionStage()
                .thenCompose(_ -> control.register(request));
    }

    /** The version that this process reports. */
    public String version() {
        return version;
    }

    /** Notes the leader's response to this process's request to stop, for {@link #status}. */
    GateAnswer stopAnswered(GateAnswer answer) {
        stopAnswer = answer;
        return answer;
    }

    private ProcessReport report() {
        GateAnswer stop = stopAnswer;
        Running runs = running;
        Phase phase;
        if (stop != null) {
            phase = stop.reasons().isEmpty() ? Phase.STOPPING : Phase.WAITING_TO_STOP;
        } else if (runs == null) {
            phase = Phase.STARTING;
        } else {
            phase = CaughtUp.isCaughtUp(runs) && CaughtUp.votes(runs) ? Phase.SERVING : Phase.CATCHING_UP;
        }
        return new ProcessReport(
                version,
                content.incarnation(),
                phase.word(),
                stop == null ? "" : String.join("; ", stop.reasons()),
                marker.crash(),
                runs == null ? List.of() : runs.group().alarms(),
                access.warnings(),
                config.node().orElse(""),
                config.zone().orElse(""));
    }

    /** What a member last reported of its process; empty when it has never responded. */
    public Optional<Heard> heard(String nodeId) {
        return nodeId.equals(self().toString()) ? Optional.of(new Heard(report(), 0, false)) : peers.heard(nodeId);
    }

    /** The nodes and zones whose loss would cost a quorum; none unless this coordinator leads. */
    public List<QuorumRisk> quorumRisks() {
        return running()
                .flatMap(runs -> runs.control()
                        .observed()
                        .map(observed -> QuorumRisk.of(runs.group().state(), observed, reportsOfVoters(runs.group()))))
                .orElse(List.of());
    }

    private Map<String, ProcessReport> reportsOfVoters(ClusterGroup group) {
        Map<String, ProcessReport> reports = new TreeMap<>();
        for (Member voter : group.status().voters()) {
            reports.put(
                    StoreId.parse(voter.nodeId()).name(),
                    heard(voter.nodeId()).map(Heard::report).orElse(ProcessReport.UNKNOWN));
        }
        return reports;
    }

    /** {@code host:port} of a coordinator's API; empty when the address is not known. */
    public String httpAddress(String nodeId) {
        return nodeId.equals(self().toString()) ? httpAddress() : peers.httpAddress(nodeId);
    }

    /** The ids of the group's members as far as this replica knows them; until then the founding members. */
    public List<String> members() {
        List<String> now = running().map(runs -> runs.group().members()).orElse(List.of());
        return now.isEmpty()
                ? running().map(Running::formation).map(Formation::members).orElse(List.of())
                : now;
    }

    /** {@code host:port} of the stores that are up, those that serve normally first. */
    public List<String> storeAddresses() {
        return running().stream()
                .flatMap(runs -> runs.group().state().presentStores().stream())
                .filter(store -> store.presence() == Presence.UP)
                .sorted(Comparator.comparing((StoreRecord store) -> store.intent() != Intent.SERVE)
                        .thenComparing(store -> store.id().name()))
                .map(StoreRecord::httpAddress)
                .toList();
    }

    /** Asks all coordinators for their status. Completes when all have responded or timed out; never fails. */
    public CompletionStage<List<Answer>> askOthers() {
        return peers.ask().toCompletionStage().exceptionally(failed -> List.of());
    }

    /** Reads the replicas of the coordinators' StatefulSet. An old number could let a voter stop before its removal. */
    CompletionStage<Optional<Integer>> readWantedCount() {
        return wantedCount.refresh().thenApply(_ -> wantedCount.poll());
    }

    /** The number of coordinators by {@code ASHLAR_EXPECT}. */
    int expectedCount() {
        return config.expect();
    }

    /** Names of the members that have not responded for {@link #SILENT_AFTER_MS}. */
    public List<String> silentMembers() {
        return members().stream()
                .filter(member -> !member.equals(self().toString()) && !peers.answered(member, SILENT_AFTER_MS))
                .map(member -> StoreId.parse(member).name())
                .toList();
    }

    /** Names of the members that are not known to read the data format. */
    public List<String> membersBelow(int format) {
        return members().stream()
                .filter(member -> !member.equals(self().toString()) && peers.dataFormat(member) < format)
                .map(member -> StoreId.parse(member).name())
                .toList();
    }

    /**
     * The data format with which the members let a new cluster begin; empty while one may still respond for the first
     * time. After {@link #SILENT_AFTER_MS} it no longer counts, since it would prevent the restore of every checkpoint of
     * the newest format.
     */
    private OptionalInt firstFormat() {
        int newest = DataDirectory.newestFormat();
        boolean hasWaited = peers.hasAskedFor(SILENT_AFTER_MS);
        List<Integer> formats = members().stream()
                .filter(member -> !member.equals(self().toString()))
                .map(peers::dataFormat)
                .toList();
        if (formats.contains(0) && !hasWaited) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(formats.stream().allMatch(format -> format == 0 || format >= newest) ? newest : 0);
    }

    private String httpAddress() {
        return PeerRules.address(config.advertiseHost(), httpPort);
    }

    private StoreId self() {
        return new StoreId(config.name(), directory.diskId());
    }

    private void runOnce() {
        try {
            if (running == null) {
                startGroup();
            } else {
                checkForFaults();
                refreshPeers();
                running.control().coordinatorsRead(firstFormat(), membersBelow(DataDirectory.FORMAT_AT_FIRST));
                running.control().tick();
                hurrySeeding();
                running.control().coordinatorsSilent(silentMembers());
                recordCrashes();
                changeMembers();
                raiseDataFormat();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (StartRefusedException | IOException unusable) {
            exit(unusable.getMessage());
        } catch (RuntimeException bug) {
            // Keep the loop running: the next turn decides again from the current state.
            LOG.error("the control loop failed, will retry", bug);
        }
    }

    /** Each step of adding a replica waits for a tick, and the keys of a seeded cluster are closed meanwhile. */
    private void hurrySeeding() {
        SeedState seeding = running.control().seeding();
        if ((seeding == SeedState.COPYING || seeding == SeedState.RECEIVING) && !loop.isShutdown()) {
            for (long afterMs = SEEDING_TICK_MS; afterMs < TICK_MS; afterMs += SEEDING_TICK_MS) {
                var unused = loop.schedule(running.control()::tick, afterMs, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void startGroup() throws IOException, InterruptedException {
        if (content.formation().isEmpty()) {
            decideFormation();
        } else {
            // Before the Raft port opens: it admits unknown names, also those of a copy of this cluster.
            lastAnswers = askPeers();
            if (Rejoin.isRemoved(config.name(), content.formation().get(), lastAnswers)) {
                LOG.warnf(
                        "the group has removed this coordinator, so its data was moved to %s. The coordinator exits; its"
                                + " next start joins the others as a new member",
                        directory.setAside());
                exit();
                return;
            }
        }
        if (content.formation().isPresent()) {
            try {
                Running started = GroupStart.start(vertx, config, directory, file, content, peers, marks, access);
                markExchange = new MarkExchange(marks, peers, started.group());
                started.control().awaitRestore(config.awaitRestore());
                running = started;
                waitingFor = "";
                if (config.awaitRestore() && KubernetesApi.isConfigured(System.getenv())) {
                    init = Optional.of(InitLoop.start(vertx, json, running.control()));
                }
                if (config.automaticRollout()) {
                    rollouts = Optional.of(RolloutLoop.start(
                            vertx,
                            access,
                            json,
                            running.control(),
                            running.formation().clusterId()));
                    conditions = ConditionLoop.start(vertx, access, json, running.control(), running.group());
                }
            } catch (StateDamagedException damaged) {
                exitToRejoin(damaged.getMessage());
            }
        }
    }

    /** Gives up a damaged disk if the other coordinators can replace it, as they replace a lost one. */
    private void exitToRejoin(String damage) throws IOException, InterruptedException {
        if (!Rejoin.isSafe(config.name(), content.formation().orElseThrow(), config.expect(), askPeers())) {
            throw new IOException(
                    damage + ". Nothing was changed. This coordinator rebuilds itself when it starts while"
                            + " a majority of the coordinators serves");
        }
        Path aside = directory.setAside();
        LOG.errorf(
                "the state is damaged, and all data was moved to %s. The coordinator exits; its next start joins the"
                        + " others as a new member. The damage: %s",
                aside, damage);
        exit();
    }

    private void decideFormation() throws IOException, InterruptedException {
        Bootstrap.Decision decision = Bootstrap.decide(self(), config.expect(), askPeers());
        boolean again = decision.equals(lastDecision);
        switch (decision) {
            case Bootstrap.Decision.Wait wait -> {
                waitingFor = wait.reason();
                if (!again) {
                    LOG.infof("the group is not formed yet: %s", wait.reason());
                }
            }
            case Bootstrap.Decision.Join join -> {
                // The incarnation becomes the replica number: it is higher than that of every disk which joined under
                // this name before.
                content = content.withFormation(join.formation().joinedAs(content.incarnation()));
                file.write(content);
                LOG.infof("joining cluster %s as replica %d", join.formation().clusterId(), content.incarnation());
            }
            case Bootstrap.Decision.Form form -> {
                if (again || !form.anew()) {
                    content = content.withFormation(form.formation());
                    file.write(content);
                    LOG.infof(
                            "forming cluster %s with %s",
                            form.formation().clusterId(), form.formation().members());
                }
            }
        }
        lastDecision = decision;
    }

    private List<Answer> askPeers() throws InterruptedException {
        try {
            return peers.ask().toCompletionStage().toCompletableFuture().get(ASK_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        }
    }

    private void refreshPeers() {
        long nowMs = System.nanoTime() / 1_000_000;
        if (askedMs == 0 || nowMs - askedMs >= ASK_EVERY_MS) {
            var unused = peers.ask().onSuccess(answers -> lastAnswers = answers);
            storeAddresses().forEach(access.peers()::prefetch);
            askedMs = nowMs;
        }
    }

    private void recordCrashes() {
        for (String member : members()) {
            heard(member)
                    .map(last -> last.report().crash())
                    .filter(crash -> !crash.isEmpty())
                    .ifPresent(crash -> running.control()
                            .coordinatorCrashed(StoreId.parse(member).name(), crash));
        }
    }

    /** On the leader, starts the next change of the coordinators' group; see {@link GroupMembers}. */
    private void changeMembers() {
        if (!running.group().leads() || !memberChange.isDone()) {
            return;
        }
        Optional<GroupMembers.Change> next = GroupMembers.decide(
                running.formation().clusterId(),
                running.group().status(),
                running.group().progress(),
                lastAnswers,
                wantedCount.poll());
        next.ifPresent(change -> {
            LOG.infof("changing the coordinators' group: %s", change);
            memberChange = running.group()
                    .change(change)
                    .orTimeout(MEMBER_CHANGE_MS, TimeUnit.MILLISECONDS)
                    .handle((done, failed) -> {
                        if (failed != null) {
                            LOG.warnf("the coordinators' group was not changed, will retry: %s", failed.getMessage());
                        }
                        return null;
                    });
        });
    }

    private void checkForFaults() throws InterruptedException {
        running.group().checkDiskSpace();
        hasKnownLeader |= running.group().leader().isPresent();
        String fault = running.group().fault();
        if (!fault.isEmpty()) {
            exit("the Raft engine failed: " + fault);
        } else if (running.group().alarms().contains(Alarms.STATE_DAMAGED)
                && Rejoin.mayExit(
                        config.name(),
                        running.formation(),
                        Math.max(config.expect(), members().size()),
                        askPeers())) {
            exit("a file of the state is damaged, and the other coordinators can rebuild it");
        } else if (!hasKnownLeader && Rejoin.isRemoved(config.name(), running.formation(), lastAnswers)) {
            exit("the group has removed this coordinator. Start it again: it then joins as a new member");
        } else if (Rejoin.isStranded(
                running.formation(), running.group().status().lastIndex(), config.expect(), lastAnswers)) {
            LOG.warnf(
                    "no coordinator has a vote in cluster %s, so it cannot add this one. The coordinator gives up its"
                            + " empty log and exits; its next start is that of an empty disk",
                    running.formation().clusterId());
            isStranded = true;
            exit();
        }
    }

    /** Raises the format of the data directory after {@code finalize}, so that older versions refuse this disk. */
    private void raiseDataFormat() throws IOException {
        int format = running.group().state().meta().formatVersion();
        if (format > directory.format()) {
            directory.raiseFormat(format);
            LOG.infof("raised the data format of this disk to %d; older versions can no longer use it", format);
        }
    }

    private void exit(String why) {
        LOG.errorf("the coordinator stops because of an error: %s", why);
        marker.failed(why);
        exit();
    }

    private void exit() {
        exitCode = EXIT_STOPPED;
        loop.shutdown();
        Quarkus.asyncExit(EXIT_STOPPED);
    }
}
