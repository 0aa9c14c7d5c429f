package dev.ashlar.cli.command;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.Terminal;
import dev.ashlar.cli.TextFile;
import dev.ashlar.cli.migrate.Migration;
import dev.ashlar.cli.migrate.SourceOptions;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.Size;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Endpoints;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar migrate}: copies a running etcd into an empty keyspace. */
public final class MigrateCommand implements Command {
    @Override
    public Syntax syntax() {
        return new Syntax("migrate", "Copy a running etcd into an empty keyspace, with its revisions and leases.")
                .description(
                        "It only reads etcd (3.4 or later). While the writers go on, it copies the keys, follows the"
                                + " changes and compares both sides. Then it asks you to stop the writers, and opens the"
                                + " keyspace at etcd's revision within seconds.",
                        "The keyspace is created if it is missing, and refuses clients until the cutover. After an"
                                + " interruption the same command continues. After the cutover it checks that etcd has"
                                + " not moved since.")
                .option("--from", "URL", "Client URL of a member of the etcd.")
                .option("--from-cacert", "FILE", "CA certificate (PEM) of the etcd. Default: ETCDCTL_CACERT.")
                .option("--from-cert", "FILE", "Client certificate (PEM) for the etcd. Default: ETCDCTL_CERT.")
                .option("--from-key", "FILE", "Private key (PEM) of that certificate. Default: ETCDCTL_KEY.")
                .option(
                        "--from-user",
                        "NAME[:PASSWORD]",
                        "A user of the etcd with the role root. Default: ETCDCTL_USER. Other users see the arguments of"
                                + " a process, so give the password in ETCDCTL_PASSWORD or with --passwords.")
                .option(
                        "--passwords",
                        "FILE",
                        "Lines of NAME:PASSWORD for etcd's users, since etcd does not export them.")
                .flag("--dry-run", "Read all keys and list what clients would lack, but change nothing.")
                .flag("--cutover", "Do not ask: the writers have stopped already.")
                .flag("--abort", "Discard an unfinished copy, and open the empty keyspace again.")
                .examples(
                        "  ashlar migrate --from http://etcd:2379 --keyspace team-a --dry-run",
                        "  ashlar migrate --from http://etcd:2379 --keyspace team-a",
                        "  ashlar migrate --from https://etcd:2379 --from-cacert ca.crt --from-cert tls.crt --from-key tls.key",
                        "  ashlar migrate --keyspace team-a --abort");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        if (given.has("--abort") && (given.has("--dry-run") || given.has("--cutover"))) {
            throw usage("--abort excludes --dry-run and --cutover");
        }
        if (given.has("--dry-run") && given.has("--cutover")) {
            throw usage("--dry-run excludes --cutover");
        }
        String keyspace = session.keyspace();
        try (ApiClient stores = session.busyStores()) {
            if (given.has("--abort")) {
                return report(session, keyspace, Migration.abort(stores, keyspace));
            }
            Map<String, String> passwords = passwords(given);
            SourceOptions from = source(session, given, passwords);
            if (!from.user().isEmpty()) {
                passwords.putIfAbsent(from.user(), from.password());
            }
            try (Migration migration = Migration.of(from, stores, keyspace, passwords, session.terminal())) {
                return given.has("--dry-run")
                        ? report(session, keyspace, migration.dryRun())
                        : report(session, keyspace, migration.run(!given.has("--cutover")));
            }
        }
    }

    private static SourceOptions source(Session session, Given given, Map<String, String> passwords) {
        if (!given.has("--from")) {
            throw usage("--from URL is missing");
        }
        List<URI> urls = Endpoints.parse(given.text("--from"));
        if (urls.size() > 1) {
            throw usage("--from takes the URL of one member");
        }
        Terminal terminal = session.terminal();
        String certificate = given.text("--from-cert", terminal.variable("ETCDCTL_CERT", ""));
        String key = given.text("--from-key", terminal.variable("ETCDCTL_KEY", ""));
        if (certificate.isEmpty() != key.isEmpty()) {
            throw usage("a client certificate needs both --from-cert and --from-key");
        }
        String[] login =
                given.text("--from-user", terminal.variable("ETCDCTL_USER", "")).split(":", 2);
        String ofVariables = terminal.variable("ETCDCTL_ENDPOINTS", "");
        if (!login[0].isEmpty()
                && !given.has("--from-user")
                && !ofVariables.isEmpty()
                && Endpoints.parse(ofVariables).stream().noneMatch(url -> url.getAuthority()
                        .equals(urls.getFirst().getAuthority()))) {
            throw usage(
                    "ETCDCTL_USER is the login for ETCDCTL_ENDPOINTS, which does not list --from. Unset one of them, or give --from-user");
        }
        String password = login.length == 2
                ? login[1]
                : terminal.env().getOrDefault("ETCDCTL_PASSWORD", passwords.getOrDefault(login[0], ""));
        if (!login[0].isEmpty() && password.isEmpty()) {
            throw usage("the password of " + login[0] + " is missing: give it in ETCDCTL_PASSWORD or with --passwords");
        }
        return new SourceOptions(
                urls.getFirst(),
                given.text("--from-cacert", terminal.variable("ETCDCTL_CACERT", "")),
                certificate,
                key,
                login[0],
                password,
                Duration.ofMillis(session.timeoutMs()));
    }

