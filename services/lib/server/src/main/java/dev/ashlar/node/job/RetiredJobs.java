package dev.ashlar.node.job;

import java.util.Set;

/**
 * Stubs for the obsolete commands {@code gate}, {@code watch} and {@code verify}, which older manifests run as
 * Kubernetes Jobs during an Argo CD sync to check that a rollout is safe. They succeed without doing anything: the
 * checks are unnecessary, since each process delays its own shutdown until that is safe
 * ({@link dev.ashlar.node.stop.SafeStop}).
 */
public final class RetiredJobs {
    private static final Set<String> COMMANDS = Set.of("gate", "watch", "verify");

    private RetiredJobs() {}

    /**
     * Whether the first argument is {@code gate}, {@code watch} or {@code verify}: obsolete commands for which
     * {@link #run} only prints a notice.
     */
    public static boolean isAsked(String... args) {
        return args.length > 0 && COMMANDS.contains(args[0]);
    }

    /**
     * Prints that the obsolete subcommand ({@code gate}, {@code watch} or {@code verify}) has nothing to do. These
     * checked that a rollout was safe; now each pod delays its own shutdown until it is safe. Returns exit code 0, so
     * that the Jobs of older manifests do not fail an Argo CD sync.
     */
    public static int run(String... args) {
        System.out.println(String.join(" ", args) + ": nothing to do. Pods wait by themselves until they may stop;"
                + " remove these Jobs from the manifests");
        return 0;
    }
}
