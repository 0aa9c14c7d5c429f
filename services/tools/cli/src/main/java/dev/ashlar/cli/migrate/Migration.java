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
import dev.ashlar.etcd.proto.AuthRow;

/**
 * Migrates a running etcd into a keyspace.
 *
 * <ol>
 *   <li>Close the empty keyspace to clients, or resume an interrupted migration into it.
 *   <li>Copy the keys and compare them with etcd's, while applications keep writing to etcd.
 *   <li>Keep copying etcd's changes until the operator has stopped those applications.
 *   <li>Copy the last changes, the leases and the users. Then open the keyspace to clients. If a client wrote to etcd
 *       during this step, the keyspace stays closed and the step must be repeated.
 * </ol>
 *
 * <p>Only the last step needs a pause in writes, and its duration does not depend on the number of keys.
 */
public final class Migration implements AutoCloseable {
    /**
     * How long the migration waits, to check that clients have stopped writing to etcd, before it opens the keyspace. A
     * client that writes less often than this can go undetected.
     */
    private static final Duration QUIET = Duration.ofSeconds(1);

    private static final long FOLLOW_MS = 100;
    private static final long LEASES_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    private static final String AGAIN =
            "To migrate again, use a new keyspace, or delete all keys, leases, users and roles of this one.";

    /** The result of a dry run: what would be copied from etcd. */
    public record Plan(long revision, long keys, long bytes, int leases, int users, int roles, Readiness readiness) {}

    /**
     * The result of a finished migration.
     *
     * @param pause time from the operator's confirmation that writes to etcd have stopped until the keyspace opened to
     *     clients; empty if an earlier run of the command opened it
     */
    public record Result(long revision, Optional<Duration> pause, boolean hasEndedLeases, Readiness readiness) {}

    private final Source source;
    private final Target target;
    private final Terminal terminal;
    private final PrintStream err;
    private final Duration quiet;
    /**
     * Hashes of the passwords that the operator supplied for etcd's users, by user name. Hashing is slow by design, so
     * it is done in advance and does not lengthen the cutover's downtime.
     */
    private final Map<String, String> hashes = new HashMap<>();
    /**
     * Cache of the TTLs of etcd's leases, in seconds by lease ID. Reading a TTL takes one request, so the cache
     * shortens the cutover, which has to read only the TTLs of new leases.
     */
    private Map<Long, Long> leases = Map.of();

    private boolean mayBeOpen;
    /**
     * etcd's revision at the start of the latest attempt at the cutover, the final step that opens the target keyspace
     * to clients. If a client writes to etcd after this revision, the attempt fails and the keyspace stays closed.
     */
    private long quietSince;

    Migration(Source source, Target target, Map<String, String> passwords, Terminal terminal, Duration quiet) {
        this.source = source;
        this.target = target;
        this.terminal = terminal;
        this.err = terminal.err();
        this.quiet = quiet;
        passwords.forEach((user, password) -> hashes.put(user, Passwords.stored(password)));
    }

    /** Creates a migration. {@code passwords} has the known passwords of etcd's users, by user name. */
    public static Migration of(
            SourceOptions from, ApiClient stores, String keyspace, Map<String, String> passwords, Terminal terminal) {
        return new Migration(new EtcdSource(from), new KeyspaceTarget(stores, keyspace), passwords, terminal, QUIET);
    }

    /**
     * Deletes the data of an unfinished migration from a keyspace, and reopens the keyspace to clients. Returns whether
     * there was such a migration.
     */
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

