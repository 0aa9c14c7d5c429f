package dev.ashlar.backup.job;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

import dev.ashlar.backup.file.Conversion;
import dev.ashlar.common.dns.NameCache;
import dev.ashlar.common.error.MessageStream;

/**
 * Entry point of the Jobs and the archiver: {@code backup DIRECTORY [--before-restore]},
 * {@code restore PATH [--verify | --list]} and {@code archive}. Wrong arguments end with exit code 2.
 */
public final class JobCommand {
    private static final int EXIT_USAGE = 2;
    private static final String BACKUP = "backup";
    private static final String RESTORE = "restore";
    private static final String ARCHIVE = "archive";
    private static final String BEFORE_RESTORE = "--before-restore";
    private static final String VERIFY = "--verify";
    private static final String LIST = "--list";
    private static final Map<String, String> COMMAND_OF_OPTION =
            Map.of(BEFORE_RESTORE, BACKUP, VERIFY, RESTORE, LIST, RESTORE);

    private JobCommand() {}

    /** Whether the arguments of the process name a Job; without one the store starts. */
    public static boolean isAsked(String... args) {
        return args.length > 0 && List.of(BACKUP, RESTORE, ARCHIVE).contains(args[0]);
    }

    /** As {@link #run(String[], Map, Conversion.Program, JobReport)}, outside the store's program. */
    public static int run(String[] args, Map<String, String> environment) {
        return run(
                args,
                environment,
                (_, _) -> {
                    throw new Conversion.ImpossibleException("only the store's program can do that");
                },
                new JobReport());
    }

    /** Runs the command and returns the exit code of the process. */
    public static int run(
            String[] args, Map<String, String> environment, Conversion.Program converter, JobReport report) {
        // Options are no variables: an older image must fail, and must not report a restore as a verification.
        String option = args.length == 3 ? args[2] : "";
        if (!args[0].equals(COMMAND_OF_OPTION.get(option)) && args.length != (args[0].equals(ARCHIVE) ? 1 : 2)) {
            System.err.println(
                    "usage: backup DIRECTORY [--before-restore], restore PATH [--verify | --list], or archive");
            return EXIT_USAGE;
        }
        NameCache.keepLastAddresses();
        quietLogs();
        // The standard streams are the Job's log.
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(new MessageStream(out));
        System.setErr(new MessageStream(err));
        try {
            return switch (args[0]) {
                case BACKUP -> BackupJob.run(Path.of(args[1]), environment, option.equals(BEFORE_RESTORE), report);
                case RESTORE ->
                    switch (option) {
                        case VERIFY -> RestoreJob.verify(Path.of(args[1]), environment, report);
                        case LIST -> RestoreJob.list(Path.of(args[1]), environment);
                        default -> RestoreJob.run(Path.of(args[1]), environment, converter, report);
                    };
                default -> ArchiveJob.run(environment);
            };
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    /** For commands that never start Quarkus, whose log handler would queue debug records until it overflows. */
    public static void quietLogs() {
        Logger.getLogger("").setLevel(Level.WARNING);
        Logger.getLogger("software.amazon.awssdk").setLevel(Level.WARNING);
    }
}
