package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.HeldLock;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Grace;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.LockRequests;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.Limits;
import dev.ashlar.common.query.Durations;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/**
 * {@code ashlar lock}: acquires, renews or releases a lock, says who holds it, or runs a command while it is held.
 */
public final class LockCommand implements Command {
    /** Minimum timeout of a lock request, long enough to try other stores after an unresponsive one. */
    private static final long CALL_MS_MIN = 5_000;

    private Session root;
    private String name;
    private List<String> command;
    private String owner;
    private String ttl;
    private long ttlMs;
    private String wait;
    private boolean release;
    private boolean showsHolder;

    @Override
    public Syntax syntax() {
        return new Syntax("lock", "Acquire a lock, or run a command while holding it.")
                .description(
                        "With a COMMAND the lock is renewed while the command runs, and released when it exits; the exit code is"
                                + " the command's, or 3 in place of 0 if the command was ended for a lost lock.",
                        "The command's `ashlar put`, `del`, `edit`, `txn` and `import` are refused once the lock is lost, unless they have --no-fence. With several shards, the lock and the keys need the same {tag}. Other programs send ASHLAR_FENCING as the header Ashlar-Fencing, and in a keyspace ASHLAR_LOCK_LEASE as Ashlar-Lease.",
                        "In a keyspace, waiters are served in order, also those of `etcdctl lock`, and a renewal never shortens the TTL.",
                        "If the lock is lost or cannot be renewed for two thirds of its TTL, or if ashlar itself is terminated, the command and its child processes get SIGTERM, and SIGKILL a sixth of the TTL later.")
                .argument("NAME", "The lock: 1 to 1024 bytes of UTF-8, or to 1007 in a keyspace.")
                .rest("COMMAND", "What to run, after --.")
                .option(
                        "--owner",
                        "OWNER",
                        "Name of the holder; acquiring a lock again as its owner renews it. With a COMMAND the name gets a random suffix, so that two runs exclude each other.")
                .option("--ttl", "TIME", "How long the lock is held without a renewal. Default: 30s.")
                .otherwise("30s")
                .option("--wait", "TIME", "How long to wait for it. Default: not at all.")
                .otherwise("0s")
                .flag("--release", "Release it.")
                .flag("--who", "Show who holds it; the exit code is 1 when nobody does.")
                .examples(
                        "  ashlar lock nightly --wait 10m -- ./backup.sh",
                        "  ashlar lock deploy --owner alice --ttl 5m       hold it; again, to renew it",
                        "  ashlar lock deploy --owner alice --release",
                        "  ashlar lock deploy --who                        who holds it, and the remaining TTL",
                        "  ashlar locks                                    all that are held");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        name = given.text("NAME");
        command = given.texts("COMMAND");
        owner = given.text("--owner");
        ttl = given.text("--ttl");
        ttlMs = Durations.parseMs("--ttl", ttl, 0, Limits.TTL_MS_MAX);
        wait = given.text("--wait");
        release = given.has("--release");
        showsHolder = given.has("--who");
        if (showsHolder) {
            if (release || owner != null || !command.isEmpty()) {
                throw new CliException(ExitCode.USAGE, "--who stands alone");
            }
            return printHolder();
        }
        if (release && !command.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "--release takes no command");
        }
        if ((release || command.isEmpty()) && owner == null) {
            throw new CliException(ExitCode.USAGE, "give --owner, so that the lock can be renewed and released later");
        }
        String who = command.isEmpty() ? owner : ownerOfThisRun();
        if (release) {
            release(who);
            root.terminal()
                    .out()
                    .println(
                            root.output() == OutputFormat.json
                                    ? JsonValue.line(JsonValue.object("name", name, "released", true))
                                    : ValuePreview.printable(name) + " released");
            return ExitCode.OK.number();
        }
        JsonValue held = acquire(who);
        return command.isEmpty() ? printAcquired(held) : run(who);
    }

    private Integer printAcquired(JsonValue held) {
        PrintStream out = root.terminal().out();
        out.println(
                root.output() == OutputFormat.json
                        ? held.toString()
                        : ValuePreview.printable(name)
                                + (held.path("acquired").asBoolean() ? " acquired" : " renewed") + ", fencing token "
                                + held.path("fencing_token").asLong());
        return ExitCode.OK.number();
    }

    private Integer printHolder() throws InterruptedException {
        JsonValue holder = JsonValue.of(root.stores().ask(Call.get(Paths.lock(name))));
        root.terminal()
                .out()
                .println(
                        root.output() == OutputFormat.json
                                ? holder.toString()
                                : ValuePreview.printable(name) + " is held by "
                                        + ValuePreview.printable(
                                                holder.path("owner").asText()) + " for at most "
                                        + (holder.path("expires_in_ms").asLong() + 999) / 1_000
                                        + " s more, fencing token "
                                        + holder.path("fencing_token").asLong());
        return ExitCode.OK.number();
    }

    private JsonValue acquire(String who) throws InterruptedException {
        Duration waitLimit = Duration.ofMillis(Durations.parseMs("--wait", wait, 0, Limits.TTL_MS_MAX));
        Answer response = new LockRequests(name, who, ttl)
                .await(waitLimit, Duration.ofMillis(root.timeoutMs()), false, root.stores()::send);
        if (!response.ok()) {
            throw Problem.of(response);
        }
        return JsonValue.of(response);
    }

    private void release(String who) throws InterruptedException {
        Answer response = root.stores().send(new LockRequests(name, who, ttl).release());
        // If an earlier attempt of this release request got no response, it may have released the lock already, so the
        // failure of the retry is not an error.
        if (!response.ok() && !response.perhapsDone()) {
            throw Problem.of(response);
        }
    }

    private int run(String who) throws InterruptedException {
        Duration time = Duration.ofMillis(ttlMs);
        // Use a short request timeout, so that `ashlar lock` exits promptly even if its request to release the lock
        // gets no response.
        try (AshlarClient client = root.client(Math.min(Math.max(ttlMs / 6, CALL_MS_MIN), root.timeoutMs()))) {
            // acquire() has already taken the lock for the owner `who`, but nothing renews it. Acquire it again as the
            // same owner through AshlarClient, to get a HeldLock that renews and releases it. This also restarts the
            // TTL.
            Grace grace = new Grace(time.dividedBy(3));
            grace.served();
            HeldLock lock = grace.retry(() -> client.lock(name, who, time, Duration.ZERO))
                    .orElseThrow(() ->
                            new CliException(ExitCode.REFUSED, "the lock was lost before the command could begin"));
            return new CommandUnderLock(lock, root.keyspace(), root.terminal().err()).run(command);
        } catch (IOException e) {
            throw Arguments.notStarted(e);
        }
    }

    /**
     * Returns a unique owner: {@code --owner}, or else the user, host and pid, with a UUID. Without the UUID, two runs
     * could have the same name, and both would then hold the lock.
     */
    private String ownerOfThisRun() {
        String suffix = "/" + UUID.randomUUID();
        if (owner == null) {
            return System.getProperty("user.name") + "@" + host() + "/"
                    + ProcessHandle.current().pid() + suffix;
        }
        int bytesMax = Limits.LOCK_OWNER_BYTES_MAX - suffix.length();
        if (owner.isEmpty() || Utf8.bytes(owner).length > bytesMax) {
            throw new CliException(
                    ExitCode.USAGE, "with a command, --owner has 1 to " + bytesMax + " bytes; nothing was sent");
        }
        return owner + suffix;
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unnamed) {
            return "localhost";
        }
    }
}
