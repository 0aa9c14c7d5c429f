package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.restore.RefusedException;
import dev.ashlar.backup.restore.Restore;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.JsonValue;

/** {@code ashlar restore}: a backup into an empty cluster. */
public final class RestoreCommand implements Command {
    private static final String RESUME = "What was restored stays; continue with --resume.";

    @Override
    public Syntax syntax() {
        return new Syntax("restore", "Put a backup into an empty cluster, of any size and number of shards.")
                .description(
                        "The whole file is verified before anything is sent. A cluster that holds keys is refused, and"
                                + " no key is ever overwritten. Values, content types and remaining TTLs"
                                + " are kept. Revisions (ETags) continue above those of the backup if the cluster is"
                                + " finalized; otherwise they start over.",
                        "A snapshot (etcdctl snapshot save) of a keyspace other than default needs no empty cluster:"
                                + " only that keyspace must be new or deleted.",
                        "An interrupted restore keeps what it has written, and --resume writes the rest. For one key"
                                + " or prefix see `ashlar export --from`.")
                .argument(
                        "FILE",
                        "A backup, or a snapshot of a keyspace; - is standard input. s3://BUCKET/KEY is an object in"
                                + " S3, and s3://BUCKET/FOLDER/ the newest backup with keys there.")
                .flag(
                        "--resume",
                        "Write only the keys that are missing, after an interrupted restore or a deletion. Keys with"
                                + " other values stay as they are, and the exit code is then 3.")
                .flag(
                        "--separate-apis",
                        "Restore keys that /v1/kv and etcd's API shared into a cluster with several shards, where each"
                                + " API has its own keys.")
                .examples(
                        "  ashlar restore ashlar-2026-01-31.backup",
                        "  ashlar restore --resume ashlar-2026-01-31.backup   after an interruption",
                        "  ashlar restore s3://my-bucket/ashlar/              the newest backup with keys",
                        "  gunzip < ashlar.backup.gz | ashlar restore -       kept in a temporary file until it is"
                                + " checked");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        PrintStream err = session.terminal().err();
        Restore.Options options = new Restore.Options(
                given.has("--resume"), given.has("--separate-apis"), Duration.ofMillis(session.timeoutMs()));
        try (BackupSource source = BackupSource.of(given.text("FILE"), session.terminal());
                ApiClient stores = session.busyStores()) {
            Contents backup = source.contents();
            Restore restore = new Restore(stores, source.file(), backup, options, note -> err.println("note: " + note));
            restore.check().ifPresent(why -> {
                throw new RefusedException(why);
            });
            return report(session, write(restore, err), options.resumes());
        } catch (RefusedException refused) {
            throw new CliException(ExitCode.REFUSED, refused.getMessage());
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    given.text("FILE") + " cannot be restored, nothing was sent: " + FileTrouble.of(failed));
        }
    }

    private static Restore.Result write(Restore restore, PrintStream err) throws InterruptedException {
        try {
            restore.begin();
            return restore.write(Progress.onTerminal(err, "restore"));
        } catch (IOException changed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the backup changed while it was read: " + FileTrouble.of(changed) + ". " + RESUME);
        } catch (AshlarException failed) {
            err.println("the restore was interrupted. " + RESUME);
            throw failed;
        }
    }

    private static int report(Session session, Restore.Result result, boolean resumed) {
        long etcdKeys = result.etcdKeys();
        List<String> counts = new ArrayList<>();
        if (result.created() + result.present() > 0 || etcdKeys == 0) {
            counts.add(Counted.of(result.created(), "key")
                    + (resumed ? ", " + result.present() + " already existed" : ""));
        }
        if (etcdKeys > 0) {
            counts.add(Counted.of(etcdKeys, "key") + " of etcd's API");
        }
        String text = "restored " + String.join("; ", counts);
        String json = JsonValue.line(JsonValue.object(
                "restored",
                result.created(),
                "were_there",
                result.present(),
                "etcd_keys",
                etcdKeys == 0 ? null : etcdKeys));
        session.terminal().out().println(session.output() == OutputFormat.json ? json : text);
        if (!result.conflicts().isEmpty()) {
            session.terminal().out().flush();
            throw new CliException(
                    ExitCode.REFUSED,
                    String.join("; ", result.conflicts())
                            + ". Nothing was overwritten, and everything else was restored. To compare:"
                            + " `ashlar export --from FILE | ashlar diff -`.");
        }
        return ExitCode.OK.number();
    }
}
