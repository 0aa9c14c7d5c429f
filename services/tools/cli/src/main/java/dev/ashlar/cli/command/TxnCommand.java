package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.Limits;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar txn}: runs an atomic transaction on keys of one shard. */
public final class TxnCommand implements Command {
    private Session root;
    private String source;
    private List<String> ifAbsent;
    private List<String> ifRevision;
    private List<String> ifValue;
    private List<String> puts;
    private List<String> deletes;
    private List<String> gets;
    private String fence;
    private String idempotencyKey;

    @Override
    public Syntax syntax() {
        return new Syntax(
                        "txn", "Change several keys of one shard at once; exit code 1 when a condition does not hold.")
                .description("Conditions and steps come from options, or as the JSON of POST /v1/txn from a file.")
                .optional("@FILE|-", "The transaction as JSON, from a file or standard input.")
                .list("--if-absent", "KEY", "The key must not exist.")
                .list("--if-revision", "KEY=N", "The key must be at this revision.")
                .list("--if-value", "KEY=VALUE", "The key must have this value.")
                .list("--put", "KEY=VALUE", "Write a key.")
                .list("--del", "KEY", "Delete a key.")
                .list("--get", "KEY", "Read a key, after the other steps.")
                .option(
                        "--fence",
                        "LOCK=TOKEN",
                        "Only while the lock is held under this token. Default: ASHLAR_FENCING.")
                .flag(LockFence.OPTION, LockFence.HELP)
                .option(
                        "--idempotency-key",
                        "ID",
                        "A retry with the same ID is applied only once. Default: a random one for each call.")
                .examples(
                        "  ashlar txn --if-absent '{order-7}state' --put '{order-7}state=new' --put"
                                + " '{order-7}log=created'",
                        "  ashlar txn --if-revision '{acc}a=41' --put '{acc}a=90' --put '{acc}b=110'",
                        "  ashlar txn --get '{acc}a' --get '{acc}b'    both as they are at one instant",
                        "  ashlar txn @move.json",
                        "  echo '{\"then\":[{\"op\":\"delete\",\"key\":\"a\"}]}' | ashlar txn -",
                        "",
                        "Keys with the same {tag} are in one shard.");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        source = given.text("@FILE|-");
        ifAbsent = given.texts("--if-absent");
        ifRevision = given.texts("--if-revision");
        ifValue = given.texts("--if-value");
        puts = given.texts("--put");
        deletes = given.texts("--del");
        gets = given.texts("--get");
        fence = given.text("--fence");
        idempotencyKey = given.text("--idempotency-key");
        Map<String, String> headers = new LinkedHashMap<>(Arguments.idempotencyHeaders(idempotencyKey));
        headers.put("Content-Type", "application/json");
        Arguments.exclude(given, "--fence", LockFence.OPTION);
        boolean mayWrite = source != null || !puts.isEmpty() || !deletes.isEmpty();
        ApiClient stores = fence == null && mayWrite ? LockFence.stores(session, given) : root.stores();
        if (fence != null) {
            headers.put("Ashlar-Fencing", fence);
        }
        Answer response = stores.ask(new Call("POST", "/v1/txn", headers, Optional.of(body())));
        JsonValue done = JsonValue.of(response);
        boolean succeeded = done.path("succeeded").asBoolean();
        if (root.output() == OutputFormat.json) {
            root.terminal().out().println(done);
        } else {
            root.terminal()
                    .out()
                    .println((succeeded ? "succeeded" : "a condition does not hold") + ", revision "
                            + done.path("revision").asLong());
            for (JsonValue result : done.path("results")) {
                root.terminal().out().println(line(result));
            }
        }
        return succeeded ? ExitCode.OK.number() : ExitCode.NO.number();
    }

    private static String line(JsonValue result) {
        String op = result.path("op").asText();
        String key = op + "  " + ValuePreview.printable(result.path("key").asText());
        return switch (op) {
            case "put" ->
                key + (result.path("created").asBoolean() ? "  created" : "  replaced") + ", revision "
                        + result.path("revision").asLong();
            case "delete" -> key + (result.path("deleted").asBoolean() ? "  deleted" : "  did not exist");
            default ->
                result.path("found").asBoolean()
                        ? key + "  "
                                + ValuePreview.whole(Base64.getDecoder()
                                        .decode(result.path("value").asText()))
                        : key + "  does not exist";
        };
    }

    private byte[] body() {
        boolean options = !(ifAbsent.isEmpty()
                && ifRevision.isEmpty()
                && ifValue.isEmpty()
                && puts.isEmpty()
                && deletes.isEmpty()
                && gets.isEmpty());
        if (!options && source == null) {
            throw new CliException(
                    ExitCode.USAGE,
                    "nothing to do: give steps, such as --put KEY=VALUE, or a transaction by" + " @FILE or -");
        }
        if (options && source != null) {
            throw new CliException(ExitCode.USAGE, "give steps by options, or a transaction by @FILE or -; not both");
        }
        return options ? JsonValue.line(transaction()).getBytes(StandardCharsets.UTF_8) : file();
    }

    private Map<String, Object> transaction() {
        List<Map<String, Object>> compares = new ArrayList<>();
        ifAbsent.forEach(key -> compares.add(Map.of("key", key, "absent", true)));
        ifRevision.forEach(text -> compares.add(
                Map.of("key", left("--if-revision", text), "revision", number(right("--if-revision", text)))));
        ifValue.forEach(
                text -> compares.add(Map.of("key", left("--if-value", text), "text", right("--if-value", text))));
        List<Map<String, Object>> steps = new ArrayList<>();
        puts.forEach(text -> steps.add(Map.of("op", "put", "key", left("--put", text), "text", right("--put", text))));
        deletes.forEach(key -> steps.add(Map.of("op", "delete", "key", key)));
        gets.forEach(key -> steps.add(Map.of("op", "get", "key", key)));
        return Map.of("if", compares, "then", steps);
    }

    private static String left(String option, String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw new CliException(ExitCode.USAGE, option + " takes KEY=…, not '" + text + "'");
        }
        return text.substring(0, equals);
    }

    private static String right(String option, String text) {
        return text.substring(left(option, text).length() + 1);
    }

    private static long number(String text) {
        if (!text.matches("[1-9]\\d{0,17}")) {
            throw new CliException(ExitCode.USAGE, "--if-revision takes KEY=REVISION, a revision from 1");
        }
        return Long.parseLong(text);
    }

    private byte[] file() {
        try {
            if (source.equals("-") || source.equals("@-")) {
                return bounded(root.terminal().in());
            }
            try (InputStream file =
                    Files.newInputStream(Path.of(source.startsWith("@") ? source.substring(1) : source))) {
                return bounded(file);
            }
        } catch (NoSuchFileException e) {
            throw new CliException(ExitCode.USAGE, "no such file: " + e.getMessage());
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "the transaction cannot be read: " + e.getMessage());
        }
    }

    private static byte[] bounded(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Limits.JSON_BODY_BYTES_MAX + 1);
        if (bytes.length > Limits.JSON_BODY_BYTES_MAX) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "value_too_large: a transaction has at most " + Limits.JSON_BODY_BYTES_MAX
                            + " bytes of JSON; nothing was sent. Split it.");
        }
        return bytes;
    }
}
