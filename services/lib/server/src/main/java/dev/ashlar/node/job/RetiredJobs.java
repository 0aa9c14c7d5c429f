package dev.ashlar.node.job;

import java.util.Set;

/**
 * Stubs for the obsolete commands {@code gate}, {@code watch} and {@code verify}, which older manifests run as
 * Kubernetes Jobs during an Argo CD sync. They succeed without doing anything, since each process delays its own
 * shutdown until that is safe ({@link dev.ashlar.node.stop.SafeStop}).
 */
public final class RetiredJobs {
    private static final Set<String> COMMANDS = Set.of("gate", "watch", "verify");

    private RetiredJobs() {}

    /** Whether the command line starts with one of the retired commands. */
    public static boolean isAsked(String... args) {
        return args.length > 0 && COMMANDS.contains(args[0]);
    }

    /** Prints that the command is obsolete, and returns the exit code 0. */
    public static int run(String... args) {
        System.out.println(String.join(" ", args) + ": nothing to do. Pods wait by themselves until they may stop;"
                + " remove these Jobs from the manifests");
        return 0;
    }
}
