package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.CheckpointDownload;
import dev.ashlar.backup.file.Download;
import dev.ashlar.backup.file.Origins;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.S3Location;
import dev.ashlar.backup.s3.Upload;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar backup}: writes all keys of the cluster to a file. */
public final class BackupCommand implements Command {
    private Session root;
    private String file;
    private boolean verify;
    private boolean isCheckpoint;
    private ExcludedKeyspaces excluded;

    @Override
    public Syntax syntax() {
        return new Syntax("backup", "Write all keys into a file.")
                .description(
                        "Each shard is saved at one revision while the cluster keeps serving; there is no consistency"
                                + " between shards. The file gets its name only when it is complete and verified: an interrupted"
                                + " backup leaves none.")
                .argument(
                        "FILE",
                        "Must not exist; - is standard output, with --verify standard input. s3://BUCKET/KEY is an"
                                + " object in S3; in s3://BUCKET/FOLDER/ the backup is named by its time.")
                .flag(
                        "--checkpoint",
                        "Copy the replicas' files instead of reading each key. That is faster, and so is the restore into a"
                                + " cluster that waits for it. A store needs free disk space to remove the deleted values from its copy.")
                .flag("--verify", "Check FILE, which exists; needs no cluster.")
                .option(
                        ExcludedKeyspaces.OPTION,
                        "NAMES",
                        "Leave out these keyspaces, separated by commas, as when their restore is unfinished.")
                .examples(
                        "  ashlar backup ashlar-$(date +%F).backup",
                        "  ashlar backup s3://my-bucket/ashlar/               with the usual AWS_* variables",
                        "  ashlar backup - | gzip > ashlar.backup.gz          the exit code says whether it is complete",
                        "  ashlar backup --verify ashlar-2026-01-31.backup    only verify an existing file");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        file = given.text("FILE");
        verify = given.has("--verify");
        excluded = excluded(given);
        if (verify && !excluded.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE, "--verify checks the whole file: leave " + ExcludedKeyspaces.OPTION + " out");
        }
        isCheckpoint = given.has("--checkpoint");
        if (isCheckpoint && !excluded.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "a checkpoint has all keyspaces: leave --checkpoint or " + ExcludedKeyspaces.OPTION + " out");
        }
        Progress progress = Progress.onTerminal(root.terminal().err(), verify ? "verify" : "backup");
        try {
            Backup backup = verify ? checked(progress) : received(progress);
            BackupSource.warn(file, backup, root.terminal());
            if (verify) {
                root.terminal().err().println("the backup was " + Origins.of(backup.header(), Instant.now()));
            }
            PrintStream to = file.equals("-") && !verify
                    ? root.terminal().err()
                    : root.terminal().out();
            String cluster = backup.header().clusterId();
            int shards = backup.header().shards();
            long keys = backup.keys();
            ExcludedKeyspaces lacking = ExcludedKeyspaces.of(backup.header());
            excluded.warnings(lacking).forEach(root.terminal().err()::println);
            to.println(
                    root.output() == OutputFormat.json
                            ? JsonValue.line(JsonValue.object(
                                    "file",
                                    file,
                                    "cluster_id",
                                    cluster,
                                    "shards",
                                    shards,
                                    "keys",
                                    keys,
                                    "etcd_keys",
                                    backup.etcdKeys() == 0 ? null : backup.etcdKeys(),
                                    "excluded_keyspaces",
                                    lacking.isEmpty() ? null : lacking.names(),
                                    "checkpoint",
                                    backup instanceof Checkpoint ? true : null))
                            : file + (lacking.isEmpty() ? ": complete" : ": partial")
                                    + (backup instanceof Checkpoint ? " checkpoint" : "") + ", cluster " + cluster
                                    + ", "
                                    + Counted.of(shards, "shard") + ", "
                                    + Counted.of(keys, "key")
                                    + etcdKeys(backup));
            return ExitCode.OK.number();
        } catch (IOException failed) {
            String verdict = failed instanceof BackupException ? " is no backup: " : " cannot be read: ";
            throw new CliException(
                    ExitCode.REFUSED, (verify ? file + verdict : "no backup was made: ") + FileTrouble.of(failed));
        }
    }

    private static ExcludedKeyspaces excluded(Given given) {
        try {
            return ExcludedKeyspaces.parse(
                    given.has(ExcludedKeyspaces.OPTION) ? given.text(ExcludedKeyspaces.OPTION) : "");
        } catch (ApiException invalid) {
            throw new CliException(ExitCode.USAGE, invalid.getMessage());
        }
    }

    private static String etcdKeys(Backup backup) {
        if (backup.etcdKeys() == 0) {
            return "";
        }
        long both = backup.keysInBothCounts();
        return ", " + Counted.of(backup.etcdKeys(), "key") + " of etcd's API"
                + (both == 0 ? "" : " (" + both + " in both counts)");
    }

    /**
     * Output stream that throws when standard output is closed early. A {@link PrintStream} would swallow that error,
     * and the truncated backup would look complete.
     */
    private static final class CheckedOutput extends OutputStream {
        private final PrintStream to;

        CheckedOutput(PrintStream to) {
            this.to = to;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            to.write(bytes, offset, length);
            if (to.checkError()) {
                throw new IOException("the reader of standard output ended before the backup");
            }
        }
    }

    private Backup checked(Progress progress) throws IOException {
        if (file.equals("-")) {
            return Backup.verify(root.terminal().in(), progress);
        }
        try (BackupSource source = BackupSource.newest(file, root.terminal())) {
            file = source.name();
            return source.contents();
        }
    }

    private Backup received(Progress progress) throws IOException, InterruptedException {
        if (file.equals("-")) {
            return source(progress).writeTo(new CheckedOutput(root.terminal().out()));
        }
        if (S3Location.isS3(file)) {
            return uploaded(S3Location.parse(file), progress);
        }
        refuseIf(Files.exists(Path.of(file)));
        return Download.to(Path.of(file), source(progress));
    }

    /** Streams the backup straight to S3, so that it needs no local disk space. */
    private Backup uploaded(S3Location location, Progress progress) throws IOException, InterruptedException {
        String name = location.name().isEmpty() ? StoredBackup.newName() : location.name();
        try (Bucket bucket = BackupSource.bucket(location, root.terminal())) {
            file = bucket.address(name);
            refuseIf(bucket.exists(name));
            Download.Source source = source(progress);
            return Download.pastStalledStores(() -> {
                try (Upload upload = bucket.upload(name)) {
                    Backup backup = source.writeTo(upload);
                    upload.complete();
                    return backup;
                }
            });
        }
    }

    private Download.Source source(Progress progress) {
        return isCheckpoint
                ? new CheckpointDownload(root.busyStores(), progress)
                : Download.logical(root.stores(), excluded, progress);
    }

    private void refuseIf(boolean exists) {
        if (exists) {
            throw new CliException(ExitCode.REFUSED, file + " exists already; nothing was done");
        }
    }
}
