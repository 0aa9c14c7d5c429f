package dev.ashlar.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.Table;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar locks}: lists the held locks and their owners. */
public final class LocksCommand implements Command {
    @Override
    public Syntax syntax() {
        return new Syntax("locks", "List the locks that are held, and by whom.")
                .description("TOKEN is the fencing token: each later holder of a lock has a larger one.")
                .optional("PREFIX", "Only locks whose names start with it.")
                .examples("  ashlar locks", "  ashlar locks deploy/ -o json | jq -r .owner");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("prefix", given.text("PREFIX", ""));
        JsonValue held = JsonValue.of(root.stores().ask(Call.get("/v1/locks" + Paths.query(query))));
        Table table = new Table("LOCK", "OWNER", "ENDS IN", "TOKEN");
        for (JsonValue lock : held.path("items")) {
            if (root.output() == OutputFormat.json) {
                root.terminal().out().println(lock);
            } else {
                table.row(
                        ValuePreview.printable(lock.path("name").asText()),
                        ValuePreview.printable(lock.path("owner").asText()),
                        Arguments.seconds(lock.path("expires_in_ms").asLong()),
                        lock.path("fencing_token").asText());
            }
        }
        if (held.path("items").size() == 0) {
            root.terminal().err().println("no lock is held");
        } else if (root.output() != OutputFormat.json) {
            table.print(root.terminal().out());
        }
        if (held.path("more").asBoolean()) {
            root.terminal().err().println("there are more; give a longer PREFIX");
        }
        return ExitCode.OK.number();
    }
}
