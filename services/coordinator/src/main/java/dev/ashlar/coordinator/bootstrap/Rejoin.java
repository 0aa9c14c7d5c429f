package dev.ashlar.coordinator.bootstrap;

import java.util.List;

import dev.ashlar.common.cluster.BootstrapStatus;
import dev.ashlar.common.cluster.Phase;

/** Decision of a coordinator whose state is damaged: whether it may give up its disk, and join again as a new member. */
public final class Rejoin {
    private Rejoin() {}

    /**
     * Whether a majority of the group serves without this coordinator. That majority has every committed entry, and can
     * add a member.
     *
     * @param expect the configured number of coordinators
     */
    public static boolean isSafe(String name, Formation formation, int expect, List<Answer> answers) {
        long serving = answers.stream()
                .flatMap(answer -> answer.status().stream())
                .filter(other -> other.clusterId().equals(formation.clusterId())
                        && !other.name().equals(name)
                        && other.process().phase().equals(Phase.SERVING.word()))
                .map(BootstrapStatus::name)
                .distinct()
                .count();
        int members =
                Math.max(Math.max(expect, answers.size()), formation.members().size());
        return serving > members / 2;
    }
}
