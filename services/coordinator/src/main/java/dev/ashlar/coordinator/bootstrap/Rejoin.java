package dev.ashlar.coordinator.bootstrap;

import java.util.List;
import java.util.function.Predicate;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.Phase;

/** Decision of a damaged, removed or stranded coordinator: whether it may give up its disk, and start with an empty one. */
public final class Rejoin {
    private Rejoin() {}

    /**
     * Whether a majority of the group serves without this coordinator. That majority has every committed entry, and can
     * add a member.
     *
     * @param expect the configured number of coordinators
     */
    public static boolean isSafe(String name, Formation formation, int expect, List<Answer> answers) {
        return hasMajority(name, formation, expect, answers, _ -> true);
    }

    /**
     * Whether a damaged coordinator that still votes may exit to rejoin. The remaining majority must store entries. Several
     * damaged coordinators exit in the order of their names, since none of them could start again without a majority.
     */
    public static boolean mayExit(String name, Formation formation, int expect, List<Answer> answers) {
        return hasMajority(name, formation, expect, answers, other -> {
            List<String> alarms = other.process().alarms();
            boolean exitsFirst =
                    alarms.contains(Alarms.STATE_DAMAGED) && other.name().compareTo(name) < 0;
            return !exitsFirst && !alarms.contains(Alarms.DISK_FULL) && !alarms.contains(Alarms.DISK_SLOW);
        });
    }

    /**
     * Whether this is a founding member that the group has removed, and whose name no other disk has taken. Raft never adds
     * a founding member again, so any committed list of voters without it is proof, however old that list is.
     */
    public static boolean isRemoved(String name, Formation formation, List<Answer> answers) {
        return formation.joinedAs() == 0
                && answers.stream()
                        .flatMap(answer -> answer.status().stream())
                        .filter(other -> other.clusterId().equals(formation.clusterId()))
                        .map(BootstrapStatus::voters)
                        .anyMatch(voters ->
                                !voters.isEmpty() && voters.stream().noneMatch(id -> id.startsWith(name + ".")));
    }

    /**
     * Whether the group that this coordinator asks to join has lost the disks of all its voters, so that nobody will add
     * it. That happens when all disks are lost, but the first new pod starts before the last old one has ended.
     *
     * @param lastIndex the last entry of this coordinator's log. Only an empty log is given up
     * @param expect the configured number of coordinators, all of which must respond. A coordinator that expects only
     *     itself has no evidence, since discovery may briefly omit the group to which it was added
     */
    public static boolean isStranded(Formation formation, long lastIndex, int expect, List<Answer> answers) {
        long withoutVote = answers.stream()
                .flatMap(answer -> answer.status().stream())
                .filter(Rejoin::hasNoVote)
                .map(BootstrapStatus::name)
                .distinct()
                .count();
        boolean allRespond = expect > 1 && answers.size() == expect;
        return formation.joinedAs() != 0 && lastIndex == 0 && allRespond && withoutVote == expect;
    }

    /** Whether a coordinator has an empty disk, or asks to join a group and knows that it does not vote yet. */
    static boolean hasNoVote(BootstrapStatus status) {
        return status.members().isEmpty()
                || (status.replica() != 0
                        && !status.voters().isEmpty()
                        && !status.voters().contains(status.name() + "." + status.diskId()));
    }

    private static boolean hasMajority(
            String name, Formation formation, int expect, List<Answer> answers, Predicate<BootstrapStatus> counts) {
        long serving = answers.stream()
                .flatMap(answer -> answer.status().stream())
                .filter(other -> other.clusterId().equals(formation.clusterId())
                        && !other.name().equals(name)
                        && other.process().phase().equals(Phase.SERVING.word()))
                .filter(counts)
                .map(BootstrapStatus::name)
                .distinct()
                .count();
        // The founding members say nothing here, since the group may have shrunk.
        int members = Math.max(expect, answers.size());
        return serving > members / 2;
    }
}
