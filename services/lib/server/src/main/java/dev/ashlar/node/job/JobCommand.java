package dev.ashlar.node.job;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * Entry point of the commands of Kubernetes Jobs, which run with the images of the services: {@code backup DIRECTORY}
 * and {@code restore PATH}.
 *
 * <p>The manifests of earlier versions run {@code gate}, {@code watch} and {@code verify} around a sync. These commands
 * succeed without doing anything, since each process waits by itself until it may stop ({@link
 * dev.ashlar.node.stop.SafeStop}).
 *
 * <p>Exit codes: 0 success, 2 wrong arguments, others as documented by the command.
 */
public final class JobCommand {
    private static final int EXIT_USAGE = 2;
    private static final String BACKUP = "backup";
    private static final String RESTORE = "restore";
    private static final Set<String> PAST = Set.of("gate", "watch", "verify");

    private JobCommand() {}

    /** Whether the process arguments name a Job command; without one the service starts. */
    public static boolean isAsked(String... args) {
        return args.length > 0 && (args[0].equals(BACKUP) || args[0].equals(RESTORE) || PAST.contains(args[0]));
    }

    /** Runs the command and returns the exit code of the process. Blocks until the command is done. */
    public static int run(String[] args, Map<String, String> environment) {
        if (args.length != 2) {
            System.err.println("usage: backup DIRECTORY, or restore PATH");
            return EXIT_USAGE;
        }
        if (PAST.contains(args[0])) {
            System.out.println(args[0] + " " + args[1] + ": nothing to do. Pods wait by themselves until they may stop;"
                    + " remove these Jobs from the manifests");
            return 0;
        }
        return args[0].equals(BACKUP)
                ? BackupJob.run(Path.of(args[1]), environment)
                : RestoreJob.run(Path.of(args[1]), environment);
    }
}
