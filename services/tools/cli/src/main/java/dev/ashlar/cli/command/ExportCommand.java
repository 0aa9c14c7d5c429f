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
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.Limits;

/** {@code ashlar export}: keys as lines of JSON that a person can read and change. */
public final class ExportCommand implements Command {
    @Override
    public Syntax syntax() {
        return new Syntax("export", "Write keys as readable text, one line of JSON each.")
                .description(
                        "Values that are text are written as text, others in base64. Of a time to live it has what was"
                                + " left, which begins again with an import. `ashlar backup` can tell a file that was cut.")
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
        long count = 0;
        for (JsonValue items = pages.next(); items.size() > 0; items = pages.next()) {
            for (JsonValue item : items) {
                String base64 = item.path("value").asText();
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
                        item.has("expires_in_ms")
                                ? Math.max(
                                                Limits.TTL_MS_MIN,
                                                item.path("expires_in_ms").asLong()) + "ms"
                                : null)));
                count++;
            }
            root.terminal().endUnread();
        }
        out.flush();
        root.terminal().err().println("exported " + count + (count == 1 ? " key" : " keys"));
        return ExitCode.OK.number();
    }
}