    private static Map<String, String> passwords(Given given) {
        Map<String, String> passwords = new HashMap<>();
        if (!given.has("--passwords")) {
            return passwords;
        }
        Path file = given.path("--passwords");
        try {
            List<String> lines = TextFile.lines(file);
            for (int i = 0; i < lines.size(); i++) {
                String[] parts = lines.get(i).split(":", 2);
                if (parts.length == 2 && !parts[0].isEmpty() && !parts[1].isEmpty()) {
                    if (passwords.put(parts[0], parts[1]) != null) {
                        throw usage("line " + (i + 1) + " of " + file + " repeats a user");
                    }
                } else if (!lines.get(i).isBlank()) {
                    throw usage("line " + (i + 1) + " of " + file + " is not NAME:PASSWORD");
                }
            }
            return passwords;
        } catch (IOException unreadable) {
            throw usage("the passwords cannot be read: " + FileTrouble.of(unreadable));
        }
    }

    private static CliException usage(String why) {
        return new CliException(ExitCode.USAGE, why + "; nothing was sent");
    }

    private static int report(Session session, String keyspace, boolean wasDiscarded) {
        return print(
                session,
                wasDiscarded
                        ? "discarded the copy; the keyspace " + keyspace + " is empty and open"
                        : "the keyspace " + keyspace + " has no unfinished copy; nothing was changed",
                JsonValue.object("keyspace", keyspace, "discarded", wasDiscarded));
    }

    private static int report(Session session, String keyspace, Migration.Plan plan) {
        return print(
                session,
                "would copy " + Counted.of(plan.keys(), "key") + " (" + Size.of(plan.bytes()) + "), "
                        + Counted.of(plan.leases(), "lease") + ", " + Counted.of(plan.users(), "user") + " and "
                        + Counted.of(plan.roles(), "role") + " at revision " + plan.revision() + " into the keyspace "
                        + keyspace + "; nothing was changed",
                JsonValue.object(
                        "keyspace",
                        keyspace,
                        "revision",
                        plan.revision(),
                        "keys",
                        plan.keys(),
                        "bytes",
                        plan.bytes(),
                        "leases",
                        plan.leases(),
                        "users",
                        plan.users(),
                        "roles",
                        plan.roles(),
                        "endpoint",
                        plan.readiness().endpoint().orElse(null),
                        "warnings",
                        plan.readiness().warnings()));
    }

    private static int report(Session session, String keyspace, Migration.Result result) {
        String when = result.pause()
                .map(pause -> String.format(Locale.ROOT, "The cutover took %.1f s", pause.toMillis() / 1e3))
                .orElse("An earlier run did that, and "
                        + (result.hasEndedLeases()
                                ? "only leases have ended in etcd since"
                                : "etcd has not moved since"));
        return print(
                session,
                "migrated into the keyspace " + keyspace + " at revision " + result.revision() + ". " + when + ". "
                        + result.readiness().nextStep(),
                JsonValue.object(
                        "keyspace",
                        keyspace,
                        "revision",
                        result.revision(),
                        "cutover_ms",
                        result.pause().map(Duration::toMillis).orElse(null),
                        "endpoint",
                        result.readiness().endpoint().orElse(null),
                        "warnings",
                        result.readiness().warnings()));
    }

    private static int print(Session session, String text, Map<String, Object> json) {
        session.terminal().out().println(session.output() == OutputFormat.json ? JsonValue.line(json) : text);
        return ExitCode.OK.number();
    }
}
