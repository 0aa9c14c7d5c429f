package dev.ashlar.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.ClusterJson;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar gate}: checks whether a store or coordinator can safely restart now. */
public final class GateCommand implements Command {
    private Session root;
    private Coordinators coordinators;
    private String name;

    @Override
    public Syntax syntax() {
        return Coordinators.option(new Syntax(
                        "gate", "Check whether a process can safely restart now; exit code 1 if not.")
                .argument("NAME", "store-N or coordinator-N.")
                .examples(
                        "  ashlar gate store-2", "  until ashlar gate store-2; do sleep 5; done    wait until it may"));
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        coordinators = new Coordinators(given);
        name = given.text("NAME");
        int dash = name.lastIndexOf('-');
        if (!name.matches("(store|coordinator)-\\d{1,4}")) {
            throw new CliException(ExitCode.USAGE, "'" + name + "' is neither store-N nor coordinator-N");
        }
        Map<String, String> query = new LinkedHashMap<>();
        query.put("statefulset", name.substring(0, dash));
        query.put("ordinal", name.substring(dash + 1));
        JsonValue response = JsonValue.of(coordinators.ask(root, "/v1/gate" + Paths.query(query)));
        String verdict = response.path("verdict").asText();
        if (root.output() == OutputFormat.json) {
            root.terminal().out().println(response);
        } else {
            root.terminal().out().println(verdict);
            for (String reason : ClusterJson.texts(response.path("reasons"))) {
                root.terminal().out().println("  " + ValuePreview.printable(reason));
            }
        }
        return (verdict.equals(GateAnswer.PROCEED) ? ExitCode.OK : ExitCode.NO).number();
    }
}
