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

/** Helpers for the commands that call the coordinators. All their requests are idempotent. */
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

    /** Sends a GET request to the coordinators and prints the response. */
    int get(Session root, String path) throws InterruptedException {
        return show(root, JsonValue.of(ask(root, path)));
    }

    /** Sends a POST request and prints the response. */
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

    /** Validates a store name, so that it is safe in a URL path without escaping. */
    static String name(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw new CliException(ExitCode.USAGE, "'" + text + "' is not the name of a store, such as store-1");
        }
        return text;
    }
}
