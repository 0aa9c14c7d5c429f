package dev.ashlar.cli.command;

import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar del}: deletes one key, or all keys with a prefix. */
public final class DelCommand implements Command {
    @Override
    public Syntax syntax() {
        return new Syntax("del", "Delete a key; exit code 1 when it does not exist.")
                .argument("KEY", "The key.")
                .flag("--prefix", "Delete every key that begins with KEY. `ashlar ls KEY --count` counts them first.")
                .option("--if-revision", "N", "Only delete this revision.")
                .option(
                        "--idempotency-key",
                        "ID",
                        "A retry with the same ID is applied only once. Default: a random one for each call.")
                .flag(LockFence.OPTION, LockFence.HELP)
                .habit("recurse", "to delete all keys with a prefix, use --prefix")
                .habit("cas", "for a conditional delete, use --if-revision")
                .examples(
                        "  ashlar del hello",
                        "  ashlar del hello --if-revision 12",
                        "  ashlar del session/ --prefix                 everything below session/");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String key = given.text("KEY");
        Long ifRevision = given.number("--if-revision");
        String idempotencyKey = given.text("--idempotency-key");
        if (given.has("--prefix")) {
            if (ifRevision != null || key.isEmpty()) {
                throw new CliException(
                        ExitCode.USAGE,
                        key.isEmpty()
                                ? "the empty prefix is every key of the cluster; nothing was deleted"
                                : "--prefix and --if-revision exclude each other");
            }
            LockFence.refuse(root, given, "the deletion of a prefix");
            return prefix(root, key, Arguments.idempotencyHeaders(idempotencyKey));
        }
        try (AshlarClient client = root.client()) {
            if (client.delete(key, LockFence.fenced(root, given, Arguments.writeOptions(idempotencyKey, ifRevision)))
                    .isEmpty()) {
                throw new CliException(ExitCode.NO, "not_found: there is no such key, nothing was deleted.");
            }
        }
        root.terminal()
                .out()
                .println(
                        root.output() == OutputFormat.json
                                ? JsonValue.line(JsonValue.object("key", key, "deleted", true))
                                : ValuePreview.printable(key) + " deleted");
        return ExitCode.OK.number();
    }

    private static int prefix(Session root, String prefix, Map<String, String> headers) throws InterruptedException {
        JsonValue done = JsonValue.of(root.stores()
                .ask(new Call("DELETE", "/v1/kv" + Paths.query(Map.of("prefix", prefix)), headers, Optional.empty())));
        long deleted = done.path("deleted").asLong();
        root.terminal()
                .out()
                .println(
                        root.output() == OutputFormat.json
                                ? done.toString()
                                : deleted + (deleted == 1 ? " key" : " keys") + " below "
                                        + ValuePreview.printable(prefix) + " deleted");
        return (deleted == 0 ? ExitCode.NO : ExitCode.OK).number();
    }
}
