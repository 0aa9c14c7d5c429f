package dev.ashlar.cli.command;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.Session;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar undrain}: cancels the drain or the decommission of a store. */
public final class UndrainCommand implements Command {
    private Session root;
    private Coordinators coordinators;
    private String store;

    @Override
    public Syntax syntax() {
        return Coordinators.option(new Syntax("undrain", "Cancel the drain or the decommission of a store.")
                .argument("STORE", "Name of the store, such as store-1.")
                .examples("  ashlar undrain store-1", "  ashlar events -f"));
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        coordinators = new Coordinators(given);
        store = given.text("STORE");
        return coordinators.post(root, "/v1/stores/" + Coordinators.name(store) + "/undrain", "");
    }
}
