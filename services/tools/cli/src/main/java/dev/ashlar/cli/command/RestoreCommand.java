package dev.ashlar.cli.command;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.backup.KeyspaceRestore;
import dev.ashlar.cli.backup.Progress;
import dev.ashlar.cli.backup.Receive;
import dev.ashlar.cli.backup.Restore;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;

/** {@code ashlar restore}: a backup into an empty cluster. */
public final class RestoreCommand implements Command {
    private static final int BUFFER_BYTES = 1 << 20;

    private Session root;
    private String source;
    private boolean resume;

    @Override
    public Syntax syntax() {
        return new Syntax("restore", "Put a backup into an empty cluster, of any size and number of shards.")
                .description(
                        "First the whole file is checked: a file that was interrupted or changed is refused before"
                                + " anything is sent. Then every key is created. A cluster that holds keys is refused."
                                + " Kept are values, content types and what is left of times to live. Revisions (ETags) go"
                                + " on above those of the backup if the cluster is finalized; otherwise they begin anew.",
                        "What etcdctl snapshot save has written of a keyspace other than default needs no empty cluster:"
                                + " only that keyspace must be new or deleted.",
                        "It is not atomic: what an interrupted restore has put stays, and --resume goes on with the"
                                + " rest.")
                .argument("FILE", "A backup, or a snapshot of a keyspace; - is standard input.")
                .flag(
                        "--resume",
                        "Write only the keys that are missing, after an interrupted restore or a deletion. Keys that are there"
                                + " must be equal to those of the file.")
                .examples(
                        "  ashlar restore ashlar-2026-01-31.backup",
                        "  ashlar restore --resume ashlar-2026-01-31.backup   after an interruption",
                        "  gunzip < ashlar.backup.gz | ashlar restore -       kept in a temporary file until it is"
                                + " checked");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        source = given.text("FILE");
        resume = given.has("--resume");
        if (!source.equals("-")) {
            return restore(Path.of(source));
        }
        try {
            Path kept = Files.createTempFile("ashlar-restore-", ".backup");
            try {
                Files.copy(root.terminal().in(), kept, StandardCopyOption.REPLACE_EXISTING);
                return restore(kept);
            } finally {
                Files.delete(kept);
            }
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the backup cannot be kept in a temporary file, nothing was sent: " + FileTrouble.of(failed));
        }
    }

    private Integer restore(Path file) throws InterruptedException {
        BackupReader whole;
        try (InputStream in = Files.newInputStream(file)) {
            whole = Receive.check(in, new Progress(root.terminal().err(), "verify"));
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED, source + " cannot be restored, nothing was sent: " + FileTrouble.of(failed));
        }
        KeyspaceRestore keyspace = new KeyspaceRestore(root.stores(), whole.header());
        if (whole.isSnapshotOfOtherKeyspace()) {
            keyspace.check(whole.keyspaces(), resume);
        } else if (resume) {
            keyspace.begin(whole.keyspaces());
        } else {
            refuseData();
            keyspace.begin(whole.keyspaces());
            beginAbove(whole.restoredAbove());
        }
        Progress progress = new Progress(root.terminal().err(), "restore");
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
                Restore restore = new Restore(root.busyStores(), root.timeoutMs(), resume, progress)) {
            BackupReader reader = new BackupReader(in);
            for (List<BackupItem> items = reader.next(); !items.isEmpty(); items = reader.next()) {
                String where = "shard " + reader.shards().size() + " of "
                        + reader.header().shards();
                for (BackupItem item : items) {
                    if (item.isOfKeyspace()) {
                        keyspace.put(item);
                    } else {
                        restore.put(item, where);
                    }
                }
            }
            restore.finish();
            keyspace.finish();
            progress.done();
            root.terminal()
                    .out()
                    .println(
                            root.output() == OutputFormat.json
                                    ? JsonValue.line(JsonValue.object(
                                            "restored",
                                            restore.created(),
                                            "were_there",
                                            restore.equal(),
                                            "etcd_keys",
                                            reader.etcdKeys() == 0 ? null : reader.etcdKeys()))
                                    : "restored " + Counted.of(restore.created(), "key")
                                            + (resume ? ", " + restore.equal() + " were there" : "")
                                            + (reader.etcdKeys() == 0
                                                    ? ""
                                                    : "; " + Counted.of(reader.etcdKeys(), "key") + " of etcd's API"));
            return ExitCode.OK.number();
        } catch (IOException changed) {
            throw new CliException(ExitCode.REFUSED, source + " changed while it was read: " + FileTrouble.of(changed));
        }
    }

    /** Entity tags and fencing tokens of the lost cluster must not come again. A restore without that is still one. */
    private void beginAbove(long revision) throws InterruptedException {
        Answer answer =
                root.stores().send(new Call("POST", "/v1/revision?above=" + revision, Map.of(), Optional.empty()));
        if (!answer.ok()) {
            root.terminal()
                    .err()
                    .println(
                            "note: revisions (ETags) and fencing tokens begin anew, so clients must read again before they"
                                    + " compare: " + Problem.of(answer).getMessage());
        }
    }

    private void refuseData() throws InterruptedException {
        JsonValue keys = new KeyPages(root.stores(), Map.of("keys_only", "true"), 1L).next();
        if (keys.size() > 0) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the cluster holds keys ("
                            + keys.iterator().next().path("key").asText()
                            + ", for one); nothing was changed. Restore into an empty cluster, or use --resume to write"
                            + " the keys that are missing.");
        }
    }
}
