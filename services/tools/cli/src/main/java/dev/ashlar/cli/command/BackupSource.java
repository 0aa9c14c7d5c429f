package dev.ashlar.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Download;
import dev.ashlar.backup.file.Origins;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.S3Location;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Terminal;

/**
 * A backup that the user named on the command line, verified and available as a local file that can be read repeatedly.
 * A backup from standard input or S3 is copied into a temporary directory, which only the user can read and which
 * {@link #close} deletes.
 *
 * @param name the backup's path or URL, for messages
 */
record BackupSource(String name, Path file, Backup contents, boolean isTemporary) implements AutoCloseable {
    /**
     * Opens a backup and verifies its integrity. From an S3 folder it takes the newest backup, but skips those that are
     * empty or come from a partly restored cluster. Such files appear if a backup job runs on a replacement
     * cluster before its data is restored. A folder that two clusters share is refused.
     *
     * @param argument a file, {@code -} for standard input, {@code s3://BUCKET/KEY} or {@code s3://BUCKET/FOLDER/}
     * @param keyspace the keyspace that the caller needs, or empty for all. Backups in an S3 folder that exclude a
     *     needed keyspace are skipped too
     * @param isUsed true if the caller will restore or export the backup. For a local file that holds a RocksDB
     *     checkpoint, this method then checks only the structure, since the caller verifies the data as it reads it.
     *     Logical backups, and copies from S3 or standard input, are always verified in full here
     */
    static BackupSource of(String argument, Optional<String> keyspace, boolean isUsed, Terminal terminal)
            throws IOException {
        BackupSource source = isUsed && isFile(argument)
                ? new BackupSource(
                        argument,
                        Path.of(argument),
                        Backup.inspect(Path.of(argument), Progress.onTerminal(terminal.err(), "verify")),
                        false)
                : open(argument, terminal, true, backup -> backup.unfitFor(keyspace));
        warn(source.name, source.contents, terminal);
        return source;
    }

    /**
     * Opens a backup and checks its integrity, for the command that verifies backups. From an S3 folder it always takes
     * the newest backup, even an empty or incomplete one, so that an older backup cannot hide a problem.
     */
    static BackupSource newest(String argument, Terminal terminal) throws IOException {
        return open(argument, terminal, false, _ -> Optional.empty());
    }

    /** Warns if a backup omits keyspaces, has no keys, or comes from a partly restored cluster. */
    static void warn(String name, Backup backup, Terminal terminal) {
        backup.omission().ifPresent(what -> terminal.err().println("warning: the backup " + name + " " + what));
        backup.shortcoming().ifPresent(why -> terminal.err()
                .println("warning: the backup " + name + " " + why
                        + ". If the cluster has lost its data, keep the older backups and restore one of them"));
    }

    /** @param needsOneOwner whether an S3 folder that clusters share is refused, or only causes a warning */
    private static BackupSource open(
            String argument, Terminal terminal, boolean needsOneOwner, Function<Backup, Optional<String>> unfit)
            throws IOException {
        if (isFile(argument)) {
            return new BackupSource(argument, Path.of(argument), verify(Path.of(argument), terminal), false);
        }
        Path copy = Files.createTempDirectory("ashlar-").resolve("copy.backup");
        // Delete the backup's temporary copy and its directory even after Ctrl-C. The directory is registered first,
        // since deleteOnExit() deletes in reverse order.
        List.of(copy.getParent(), copy, Download.part(copy))
                .forEach(path -> path.toFile().deleteOnExit());
        try {
            if (argument.equals("-")) {
                Files.copy(terminal.in(), copy);
                return new BackupSource(argument, copy, verify(copy, terminal), true);
            }
            S3Location location = S3Location.parse(argument);
            try (Bucket bucket = bucket(location, terminal)) {
                return location.name().isEmpty()
                        ? choose(bucket, list(bucket, needsOneOwner, terminal), copy, terminal, unfit)
                        : download(bucket, location.name(), copy, terminal);
            }
        } catch (IOException | RuntimeException failed) {
            delete(copy);
            throw failed;
        }
    }

    private static boolean isFile(String argument) {
        return !argument.equals("-") && !S3Location.isS3(argument);
    }

    private static List<StoredBackup> list(Bucket bucket, boolean needsOneOwner, Terminal terminal) throws IOException {
        List<StoredBackup> backups = bucket.list();
        if (Origins.areInterleaved(backups)) {
            String shared = "several clusters have written to this folder at the same time. Give the full name of the"
                    + " right backup. The newest are " + Origins.choices(backups, each -> bucket.address(each.name()));
            if (needsOneOwner) {
                throw new IOException(shared);
            }
            terminal.err().println("warning: " + shared);
        }
        return backups;
    }

    private static BackupSource choose(
            Bucket bucket,
            List<StoredBackup> backups,
            Path copy,
            Terminal terminal,
            Function<Backup, Optional<String>> unfit)
            throws IOException {
        String rank = "the newest backup is ";
        for (StoredBackup backup : backups) {
            terminal.err().println(rank + bucket.address(backup.name()));
            BackupSource source;
            try {
                source = download(bucket, backup.name(), copy, terminal);
            } catch (IOException failed) {
                throw backup.hasHeader()
                        ? failed
                        : new IOException(
                                StoredBackup.mayBeNewest(failed)
                                        + ". Make it readable, or give the full name of an older one",
                                failed);
            }
            Optional<String> shortcoming = unfit.apply(source.contents);
            if (shortcoming.isEmpty()) {
                if (Origins.isOfFreshStart(source.contents, backups)) {
                    terminal.err()
                            .println(
                                    "warning: its cluster may have begun empty, and an earlier cluster has backups too."
                                            + " The newest are "
                                            + Origins.choices(backups, each -> bucket.address(each.name())));
                }
                return source;
            }
            terminal.err().println("skipped, because it " + shortcoming.get());
            Files.delete(copy);
            rank = "the backup before it is ";
        }
        throw new IOException(
                backups.isEmpty()
                        ? "the folder has no file that ends in .backup"
                        : "the folder has no backup with keys. To use a skipped backup, give its full name");
    }

    private static BackupSource download(Bucket bucket, String name, Path copy, Terminal terminal) throws IOException {
        bucket.get(name, copy);
        return new BackupSource(bucket.address(name), copy, verify(copy, terminal), true);
    }

    private static Backup verify(Path file, Terminal terminal) throws IOException {
        return Backup.verify(file, Progress.onTerminal(terminal.err(), "verify"));
    }

    static Bucket bucket(S3Location location, Terminal terminal) throws IOException {
        // The S3 SDK logs through SLF4J. Suppress SLF4J's warning that this program has no logging backend.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        return Bucket.open(location, terminal.env());
    }

    @Override
    public void close() {
        if (isTemporary) {
            delete(file);
        }
    }

    private static void delete(Path copy) {
        try {
            Files.deleteIfExists(copy);
            Files.deleteIfExists(copy.getParent());
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED, "a temporary copy of the backup was not deleted: " + FileTrouble.of(failed));
        }
    }
}
