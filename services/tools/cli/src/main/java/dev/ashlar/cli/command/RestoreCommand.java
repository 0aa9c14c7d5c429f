package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.restore.CommandLines;
import dev.ashlar.backup.restore.Plan;
import dev.ashlar.backup.restore.RefusedException;
import dev.ashlar.backup.restore.Request;
import dev.ashlar.backup.restore.Restore;
import dev.ashlar.backup.restore.Step;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.error.MessageStream;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar restore}: restores a backup into an empty cluster, or one of its keyspaces into a running cluster. */
public final class RestoreCommand implements Command {
    private static final String ONLY = "--only-keyspace";
    private static final List<String> CONNECTION = List.of("--endpoint", "--context", "--token-file", "--cacert");
    /**
     * Default of {@code --timeout} for a restore: how long each request is retried. A store times out a stalled write
     * only after 10 s, so the 15 s default of other commands would leave too little time to retry it.
     */
    private static final long TIMEOUT_MS = 60_000;

    @Override
    public Syntax syntax() {
        return new Syntax("restore", "Put a backup into an empty cluster, of any size and number of shards.")
                .description(
                        "The whole file is verified before anything is sent. A cluster that holds keys is refused, and"
                                + " no key is ever overwritten. Values, content types and remaining TTLs"
                                + " are kept. Revisions (ETags) continue above those of the backup.",
                        "A checkpoint seeds a new cluster that waits for a restore, has the same number of shards, and has room for"
                                + " the whole file on one store. For any other"
                                + " use it is converted first, which needs the store's program, and room for one shard and the uncompressed data in ASHLAR_SORT_DIR.",
                        "A snapshot (etcdctl snapshot save) of a keyspace other than default needs no empty cluster:"
                                + " only that keyspace must be new or deleted.",
                        "An interrupted restore keeps what it has written, and --resume writes the rest. For one key"
                                + " or prefix see `ashlar export --from`. The default of --timeout is 60s here.")
                .argument(
                        "FILE",
                        "A backup, or a snapshot of a keyspace; - is standard input. s3://BUCKET/KEY is an object in"
                                + " S3, and s3://BUCKET/FOLDER/ the newest backup with keys there.")
                .flag(
                        "--resume",
                        "Finish an interrupted restore. If it had finished, nothing changes, and the exit code is 3 if keys"
                                + " of /v1/kv, or whole keyspaces, were deleted since.")
                .flag("--dry-run", "Print the steps of the restore, or its refusal, and change nothing.")
                .flag(
                        "--separate-apis",
                        "Restore keys that /v1/kv and etcd's API shared into a cluster with several shards, where each"
                                + " API has its own keys.")
                .option(
                        ONLY,
                        "NAME",
                        "Restore this keyspace alone, into a running cluster where it is deleted or empty.")
                .option("--as", "NAME", "With --only-keyspace: the keyspace to write, if it has another name.")
                .option(
                        "--prefix",
                        "PREFIX",
                        "With --only-keyspace: create the missing keys with this prefix while the keyspace is in use.")
                .flag(
                        "--with-leased",
                        "With --prefix: also create keys with a lease, such as locks that were released since.")
                .option(
                        "--user",
                        "NAME[:PASSWORD]",
                        "With --prefix: one of etcd's users, if the keyspace requires a login. Other users see the"
                                + " arguments of a process, so give the password in ETCDCTL_PASSWORD.")
                .flag(StoreProgram.NATIVE, StoreProgram.NATIVE_HELP)
                .flag(LockFence.OPTION, "With --prefix, under `ashlar lock`: write even if the lock is lost.")
                .examples(
                        "  ashlar restore ashlar-2026-01-31.backup",
                        "  ashlar restore --resume ashlar-2026-01-31.backup   after an interruption",
                        "  ashlar restore s3://my-bucket/ashlar/              the newest backup with keys",
                        "  gunzip < ashlar.backup.gz | ashlar restore -       kept in a temporary file until it is"
                                + " checked");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        checkSelection(given);
        if (given.has("--prefix") && !given.has("--dry-run")) {
            LockFence.refuse(session, given, "the restore of a prefix");
        }
        PrintStream err = session.terminal().err();
        Optional<String> user = user(session, given);
        long timeoutMs = session.timeoutMs(TIMEOUT_MS);

        Restore.Settings settings = new Restore.Settings(
                Duration.ofMillis(timeoutMs), Optional.of(StoreProgram.scratch(session.terminal())));
        try (BackupSource source = BackupSource.of(
                        given.text("FILE"),
                        Optional.of(ONLY).filter(given::has).map(given::text),
                        !given.has("--dry-run"),
                        session.terminal());
                Conversion conversion = StoreProgram.conversion(session.terminal(), given);
                ApiClient stores = session.busyStores(timeoutMs)) {
            Request request = request(session, given, user, source.name());
            String label = given.has(ONLY) ? "" : "note: ";
            Restore restore = new Restore(
                    stores,
                    source.file(),
                    source.contents(),
                    conversion,
                    request,
                    settings,
                    note -> err.println(label + note));
            Plan.Steps plan = restore.plan();
            if (given.has("--dry-run")) {
                return print(session, plan);
            }
            return report(
                    session, write(err, restore, plan, request), given.has(given.has(ONLY) ? "--prefix" : "--resume"));
        } catch (RefusedException refused) {
            throw new CliException(ExitCode.REFUSED, refused.getMessage());
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    given.text("FILE") + " cannot be restored, nothing was sent: " + FileTrouble.of(failed));
        }
    }

    private static void checkSelection(Given given) {
        if (given.has(ONLY) ? given.has("--separate-apis") : given.has("--as") || given.has("--prefix")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--as and --prefix need " + ONLY + ", and --separate-apis does not go with it; nothing was sent");
        }
        if (given.has("--with-leased") && !given.has("--prefix")) {
            throw new CliException(ExitCode.USAGE, "--with-leased needs --prefix; nothing was sent");
        }
        for (String option : List.of(ONLY, "--as")) {
            if (given.has(option) && !BackupItem.isKeyspaceName(given.text(option))) {
                throw new CliException(ExitCode.USAGE, option + " needs the name of a keyspace; nothing was sent");
            }
        }
    }

    /**
     * Returns the {@code NAME:PASSWORD} for restoring a prefix into a keyspace that has etcd-style user authentication
     * enabled. It comes from {@code --user} and {@code ETCDCTL_PASSWORD}.
     */
    private static Optional<String> user(Session session, Given given) {
        if (!given.has("--user")) {
            return Optional.empty();
        }
        String user = given.text("--user");
        String password = session.terminal().env().getOrDefault("ETCDCTL_PASSWORD", "");
        if (!given.has("--prefix") || (!user.contains(":") && password.isEmpty())) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--user needs " + ONLY + ", --prefix, and a password after a colon or in ETCDCTL_PASSWORD;"
                            + " nothing was sent");
        }
        return Optional.of(user.contains(":") ? user : user + ":" + password);
    }

    private static Request request(Session session, Given given, Optional<String> user, String file) {
        Optional<Request.Selection> only = Optional.ofNullable(given.text(ONLY))
                .map(source -> new Request.Selection(
                        source,
                        given.text("--as", source),
                        Optional.ofNullable(given.text("--prefix")),
                        given.has("--with-leased"),
                        user));
        List<String> connection = CONNECTION.stream()
                .filter(session.given()::has)
                .flatMap(option -> Stream.of(option, session.given().text(option)))
                .toList();
        return new Request(
                given.has("--resume"), given.has("--separate-apis"), only, false, new CommandLines(connection, file));
    }

    private static int print(Session session, Plan.Steps plan) {
        PrintStream out = new MessageStream(session.terminal().out());
        List<String> steps = plan.steps().stream().map(Step::text).toList();
        if (session.output() == OutputFormat.json) {
            out.println(JsonValue.line(JsonValue.object("steps", steps, "conflicts", plan.conflicts())));
        } else {
            steps.forEach(step -> out.println("would " + step));
            plan.conflicts().forEach(conflict -> out.println("would report: " + conflict));
            out.println("nothing was changed");
        }
        return ExitCode.OK.number();
    }

    private static Restore.Result write(PrintStream err, Restore restore, Plan.Steps plan, Request request)
            throws InterruptedException {
        try {
            return restore.run(plan, Progress.onTerminal(err, "restore"));
        } catch (Conversion.ImpossibleException impossible) {
            throw new CliException(ExitCode.REFUSED, impossible.getMessage() + ". " + next(restore, request));
        } catch (IOException changed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the backup changed while it was read: " + FileTrouble.of(changed) + ". " + next(restore, request));
        } catch (AshlarException failed) {
            err.println("the restore was interrupted. " + next(restore, request));
            throw failed;
        }
    }

    private static String next(Restore restore, Request request) {
        if (request.isOfPrefix()) {
            return "What was restored stays; repeat the command: " + request.command();
        }
        return restore.hasBegun()
                ? "What was restored stays; continue with --resume: " + request.resumeCommand()
                : "No key was served from this backup; repeat the command: " + request.command();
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
                            + ". Nothing was overwritten, and everything else was restored.");
        }
        return ExitCode.OK.number();
    }
}
