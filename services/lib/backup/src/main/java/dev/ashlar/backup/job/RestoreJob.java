package dev.ashlar.backup.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Origins;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.restore.CommandLines;
import dev.ashlar.backup.restore.RefusedException;
import dev.ashlar.backup.restore.Request;
import dev.ashlar.backup.restore.Restore;
import dev.ashlar.backup.restore.RestoreRecord;
import dev.ashlar.backup.restore.SeedStatus;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.error.UnreachableException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.common.cluster.SeedState;

/**
 * The command of the Job that restores a backup into a new cluster: {@code restore PATH}, where the path is a backup or
 * a directory of backups. It decides by the cluster's {@link RestoreRecord}, so it can fail at any point and start
 * again, and a Job object that is deleted and created again does no harm.
 *
 * <ul>
 *   <li>No restore so far: restore the newest backup with keys, of the directory and the bucket. The cluster that
 *       replaced a lost one may have been backed up too.
 *   <li>An unfinished restore: resume it, with the same file even if there are newer ones.
 *   <li>A restore that has ended: exit, whatever clients have written or deleted since. Fail if the path names another
 *       file, since the user then expects other data.
 * </ul>
 *
 * <p>{@code restore PATH --verify} chooses and reads the same backup, and needs no cluster. It runs before the claims of
 * a stopped cluster are deleted. {@code restore DIRECTORY --list} prints the {@link BackupTable}.
 *
 * <p>{@code restore PATH --keyspace=NAME [--prefix=PREFIX]} restores one keyspace into a running cluster, or its missing
 * keys with a prefix. It overwrites nothing, and continues an interrupted attempt.
 *
 * <p>Exit codes: 0 success, 3 refused, 1 try again.
 */
final class RestoreJob {

    private static final int EXIT_AGAIN = 1;
    private static final int EXIT_NO = 3;

    private final JobSettings settings;
    private final JobReport report;

    private RestoreJob(Map<String, String> environment, JobReport report) {
        this.report = report;
        this.settings = new JobSettings(environment);
    }

    @FunctionalInterface
    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    static int run(Path path, Map<String, String> environment, Conversion.Program converter, JobReport report) {
        RestoreJob job = new RestoreJob(environment, report);
        return exitCode(() -> {
            boolean separatesApis = job.settings.separatesApis();
            try (ApiClient stores = job.settings.storesOfOneCluster();
                    Conversion conversion =
                            new Conversion(converter, job.settings.sortDirectory(), SortSpace.FREE_PERCENT_MIN)) {
                job.restore(stores, path, conversion, separatesApis);
            }
        });
    }

    static int keyspace(
            Path path,
            Request.Selection only,
            Map<String, String> environment,
            Conversion.Program converter,
            JobReport report) {
        RestoreJob job = new RestoreJob(environment, report);
        return exitCode(() -> {
            try (ApiClient stores = job.settings.storesOfOneCluster();
                    Conversion conversion =
                            new Conversion(converter, job.settings.sortDirectory(), SortSpace.FREE_PERCENT_MIN)) {
                job.restoreKeyspace(stores, path, conversion, only);
            }
        });
    }

    static int verify(Path path, Map<String, String> environment, JobReport report) {
        return exitCode(
                () -> ChosenBackup.of(path, new JobSettings(environment)).reportVerified(report));
    }

    static int list(Path directory, Map<String, String> environment, JobReport report) {
        return exitCode(() -> BackupTable.print(directory, new JobSettings(environment), report));
    }

    private static int exitCode(Task task) {
        try {
            task.run();
            return 0;
        } catch (RefusedException | AshlarException | IOException e) {
            boolean mayPass = mayPass(e);
            System.out.println(
                    "restore: " + (mayPass ? "" : "refused: ") + (e.getMessage() == null ? e : e.getMessage()));
            return mayPass ? EXIT_AGAIN : EXIT_NO;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return EXIT_AGAIN;
        }
    }

    private static boolean mayPass(Exception failure) {
        return switch (failure) {
            case UnreachableException _, UnknownOutcomeException _ -> true;
            case AshlarException refused -> refused.status() == 429 || refused.status() >= 500;
            case RefusedException _, JobSettings.InvalidException _, Conversion.ImpossibleException _ -> false;
            default -> true;
        };
    }

