package dev.ashlar.coordinator.bootstrap;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.BootstrapStatus;

/**
 * Decision of a coordinator with an empty disk: form the group, join one, or wait. The first rule that applies decides.
 *
 * <ol>
 *   <li>Another coordinator belongs to a group whose founding members include this process (after a crash while the
 *       group was formed): form the group with the same members.
 *   <li>Another coordinator belongs to a group without this process: join that group. This process chooses its own
 *       replica number, and the group's leader adds it ({@link GroupMembers}). A coordinator that reports that it
 *       has no vote yet is no evidence that the group still exists.
 *   <li>Discovery names exactly {@code expect} addresses, all answer, all are empty, their names and ids are distinct,
 *       and this process is one of them: form a new group with all of them.
 *   <li>Otherwise wait.
 * </ol>
 */
public final class Bootstrap {
    private Bootstrap() {}

    /** What to do now. */
    public sealed interface Decision {
        /** Form the group. {@code anew} is false when another coordinator has formed it already. */
        record Form(Formation formation, boolean anew) implements Decision {}

        /** Join an existing group. */
        record Join(Formation formation) implements Decision {}

        /** Ask again later. The reason is text for people. */
        record Wait(String reason) implements Decision {}
    }

    public static Decision decide(StoreId self, int expect, List<Answer> answers) {
        List<BootstrapStatus> statuses =
                answers.stream().flatMap(answer -> answer.status().stream()).toList();
        Set<Formation> formed = statuses.stream()
                .filter(status -> !status.members().isEmpty())
                .map(status -> new Formation(status.clusterId(), status.members()))
                .collect(Collectors.toSet());
        List<Formation> ours =
                formed.stream().filter(formation -> formation.has(self)).toList();
        if (ours.size() == 1) {
            return new Decision.Form(ours.getFirst(), false);
        }
        if (ours.size() > 1) {
            return wait(
                    "this disk is a member of two groups: " + clusterIds(formed) + ". Empty the disks of one group");
        }
        if (formed.size() == 1) {
            return statuses.stream().allMatch(Rejoin::hasNoVote)
                    ? wait("no voter of cluster " + clusterIds(formed) + " responds")
                    : new Decision.Join(formed.iterator().next());
        }
        if (!formed.isEmpty()) {
            return wait("found more than one group to join: " + clusterIds(formed)
                    + ". Empty the disks of all groups but one");
        }
        if (answers.size() != expect) {
            return wait("expecting " + expect + " coordinators, discovery names " + answers.size()
                    + (answers.isEmpty() ? "" : ": " + addresses(answers)));
        }
        List<Answer> silent =
                answers.stream().filter(answer -> answer.status().isEmpty()).toList();
        if (!silent.isEmpty()) {
            return wait("no response yet from " + addresses(silent));
        }
        return formAnew(self, expect, statuses);
    }

    private static Decision formAnew(StoreId self, int expect, List<BootstrapStatus> statuses) {
        Set<String> names = new TreeSet<>();
        Set<String> ids = new TreeSet<>();
        for (BootstrapStatus status : statuses) {
            names.add(status.name());
            ids.add(status.name() + "." + status.diskId());
        }
        if (ids.size() != expect || names.size() != expect) {
            return wait("expecting " + expect + " different coordinators, but these responded: " + ids);
        }
        if (!ids.contains(self.toString())) {
            return wait("discovery does not name this process, " + self + ", but " + ids);
        }
        return new Decision.Form(Formation.of(List.copyOf(ids)), true);
    }

    private static String addresses(List<Answer> answers) {
        return String.join(", ", answers.stream().map(Answer::address).toList());
    }

    private static String clusterIds(Set<Formation> formed) {
        return String.join(
                ", ", formed.stream().map(Formation::clusterId).sorted().toList());
    }

    private static Decision.Wait wait(String reason) {
        return new Decision.Wait(reason);
    }
}
