package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.Terminal;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.Written;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar put}: writes one key. */
public final class PutCommand implements Command {
    private Session root;
    private String key;
    private String value;
    private String ttl;
    private boolean ifAbsent;
    private Long ifRevision;
    private String contentType;
    private String idempotencyKey;

    @Override
    public Syntax syntax() {
        return new Syntax("put", "Write a key.")
                .argument("KEY", "1 to 1024 bytes of UTF-8.")
                .optional(
                        "VALUE",
                        "The value; - or nothing reads standard input, which must not be empty; @FILE reads a file; @@text is the text @text.")
                .option(
                        "--ttl",
                        "TIME",
                        "Delete the key after this time, e.g. 30s, 12h. A put without --ttl removes an existing TTL.")
                .option("--lease", "ID", "In a keyspace: delete the key when this lease ends. See `ashlar lease`.")
                .flag("--if-absent", "Only create; refused when the key exists.")
                .option("--if-revision", "N", "Only replace this revision.")
                .option("--content-type", "TYPE", "Content type, stored with the value and returned on reads.")
                .option(
                        "--idempotency-key",
                        "ID",
                        "A retry with the same ID is applied only once. Default: a random one for each call.")
                .flag(LockFence.OPTION, LockFence.HELP)
                .habit("cas", "use --if-revision, or --if-absent for a new key")
                .habit("acquire", "to hold a lock, use `ashlar lock`")
                .examples(
                        "  ashlar put hello world",
                        "  ashlar put app/tls.crt @server.crt --content-type application/x-pem-file",
                        "  date | ashlar put now -",
                        "  ashlar put leader me --if-absent --ttl 30s     create it, for 30 seconds",
                        "  ashlar put counter 8 --if-revision 41          only if nobody wrote since revision 41");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) {
        root = session;
        key = given.text("KEY");
        value = given.text("VALUE");
        ttl = given.text("--ttl");
        ifAbsent = given.has("--if-absent");
        ifRevision = given.number("--if-revision");
        contentType = given.text("--content-type");
        idempotencyKey = given.text("--idempotency-key");
        if (ifAbsent && ifRevision != null) {
            throw new CliException(ExitCode.USAGE, "--if-absent and --if-revision exclude each other");
        }
        WriteOptions options = Arguments.writeOptions(idempotencyKey, ifRevision);
        options = ifAbsent ? options.ifAbsent() : options;
        options = contentType == null ? options : options.contentType(contentType);
        options = Arguments.withTtl(options, ttl);
        if (given.has("--lease")) {
            options = options.lease(given.text("--lease"));
        }
        options = LockFence.fenced(session, given, options);
        try (AshlarClient client = root.client()) {
            Written written = client.put(key, bytes(), options);
            root.terminal()
                    .out()
                    .println(
                            root.output() == OutputFormat.json
                                    ? JsonValue.line(JsonValue.object(
                                            "key", key, "revision", written.revision(), "shard", written.shard()))
                                    : ValuePreview.printable(key) + (written.created() ? " created" : " replaced")
                                            + ", revision " + written.revision() + ", shard " + written.shard());
        } catch (UnknownOutcomeException unknown) {
            if (!given.has("--lease")) {
                throw unknown;
            }
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    unknown.detail()
                            + " The put may still be applied: read the key, and its lease with `ashlar lease get ID --keys`.");
        }
        return ExitCode.OK.number();
    }

    private byte[] bytes() {
        Terminal terminal = root.terminal();
        try {
            if (value == null && terminal.interactive()) {
                throw new CliException(ExitCode.USAGE, "the value is missing: give VALUE, @FILE, or - to type it here");
            }
            if (value == null || value.equals("-") || value.equals("@-")) {
                byte[] piped = Arguments.value(terminal.in());
                if (piped.length == 0) {
                    // The command before the pipe has failed, or a script's variable is unset.
                    throw new CliException(
                            ExitCode.USAGE,
                            "standard input is empty, so nothing was written. To store an empty value, give '' as VALUE");
                }
                return piped;
            }
            if (value.startsWith("@@")) {
                return value.substring(1).getBytes(StandardCharsets.UTF_8);
            }
            if (value.startsWith("@")) {
                try (InputStream file = Files.newInputStream(Path.of(value.substring(1)))) {
                    return Arguments.value(file);
                }
            }
            return value.getBytes(StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            throw new CliException(ExitCode.USAGE, "no such file: " + e.getMessage());
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "the value cannot be read: " + e.getMessage());
        }
    }
}
