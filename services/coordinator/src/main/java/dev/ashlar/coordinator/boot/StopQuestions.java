package dev.ashlar.coordinator.boot;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.StopRequest;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.bootstrap.Answer;
import dev.ashlar.coordinator.bootstrap.GroupMembers;
import dev.ashlar.coordinator.stop.CoordinatorsSeen;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

/**
 * The leading coordinator's answers to the question whether a store or a coordinator may stop. People, stores and the
 * other coordinators ask.
 */
@ApplicationScoped
public class StopQuestions {
    private final CoordinatorNode node;

    @Inject
    StopQuestions(CoordinatorNode node) {
        this.node = node;
    }

    /** Whether a store may stop; {@code not_found} when no store has this name. */
    public GateAnswer store(String name) {
        return leading()
                .control()
                .mayStoreStop(name)
                .orElseThrow(() -> new ApiException(ErrorCode.NOT_FOUND, "no store " + name + " has registered"));
    }

    /** Answers the request of a store process to stop. After a permission the store stops. */
    public GateAnswer store(String name, StopRequest process) {
        return leading().control().requestStop(name, process);
    }

    /**
     * Whether a coordinator may stop. Only members that answer at this moment count: one that has just died would
     * otherwise still count towards the majority.
     *
     * @param asks whether the coordinator itself asks and stops after a permission
     */
    public CompletionStage<GateAnswer> coordinator(String name, boolean asks) {
        return node.readWantedCount().thenCompose(wanted -> coordinator(name, asks, wanted));
    }

    private CompletionStage<GateAnswer> coordinator(String name, boolean asks, Optional<Integer> wanted) {
        return node.askOthers().thenCompose(this::confirmed).thenApply(asked -> {
            CoordinatorNode.Running running = leading();
            CoordinatorsSeen seen = seen(running, asked, wanted.orElse(node.expectedCount()));
            if (!seen.members().contains(name)) {
                throw new ApiException(
                        ErrorCode.NOT_FOUND, name + " is not a member of the coordinators' group: " + seen.members());
            }
            boolean isSurplus = running.group().status().voters().stream()
                    .anyMatch(voter -> name(voter).equals(name) && GroupMembers.isSurplus(voter, wanted));
            if (isSurplus) {
                // Its pod never returns, and the removal of another surplus voter may count on its vote.
                return GateAnswer.of(
                        List.of(name + " is beyond the StatefulSet's replicas, and waits for its removal"));
            }
            return running.control().mayCoordinatorStop(seen, name, asks);
        });
    }

    /** The confirmation completes on the engine's thread, which must not wait for the locks of the decision. */
    private CompletionStage<List<Answer>> confirmed(List<Answer> asked) {
        return leading().group().confirmed().thenApplyAsync(_ -> asked);
    }

    private CoordinatorNode.Running leading() {
        return node.running()
                .filter(running -> running.group().leads())
                .orElseThrow(() -> new ApiException(ErrorCode.NO_LEADER, "this coordinator is not the leader", 1_000));
    }

    private CoordinatorsSeen seen(CoordinatorNode.Running running, List<Answer> asked, int configured) {
        GroupStatus status = running.group().status();
        List<String> members = status.voters().stream().map(StopQuestions::name).toList();
        List<String> joining = status.learners().stream()
                .map(StopQuestions::name)
                .filter(learner -> !members.contains(learner))
                .toList();
        return new CoordinatorsSeen(
                node.name(),
                members,
                joining,
                silent(status, asked),
                GroupHealth.of(node, running.group(), status).unhealthy(),
                configured);
    }

    /** The voters whose disk has not responded. A coordinator that is back with a new disk is not yet the voter. */
    static List<String> silent(GroupStatus status, List<Answer> asked) {
        Set<String> answered = asked.stream()
                .flatMap(answer -> answer.status().stream())
                .map(other -> new StoreId(other.name(), other.diskId()).toString())
                .collect(Collectors.toSet());
        return status.voters().stream()
                .filter(voter -> !voter.equals(status.local()) && !answered.contains(voter.nodeId()))
                .map(StopQuestions::name)
                .toList();
    }

    private static String name(Member member) {
        return StoreId.parse(member.nodeId()).name();
    }
}
