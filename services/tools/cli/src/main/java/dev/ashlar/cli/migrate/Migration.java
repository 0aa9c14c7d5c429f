package dev.ashlar.cli.migrate;

import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.backup.file.Progress;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Terminal;
import dev.ashlar.cli.migrate.Target.State;
import dev.ashlar.cli.migrate.Target.Status;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.common.Limits;
import dev.ashlar.common.password.Passwords;

/**
 * The move of a running etcd into a keyspace.
 *
 * <ol>
 *   <li>Close the empty keyspace, or continue the copy that it has.
 *   <li>Copy the keys and compare both sides, while the writers go on.
 *   <li>Follow the changes until the operator has stopped the writers.
 *   <li>Copy the last changes, the leases and the users. Open the keyspace if the source has not moved meanwhile.
 * </ol>
 *
 * <p>Only the last step pauses the writers, and its duration does not depend on the number of keys.
 */
public final class Migration implements AutoCloseable {
    /** How long the source must stay at one revision before the cutover. That catches busy writers, not rare ones. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    private static final long FOLLOW_MS = 100;
    private static final long LEASES_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    private static final String AGAIN =
            "To migrate again, use a new keyspace, or delete all keys, leases, users and roles of this one.";

    /** What a dry run has found at the source. */
    public record Plan(long revision, long keys, long bytes, int leases, int users, int roles) {}

    /**
     * A keyspace that is open at a revision of the source.
     *
     * @param pause from the operator's confirmation to the opening; empty if an earlier run has opened the keyspace
     */
    public record Result(long revision, Optional<Duration> pause) {}

    private final Source source;
    private final Target target;
    private final Terminal terminal;
    private final PrintStream err;
    private final Duration quiet;
    /** The stored form of the known passwords. Hashing is slow on purpose, so it precedes the pause. */
    private final Map<String, String> hashes = new HashMap<>();
    /** The time to live of each lease. Each costs a call, so the pause asks only for new ones. */
    private Map<Long, Long> leases = Map.of();

    private boolean mayBeOpen;

    Migration(Source source, Target target, Map<String, String> passwords, Terminal terminal, Duration quiet) {
        this.source = source;
        this.target = target;
        this.terminal = terminal;
        this.err = terminal.err();
        this.quiet = quiet;
        passwords.forEach((user, password) -> hashes.put(user, Passwords.stored(password)));
    }

    /** @param passwords of etcd's users, as far as they are known */
    public static Migration of(
            SourceOptions from, ApiClient stores, String keyspace, Map<String, String> passwords, Terminal terminal) {
        return new Migration(new EtcdSource(from), new KeyspaceTarget(stores, keyspace), passwords, terminal, QUIET);
    }

    /** Discards the unfinished copy in a keyspace, and opens it again. Returns whether there was one. */
    public static boolean abort(ApiClient stores, String keyspace) throws InterruptedException {
        Target target = new KeyspaceTarget(stores, keyspace);
        Status status = target.status(0);
        discard(target, status);
        return isUnfinished(status);
    }

    private static boolean isUnfinished(Status status) {
        return status.state() == State.COPYING || status.state() == State.DISCARDING;
    }

    private static void discard(Target target, Status status) throws InterruptedException {
        boolean hasRows = isUnfinished(status);
        while (hasRows) {
            hasRows = target.discard(status.progress()).state() == State.DISCARDING;
        }
    }

    /** Makes the checks of a migration, and reads all keys of the source. Changes nothing. */
    public Plan dryRun() throws InterruptedException {
        Status status = checkedTarget(source.clusterId());
        if (status.state() == State.CUT_OVER) {
            throw refused("the keyspace " + target.name() + " has been migrated from this etcd already. " + AGAIN);
        }
        Accounts accounts = checkedAccounts();
        noteUsers(accounts);
        Progress progress = progress("read");
        long keys = 0;
        long bytes = 0;
        byte[] last = {};
        for (boolean isLast = false; !isLast; ) {
            Source.Page page = source.keysAfter(last, 0).orElseThrow();
            for (KeyValue key : page.keys()) {
                keys++;
                bytes += PartWriter.checked(key);
                last = key.key();
                progress.add(1, key.bytes());
            }
            isLast = page.isLast();
        }
        progress.done();
        PartWriter.checkQuota(target, bytes, status.quotaBytes());
        return new Plan(
                source.revision(),
                keys,
                bytes,
                checkedLeases().size(),
                accounts.users().size(),
                accounts.roles().size());
    }

