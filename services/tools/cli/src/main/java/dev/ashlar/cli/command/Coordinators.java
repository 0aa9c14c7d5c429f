package dev.ashlar.cli.command;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** What the commands that speak to coordinators share. Every one of their requests may be sent twice. */
final class Coordinators {
    private static final String OPTION = "--coordinator";

    private final String named;

    Coordinators(Given given) {
        this.named = given.text(OPTION);
    }

    static Syntax option(Syntax syntax) {
        return syntax.option(
                OPTION,
                "URL[,URL...]",
                "Addresses of the coordinators. Default: those of the cluster at --endpoint; without one, ASHLAR_COORDINATOR or"
                        + " http://127.0.0.1:8180.");
    }

    Answer ask(Session root, String path) throws InterruptedException {
        return root.coordinators(named).ask(Call.get(path));
    }

    /** Asks and shows the answer to an order that is not given. */
    int get(Session root, String path) throws InterruptedException {
        return show(root, JsonValue.of(ask(root, path)));
    }

    /** Posts and shows what was done. */
    int post(Session root, String path, String body) throws InterruptedException {
        Map<String, String> headers = Map.of("Content-Type", "application/json");
        JsonValue done = JsonValue.of(root.coordinators(named)
                .ask(new Call("POST", path, headers, Optional.of(body.getBytes(StandardCharsets.UTF_8)))));
        return show(root, done);
    }

    private static int show(Session root, JsonValue done) {
        root.terminal()
                .out()
                .println(
                        root.output() == OutputFormat.json
                                ? done.toString()
                                : ValuePreview.printable(done.path("subject").asText()) + ": "
                                        + ValuePreview.printable(
                                                done.path("state").asText()));
        return ExitCode.OK.number();
    }

    /** A name that may stand in a path as it is. */
    static String name(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw new CliException(ExitCode.USAGE, "'" + text + "' is not the name of a store, such as store-1");
        }
        return text;
    }
}
