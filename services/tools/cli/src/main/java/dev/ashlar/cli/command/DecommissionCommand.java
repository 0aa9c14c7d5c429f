package dev.ashlar.cli.command;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.Session;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar decommission}: permanently moves all replicas off a store. */
public final class DecommissionCommand implements Command {
    private static final StoreOrder ORDER = new StoreOrder("decommission", "replicas", "replica");

    @Override
    public Syntax syntax() {
        return StoreOrder.options(
                new Syntax("decommission", "Move every replica off a store, so that it can be removed.")
                        .argument("STORE", "Name of the store, such as store-1.")
                        .examples(
                                "  ashlar decommission store-1",
                                "  ashlar status                               the store holds nothing when it is done"));
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        return ORDER.run(root, given);
    }
}
