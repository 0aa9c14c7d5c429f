package dev.ashlar.backup.job;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.restore.Request;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.dns.NameCache;
import dev.ashlar.common.error.MessageStream;

/** Entry point of the Jobs and the archiver. Arguments that differ from {@link #USAGE} end with exit code 2. */
public final class JobCommand {
    private static final int EXIT_USAGE = 2;
    private static final String BACKUP = "backup";
    private static final String RESTORE = "restore";
    private static final String INIT = "init";
    private static final String ARCHIVE = "archive";
    private static final String BEFORE_RESTORE = "--before-restore";
    private static final String VERIFY = "--verify";
    private static final String LIST = "--list";
    private static final String REPLACE = "--replace=";
    private static final String KEYSPACE = "--keyspace=";
    private static final String PREFIX = "--prefix=";
    private static final String USAGE = "usage: backup DIRECTORY [--before-restore],"
            + " restore PATH [--verify | --list | --keyspace=NAME [--prefix=PREFIX]],"
            + " init DIRECTORY [--replace=CLUSTER], or archive";

    /** The options that may follow the path of each command. */
    private static final Map<String, List<List<String>>> OPTIONS = Map.of(
            BACKUP, List.of(List.of(BEFORE_RESTORE)),
            RESTORE, List.of(List.of(VERIFY), List.of(LIST), List.of(KEYSPACE), List.of(KEYSPACE, PREFIX)),
            INIT, List.of(List.of(REPLACE)),
            ARCHIVE, List.of());

    private JobCommand() {}

    /** Whether the arguments of the process name a Job; without one the store starts. */
    public static boolean isAsked(String... args) {
        return args.length > 0 && OPTIONS.containsKey(args[0]);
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
        List<String> options = Stream.of(args)
                .skip(2)
                .map(word -> word.replaceFirst("(?s)=.*", "="))
                .toList();
        String option = options.isEmpty() ? "" : options.getFirst();
        boolean isValid = options.isEmpty()
                ? args.length == (args[0].equals(ARCHIVE) ? 1 : 2)
                : OPTIONS.getOrDefault(args[0], List.of()).contains(options);
        if (!isValid || !value(args, KEYSPACE).stream().allMatch(BackupItem::isKeyspaceName)) {
            System.err.println(USAGE);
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
                        case LIST -> RestoreJob.list(Path.of(args[1]), environment, report);
                        case KEYSPACE ->
                            RestoreJob.keyspace(Path.of(args[1]), selection(args), environment, converter, report);
                        default -> RestoreJob.run(Path.of(args[1]), environment, converter, report);
                    };
                case INIT ->
                    InitJob.run(Path.of(args[1]), value(args, REPLACE).filter(id -> !id.isEmpty()), environment);
                default -> ArchiveJob.run(environment);
            };
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    private static Optional<String> value(String[] args, String option) {
        return Stream.of(args)
                .skip(2)
                .filter(word -> word.startsWith(option))
                .map(word -> word.substring(option.length()))
                .findFirst();
    }

    private static Request.Selection selection(String[] args) {
        String keyspace = value(args, KEYSPACE).orElseThrow();
        return new Request.Selection(keyspace, keyspace, value(args, PREFIX), false, Optional.empty());
    }

    /** For commands that never start Quarkus, whose log handler would queue debug records until it overflows. */
    public static void quietLogs() {
        Logger.getLogger("").setLevel(Level.WARNING);
        Logger.getLogger("software.amazon.awssdk").setLevel(Level.WARNING);
    }
}
