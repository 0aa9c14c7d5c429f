package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import dev.ashlar.backup.archive.Archive;
import dev.ashlar.backup.archive.ArchiveException;
import dev.ashlar.backup.archive.Listing;
import dev.ashlar.backup.archive.RecoveryTarget;
import dev.ashlar.backup.archive.Times;
import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.job.JobCommand;
import dev.ashlar.backup.job.RecoverArguments;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.S3Location;

/** {@code recover} from an archive: {@code --list}, {@code --at}, and the Job of {@code make recover}. */
final class ArchiveCommand {
    /** The files that the Job writes. It keeps only the newest. */
    private static final String JOB_FILES = "point-in-time-*";

    private final RecoverArguments arguments;
    private final BackupOutput.Form form;
    private final PrintStream out;
    private final PrintStream err;

    ArchiveCommand(RecoverArguments arguments, BackupOutput.Form form, PrintStream out, PrintStream err) {
        this.form = form;
        this.arguments = arguments;
        this.out = out;
        this.err = err;
    }

    void run(Map<String, String> environment) throws IOException {
        JobCommand.quietLogs();
        String url = arguments.sources().stream()
                .findFirst()
                .orElseGet(() -> environment.getOrDefault("ASHLAR_S3_URL", "").strip());
        if (url.isEmpty()) {
            throw new ArchiveException("no archive is named: add --from s3://BUCKET/PREFIX, or set ASHLAR_S3_URL");
        }
        try (Archive archive = new Archive(Bucket.open(S3Location.parse(url).asFolder(), environment))) {
            if (arguments.lists()) {
                Listing.of(archive.wholeCatalog()).forEach(out::println);
            } else if (arguments.isJob()) {
                runJob(archive, arguments.output().orElseThrow());
            } else {
                Path output = arguments.output().orElseThrow();
                BackupOutput.checkAbsent(output);
                recover(
                        archive,
                        target(archive, output),
                        output.toAbsolutePath().getParent(),
                        Duration.ofSeconds(1));
                verify(output, Progress.onTerminal(err, "verify"))
                        .shortcoming()
                        .ifPresent(what -> err.println("warning: the backup " + what));
            }
        } catch (ArchiveException.Ambiguous ambiguous) {
            if (arguments.isJob()) {
                throw ambiguous; // bin/recover.sh prints the commands of make.
            }
            throw new ArchiveException(ambiguous.timelines().stream()
                    .map(name -> arguments.commandFor(url, name))
                    .collect(Collectors.joining(" or ", ambiguous.getMessage() + ": ", "")));
        }
    }

    /** Kubernetes may run the Job again at any time, and a restore may be reading its file by then. */
    private void runJob(Archive archive, Path output) throws IOException {
        if (!Files.exists(output)) {
            RecoveryTarget target = target(archive, output);
            // The claim of the backups has room for one more file, and not for an earlier one or the states as well.
            try (DirectoryStream<Path> earlier =
                    Files.newDirectoryStream(output.toAbsolutePath().getParent(), JOB_FILES)) {
                for (Path file : earlier) {
                    Files.delete(file);
                }
            }
            recover(archive, target, Path.of(System.getProperty("java.io.tmpdir")), Duration.ofSeconds(10));
        }
        Optional<String> shortcoming =
                verify(output, Progress.inLog(err, "verify")).shortcoming();
        if (shortcoming.isPresent()) {
            Files.delete(output);
            throw new ArchiveException("the state at that time " + shortcoming.get()
                    + ", so it must not replace a cluster. Choose another time or timeline");
        }
    }

    private void recover(Archive archive, RecoveryTarget target, Path work, Duration progressEvery) throws IOException {
        target.recover(
                from -> new ArchiveRecovery(archive, from, form, err::println, progressEvery)
                        .run(arguments.output().orElseThrow(), work),
                warning -> err.println("warning: " + warning));
    }

    private RecoveryTarget target(Archive archive, Path output) throws IOException {
        if (!Files.isDirectory(output.toAbsolutePath().getParent())) {
            throw new ArchiveException("the directory of " + output + " does not exist");
        }
        return RecoveryTarget.of(archive.wholeCatalog(), arguments.at().orElseThrow(), arguments.timeline());
    }

    private Backup verify(Path output, Progress progress) throws IOException {
        Backup contents = Backup.verify(output, progress);
        err.println(output + ": verified; the state of "
                + Times.text(contents.header().createdMs()) + ", with "
                + contents.allKeys() + " keys"
                + contents.omission().map(what -> "; it " + what).orElse(""));
        return contents;
    }
}