    /** @param asks whether the operator confirms that the writers have stopped; otherwise they have stopped already */
    public Result run(boolean asks) throws InterruptedException {
        long id = source.clusterId();
        Status status = checkedTarget(id);
        if (status.state() == State.CUT_OVER) {
            return unmoved(new Result(status.progress().position().revision(), Optional.empty()));
        }
        noteUsers(checkedAccounts());
        Target.Progress copy = beginOrContinue(id, status);
        Result result;
        try (Copier copier = new Copier(source, target, copy)) {
            copier.copyKeys(progress("copy"));
            copier.compare(progress("compare"));
            readLeases();
            result = asks
                    ? cutOverWhenTold(id, copier)
                    : cutOver(id, copier).orElseThrow(() -> refused(stillWritten(copier)));
        } catch (CliException | AshlarException failed) {
            err.println(
                    mayBeOpen
                            ? "the keyspace " + target.name()
                                    + " may have been opened. Keep the writers stopped, and repeat the command"
                            : "the migration is not finished, and the keyspace " + target.name()
                                    + " refuses clients until it is. Repeat the command to continue, or add --abort to"
                                    + " discard the copy");
            throw failed;
        }
        return unmoved(result);
    }

    // ---- Checks

    private Status checkedTarget(long id) throws InterruptedException {
        Status status = target.status(id);
        String name = "the keyspace " + target.name();
        if (status.state() == State.IN_USE) {
            throw refused(name + " has keys, leases or users, or is being restored; nothing was changed. Migrate into"
                    + " a new keyspace.");
        }
        if (status.state() == State.COPYING && status.progress().source() != id) {
            throw refused(name + " has the unfinished copy of another etcd; nothing was changed. Finish that"
                    + " migration, or discard it with --abort.");
        }
        long revision = source.revision();
        if (status.state() == State.EMPTY && status.keyspaceRevision() > 1 && status.keyspaceRevision() >= revision) {
            throw refused(name + " is at revision " + status.keyspaceRevision() + ", which is not below etcd's "
                    + revision + "; nothing was changed. Migrate into a new keyspace, or write to etcd until its"
                    + " revision is higher.");
        }
        return status;
    }

    private Accounts checkedAccounts() throws InterruptedException {
        Accounts accounts = source.accounts();
        if (!accounts.hasAdministrator(hashes)) {
            throw refused("etcd requires logins, and so will the keyspace, but no user with the role root would have a"
                    + " password there. Give root one with --passwords.");
        }
        if (accounts.encoded(hashes).length > Accounts.BYTES_MAX) {
            throw refused("the users and roles of etcd exceed 1 MiB, the limit of a keyspace. Delete some, or grant"
                    + " ranges instead of single keys.");
        }
        return accounts;
    }

    private void noteUsers(Accounts accounts) {
        List<String> unknown = accounts.users().keySet().stream()
                .filter(user -> !hashes.containsKey(user))
                .map(ValuePreview::printable)
                .toList();
        if (!unknown.isEmpty()) {
            err.println("note: etcd does not tell passwords. These users keep their roles, but have no password until"
                    + " --passwords or `etcdctl user passwd` sets one: " + String.join(", ", unknown));
        }
    }

    private List<Long> checkedLeases() throws InterruptedException {
        List<Long> ids = source.leases();
        if (ids.size() > Limits.LEASES_MAX) {
            throw refused("etcd has " + Counted.of(ids.size(), "lease") + ", and the limit of a keyspace is "
                    + Limits.LEASES_MAX + ".");
        }
        return ids;
    }

    /** Fails if the source has changes that came after the cutover. */
    private Result unmoved(Result result) throws InterruptedException {
        err.println("the keyspace " + target.name() + " was opened at revision " + result.revision()
                + "; checking that etcd has no later change");
        long now = source.revision();
        if (now != result.revision()) {
            throw refused("etcd has moved to revision " + now + " since the cutover, and the keyspace lacks those"
                    + " changes. A client still writes there, or leases have expired. " + toList(result.revision())
                    + " " + AGAIN);
        }
        return result;
    }