    private void restore(ApiClient stores, Path path, Conversion conversion, boolean separatesApis)
            throws IOException, InterruptedException {
        SeedState seeding = SeedStatus.of(stores).state();
        if (seeding == SeedState.LOST) {
            throw new RefusedException(SeedStatus.LOST);
        }
        RestoreRecord record = seeding == SeedState.WAITING ? RestoreRecord.NONE : RestoreRecord.of(stores);
        if (record.isDone()) {
            if (!Files.isDirectory(path)
                    && !record.isDoneWith(path.getFileName().toString())) {
                throw new RefusedException("this cluster was restored from another file (" + record.mark() + "), so "
                        + path.getFileName() + " was not restored, and nothing was changed. To keep its data, remove"
                        + " the Job. To replace its data, follow docs/operations/restore.md");
            }
            System.out.println(
                    "restore: this cluster was restored already (" + record.mark() + "), nothing was changed");
            report.restoredEarlier();
            return;
        }
        ChosenBackup chosen = ChosenBackup.of(
                record.begunWith().map(name -> begun(path, name)).orElse(path), settings);
        Request request = new Request(record.isResumable(), separatesApis, Optional.empty(), true, commands(chosen));
        Restore.Result result = run(stores, chosen, conversion, request);
        end(RestoreRecord.done(chosen.file().getFileName().toString(), chosen.contents(), result), result);
    }

    private void restoreKeyspace(ApiClient stores, Path path, Conversion conversion, Request.Selection only)
            throws IOException, InterruptedException {
        // One keyspace would end the wait, and open the cluster without all others.
        if (SeedStatus.of(stores).state() == SeedState.WAITING) {
            throw new RefusedException("the cluster has no data, and waits for the restore of all of it; nothing was"
                    + " changed. Run `rollout restore` without --keyspace");
        }
        ChosenBackup chosen = ChosenBackup.of(path, settings);
        boolean resumes = only.prefix().isEmpty() && RestoreRecord.isUnfinished(stores, only.target());
        // The record of a Job describes the whole cluster, so this is a request as of the command line.
        Request request = new Request(resumes, false, Optional.of(only), false, commands(chosen));
        Restore.Result result = run(stores, chosen, conversion, request);
        end(
                "restored " + (result.created() + result.etcdKeys()) + " keys of the keyspace " + only.target()
                        + " from " + chosen.file() + ", "
                        + Origins.of(chosen.contents().header(), Instant.now())
                        + (only.prefix().isPresent()
                                ? "; " + result.present() + " existed, and keep their values"
                                : ""),
                result);
    }

    private static CommandLines commands(ChosenBackup chosen) {
        return new CommandLines(List.of(), chosen.file().toString());
    }

    private Restore.Result run(ApiClient stores, ChosenBackup chosen, Conversion conversion, Request request)
            throws IOException, InterruptedException {
        Restore restore = new Restore(
                stores,
                chosen.file(),
                chosen.contents(),
                conversion,
                request,
                new Restore.Settings(settings.timeout(), sortDirectory()),
                note -> System.out.println("restore: " + note));
        return restore.run(restore.plan(), Progress.inLog(System.out, "restore"));
    }

    private void end(String summary, Restore.Result result) {
        System.out.println("restore: " + summary);
        if (!result.conflicts().isEmpty()) {
            throw new RefusedException(String.join("; ", result.conflicts())
                    + ". Nothing was overwritten, and everything else was restored.");
        }
        report.restored();
    }

    private Optional<Path> sortDirectory() {
        Optional<Path> directory = settings.sortDirectory();
        if (directory.isEmpty() || SortSpace.suffices(directory.get())) {
            return directory;
        }
        System.out.println("restore: sorting only in memory, which makes a large restore slower: " + directory.get()
                + " (ASHLAR_SORT_DIR) is missing, or a temporary file could leave less than "
                + SortSpace.FREE_PERCENT_MIN + " % of its disk free");
        return Optional.empty();
    }

    /** The file with which an earlier attempt began. */
    private static Path begun(Path path, String name) {
        Path file = Files.isDirectory(path) ? path.resolve(name) : path;
        if (!name.equals(file.getFileName().toString())) {
            throw new RefusedException("an earlier restore has begun with another file, " + name
                    + "; nothing was changed. Name that file, or begin again with a new cluster");
        }
        return file;
    }
}
