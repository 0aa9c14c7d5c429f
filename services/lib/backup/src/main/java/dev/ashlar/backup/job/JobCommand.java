package dev.ashlar.backup.job;

import java.nio.file.Path;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Entry point of the Jobs: {@code backup DIRECTORY} and {@code restore PATH}. Wrong arguments end with exit code 2. */
public final class JobCommand {
    private static final int EXIT_USAGE = 2;
    private static final String BACKUP = "backup";
    private static final String RESTORE = "restore";

    private JobCommand() {}

    /** Whether the arguments of the process name a Job; without one the store starts. */
    public static boolean isAsked(String... args) {
        return args.length > 0 && (args[0].equals(BACKUP) || args[0].equals(RESTORE));
    }

    /** Runs the command and returns the exit code of the process. */
    public static int run(String[] args, Map<String, String> environment) {
        if (args.length != 2) {
            System.err.println("usage: backup DIRECTORY, or restore PATH");
            return EXIT_USAGE;
        }
        // Quarkus never starts here, and its log handler would queue the SDK's debug records until it overflows.
        Logger.getLogger("software.amazon.awssdk").setLevel(Level.WARNING);
        return args[0].equals(BACKUP)
                ? BackupJob.run(Path.of(args[1]), environment)
                : RestoreJob.run(Path.of(args[1]), environment);
    }
}