    private static String toList(long revision) {
        return "`etcdctl watch --prefix '' --rev " + (revision + 1) + "` lists the changes.";
    }

    // ---- The copy

    private Target.Progress beginOrContinue(long id, Status status) throws InterruptedException {
        if (status.state() == State.COPYING) {
            Target.Position position = status.progress().position();
            if (position.revision() > source.revision() || Copier.canContinue(source, position)) {
                err.println("continuing the copy at revision " + position.revision());
                return status.progress();
            }
            err.println("etcd has compacted the changes after revision " + position.revision() + "; starting over");
        }
        discard(target, status);
        if (status.state() == State.MISSING) {
            target.create();
        }
        Status begun = target.begin(id, source.revision());
        if (begun.state() != State.COPYING || begun.progress().source() != id) {
            throw refused("the keyspace " + target.name() + " has got other data meanwhile; nothing was copied.");
        }
        err.println("copying from revision " + begun.progress().base() + "; the writers can go on");
        return begun.progress();
    }

    private void readLeases() throws InterruptedException {
        Map<Long, Long> now = new HashMap<>();
        for (long id : checkedLeases()) {
            if (leases.containsKey(id)) {
                now.put(id, leases.get(id));
            } else {
                source.grantedTtlS(id).ifPresent(ttlS -> now.put(id, ttlS));
            }
        }
        leases = now;
    }

    // ---- The cutover

    /** A person may try again when the source has moved. A script gets the failure. */
    private Result cutOverWhenTold(long id, Copier copier) throws InterruptedException {
        Operator operator = new Operator(terminal);
        while (true) {
            copier.catchUp();
            err.println("ready: both sides are equal, and the copy follows etcd. Stop the writers now, then type `"
                    + Operator.WORD + "`");
            follow(copier, operator);
            Optional<Result> result = cutOver(id, copier);
            if (result.isPresent() || !terminal.interactive()) {
                return result.orElseThrow(() -> refused(stillWritten(copier)));
            }
            err.println(stillWritten(copier));
        }
    }

    private void follow(Copier copier, Operator operator) throws InterruptedException {
        long leasesReadNanos = System.nanoTime();
        while (true) {
            switch (operator.poll(FOLLOW_MS)) {
                case WRITERS_STOPPED -> {
                    return;
                }
                case INPUT_ENDED ->
                    throw new CliException(
                            ExitCode.NO,
                            "the input has ended without `" + Operator.WORD
                                    + "`. If the writers have stopped already, add --cutover.");
                case NONE_YET -> copier.catchUp();
            }
            if (System.nanoTime() - leasesReadNanos > LEASES_EVERY_NANOS) {
                readLeases();
                leasesReadNanos = System.nanoTime();
            }
        }
    }

    /** Opens the keyspace; empty if the source has moved first. */
    private Optional<Result> cutOver(long id, Copier copier) throws InterruptedException {
        long start = System.nanoTime();
        copier.catchUp();
        Target.Position at = new Target.Position(copier.revision(), 0);
        Thread.sleep(quiet);
        // Leases and users change without a revision, so they are read as late as possible.
        readLeases();
        byte[] auth = checkedAccounts().encoded(hashes);
        target.clearLeases(id, at);
        copier.copyLeases(leases);
        if (source.revision() != at.revision()) {
            return Optional.empty();
        }
        mayBeOpen = true;
        Status status = target.cutOver(id, at, leases.size(), auth);
        mayBeOpen = status.state() == State.CUT_OVER;
        if (status.state() != State.CUT_OVER || status.progress().position().revision() != copier.revision()) {
            throw PartWriter.overtaken(target);
        }
        return Optional.of(new Result(copier.revision(), Optional.of(Duration.ofNanos(System.nanoTime() - start))));
    }

    private static String stillWritten(Copier copier) {
        return "etcd has moved on from revision " + copier.revision() + ", so there was no cutover. A client still"
                + " writes there, or a lease has expired. " + toList(copier.revision());
    }

    private Progress progress(String what) {
        return terminal.interactive() ? Progress.onTerminal(err, what) : Progress.inLog(err, what);
    }

    private static CliException refused(String why) {
        return new CliException(ExitCode.REFUSED, why);
    }

    @Override
    public void close() {
        source.close();
    }
}
