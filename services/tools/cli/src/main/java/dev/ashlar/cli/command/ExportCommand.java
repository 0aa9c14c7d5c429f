package dev.ashlar.cli.command;

import java.io.PrintStream;
import java.util.Base64;
import java.util.Map;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.Limits;

/** {@code ashlar export}: keys as lines of JSON that a person can read and change. */
public final class ExportCommand implements Command {
    private boolean started;

    @Override
    public Syntax syntax() {
        return new Syntax("export", "Write keys as readable text, one line of JSON each.")
                .description(
                        "Text values are written as text, others in base64. A key with a TTL or an etcd lease has its"
                                + " remaining time as a TTL, which starts again at the import. Keys that only etcd's API can"
                                + " write are left out, with a warning. For a complete copy"
                                + " with a checksum, use `ashlar backup`.")
                .optional("PREFIX", "Only keys that start with it.")
                .examples(
                        "  ashlar export app/ > app.jsonl",
                        "  ashlar export app/ --context prod | ashlar import - --context staging");
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String prefix = given.text("PREFIX");
        KeyPages pages = new KeyPages(root.stores(), prefix == null ? Map.of() : Map.of("prefix", prefix), null);
        PrintStream out = root.terminal().out();
        long count;
        try {
            count = export(pages, root);
        } catch (AshlarException failed) {
            // Lines have no end marker, so without this one an import could take the first pages for the whole.
            if (started) {
                out.println(JsonValue.line(Map.of("export_failed", failed.code())));
            }
            throw failed;
        }
        out.flush();
        if (pages.hasOmitted()) {
            root.terminal()
                    .err()
                    .println(
                            "warning: keys of etcd's API were left out: their names are not UTF-8 or too long, or their"
                                    + " values have more than 1 MiB. `ashlar backup` saves them");
        }
        root.terminal().err().println("exported " + count + (count == 1 ? " key" : " keys"));
        return ExitCode.OK.number();
    }

    private long export(KeyPages pages, Session root) throws InterruptedException {
        PrintStream out = root.terminal().out();
        long count = 0;
        for (JsonValue items = pages.next(); items.size() > 0; items = pages.next()) {
            for (JsonValue item : items) {
                String base64 = item.path("value").asText();

                String end = item.has("lease_expires_in_ms") ? "lease_expires_in_ms" : "expires_in_ms";
                String text = ValuePreview.text(Base64.getDecoder().decode(base64));
                out.println(JsonValue.line(JsonValue.object(
                        "op",
                        "put",
                        "key",
                        item.path("key"),
                        text == null ? "value" : "text",
                        text == null ? base64 : text,
                        "content_type",
                        item.path("content_type"),
                        "ttl",
                        item.has(end)
                                ? Math.clamp(item.path(end).asLong(), Limits.TTL_MS_MIN, Limits.TTL_MS_MAX) + "ms"
                                : null)));
                count++;
            }
            started = true;
            root.terminal().endUnread();
        }
        return count;
    }
}
