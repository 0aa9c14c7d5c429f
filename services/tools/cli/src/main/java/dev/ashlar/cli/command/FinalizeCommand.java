package dev.ashlar.cli.command;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.Session;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar finalize}: completes an upgrade, after which a rollback to the older version is impossible. */
public final class FinalizeCommand implements Command {
    private Session root;
    private Coordinators coordinators;

    @Override
    public Syntax syntax() {
        return Coordinators.option(new Syntax(
                        "finalize",
                        "Finish an upgrade: switch to the newest data format. Older versions are refused from then"
                                + " on.")
                .flag("--check", "Only show what would change.")
                .examples("  ashlar finalize --check", "  ashlar finalize"));
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        coordinators = new Coordinators(given);
        return given.has("--check")
                ? coordinators.get(root, "/v1/finalize")
                : coordinators.post(root, "/v1/finalize", "");
    }
}