    /**
     * Checks the preconditions of a migration, and reads all of etcd's keys to count them and check their sizes.
     * Changes nothing.
     */
    public Plan dryRun() throws InterruptedException {
        Status status = checkedTarget(source.clusterId());
        if (status.state() == State.CUT_OVER) {
            throw refused("the keyspace " + target.name() + " holds a finished migration already. " + AGAIN);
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
        Readiness readiness = checkReadiness(bytes);
        PartWriter.checkQuota(target, bytes, status.quotaBytes());
        return new Plan(
                source.revision(),
                keys,
                bytes,
                checkedLeases().size(),
                accounts.users().size(),
                accounts.roles().size(),
                readiness);
    }

    /**
     * Runs the migration. If {@code asks} is set, the cutover waits for the operator to confirm that all clients have
     * stopped writing to etcd; otherwise they are assumed to have stopped.
     */
    public Result run(boolean asks) throws InterruptedException {
        long id = source.clusterId();
        Status status = checkedTarget(id);
        if (status.state() == State.CUT_OVER) {
            return checkEarlierRun(status.progress().position().revision());
        }
        noteUsers(checkedAccounts());
        Target.Progress copy = beginOrContinue(id, status);
        Duration pause;
        long revision;
        try (Copier copier = new Copier(source, target, copy)) {
            copier.copyKeys(progress("copy"));
            copier.compare(progress("compare"));
            readLeases();
            if (asks) {
                checkReadiness(0);
                pause = cutOverWhenTold(id, copier);
            } else {
                pause = cutOver(id, copier).orElseThrow(() -> refused(stillWritten()));
            }
            revision = copier.revision();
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
        boolean hasEndedLeases = checkUnmoved(revision);
        return new Result(revision, Optional.of(pause), hasEndedLeases, checkReadiness(0));
    }

    // ---- Checks of the source etcd and the target keyspace

    /**
     * Warns of anything that would keep etcd's clients from using the target keyspace.
     *
     * @param sourceBytes the size of etcd's data, for the quota and disk space checks; may be 0 once the data is
     *     copied, since the target keyspace then reports that size itself
     */
    private Readiness checkReadiness(long sourceBytes) throws InterruptedException {
        Status status = target.status(0);
        Readiness readiness =
                Readiness.of(target.name(), target.setup(), status, Math.max(sourceBytes, status.bytes()));
        if (readiness.needsToken()) {
            err.println(
                    "note: etcd's users and passwords have no effect in this cluster. Every client must send a token"
                            + " as its password, or a certificate with the name of a token");
        }
        readiness.warnings().forEach(warning -> err.println("warning: " + warning));
        return readiness;
    }

    private Result checkEarlierRun(long revision) throws InterruptedException {
        boolean isConfirmed = SourceIdentity.confirmOpened(source, target, revision);
        boolean hasEndedLeases = checkUnmoved(revision);
        if (!isConfirmed) {
            throw refused("etcd has no later write, but it may not be the one that was migrated: the keyspace "
                    + target.name() + " has none of its keys left. Nothing was changed. Check --from.");
        }
        return new Result(revision, Optional.empty(), hasEndedLeases, checkReadiness(0));
    }

    private Status checkedTarget(long id) throws InterruptedException {
        Status status = target.status(id);
        if (target.setup().getClusterId() == id) {
            throw refused("--from is an address of this Ashlar cluster itself; nothing was changed. If you have started"
                    + " an etcd there, its port was taken: start it on another one.");
        }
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
        if (accounts.row(hashes).getSerializedSize() > Accounts.BYTES_MAX) {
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
            err.println(
                    "note: etcd does not export password hashes. These users keep their roles, but have no password until"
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

    /**
     * Fails if a client has written to the source etcd since the migration finished at {@code revision}. Deletions of
     * keys whose leases ended do not count as writes.
     *
     * @return whether there were such deletions; the operator is told, since those keys may still be in the keyspace
     */
    private boolean checkUnmoved(long revision) throws InterruptedException {
        err.println("the keyspace " + target.name() + " was opened at revision " + revision
                + "; checking that etcd has no later write");
        long now = source.revision();
        if (!Expiries.explain(source, revision, now)) {
            throw refused(
                    "etcd has moved to revision " + now + " since the cutover, and the keyspace lacks those changes. "
                            + (source.isCompacted(revision)
                                    ? "etcd has compacted them, so they may be writes or just expired leases."
                                    : "A client has written there. " + toList(revision))
                            + " " + AGAIN);
        }
        if (now > revision) {
            err.println("note: leases have ended in etcd since the cutover, by expiry or revocation. Their keys stay in"
                    + " the keyspace until their TTL ends there, or until `etcdctl lease revoke`. " + toList(revision));
        }
        return now > revision;
    }

    private static String toList(long revision) {
        return "`etcdctl watch --prefix '' --rev " + (revision + 1) + "` lists the changes.";
    }

    // ---- Starting or resuming the copy of etcd's data

    private Target.Progress beginOrContinue(long id, Status status) throws InterruptedException {
        if (status.state() == State.COPYING && continues(status.progress().position())) {
            return status.progress();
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

    /** Decides whether an interrupted copy is resumed or restarted, and prints the decision. */
    private boolean continues(Target.Position position) throws InterruptedException {
        long backlog = source.revision() - position.revision();
        // Check that etcd has not compacted the last copied revision, and that the copied keys came from this etcd.
        // Both checks read that revision, so skip them if etcd is behind it, as after a restore from a snapshot.
        // Copier.catchUp() rejects such an etcd later.
        if (backlog >= 0) {
            if (!Copier.canContinue(source, position)) {
                err.println("etcd has compacted the changes after revision " + position.revision() + "; starting over");
                return false;
            }
            SourceIdentity.checkUnfinished(source, target, Copier.lastWhole(position));
        }
        if (Copier.isTooFarBehind(source, backlog)) {
            err.println("the copy is " + backlog + " revisions behind, which etcd would load at once; starting over");
            return false;
        }
        err.println("continuing the copy at revision " + position.revision());
        return true;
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

    // ---- The cutover from etcd to the keyspace

    /**
     * Waits for the operator to confirm that writes to etcd have stopped, then copies the remaining data and opens the
     * target keyspace to clients. If a client still writes, prompts again on an interactive terminal, and fails
     * otherwise.
     */
    private Duration cutOverWhenTold(long id, Copier copier) throws InterruptedException {
        Operator operator = new Operator(terminal);
        while (true) {
            copier.catchUp();
            err.println("ready: both sides are equal, and the copy follows etcd. Stop the writers now, then type `"
                    + Operator.WORD + "`");
            follow(copier, operator);
            Optional<Duration> pause = cutOver(id, copier);
            if (pause.isPresent() || !terminal.interactive()) {
                return pause.orElseThrow(() -> refused(stillWritten()));
            }
            err.println(stillWritten());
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

    /**
     * Copies the last changes, the leases and the users, and opens the keyspace to clients. Returns how long that took.
     * If a client wrote to etcd meanwhile, leaves the keyspace closed and returns empty.
     */
    private Optional<Duration> cutOver(long id, Copier copier) throws InterruptedException {
        long start = System.nanoTime();
        copier.catchUp();
        quietSince = copier.revision();
        Thread.sleep(quiet);
        // Read etcd's leases and users as late as possible. Granting a lease or changing a user does not advance etcd's
        // revision, so the migration cannot detect such a change after this read.
        readLeases();
        AuthRow auth = checkedAccounts().row(hashes);
        // A lease that expired just before readLeases() is not copied, so its keys would never expire in the keyspace.
        // Catch up with etcd again to copy the deletions of those keys.
        copier.catchUp();
        Target.Position at = new Target.Position(copier.revision(), 0);
        target.clearLeases(id, at);
        copier.copyLeases(leases);
        if (!Expiries.explain(source, quietSince, source.revision())) {
            return Optional.empty();
        }
        mayBeOpen = true;
        Status status = target.cutOver(id, at, leases.size(), auth);
        mayBeOpen = status.state() == State.CUT_OVER;
        if (status.state() != State.CUT_OVER || status.progress().position().revision() != copier.revision()) {
            throw PartWriter.concurrentChange(target);
        }
        return Optional.of(Duration.ofNanos(System.nanoTime() - start));
    }

    private String stillWritten() {
        return "etcd has moved on from revision " + quietSince + ", so there was no cutover. A client still"
                + " writes there. " + toList(quietSince);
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
