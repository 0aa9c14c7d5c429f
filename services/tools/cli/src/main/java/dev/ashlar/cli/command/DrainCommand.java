package dev.ashlar.cli.command;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.Session;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/**
 * {@code ashlar drain}: transfers the leadership of every shard away from a store. The drain lasts until
 * {@code ashlar undrain} or the store's restart.
 */
public final class DrainCommand implements Command {
    private static final StoreOrder ORDER = new StoreOrder("drain", "leaders", "leadership");

    @Override
    public Syntax syntax() {
        return StoreOrder.options(
                new Syntax("drain", "Move every leadership off a store, until undrain or its restart.")
                        .argument("STORE", "Name of the store, such as store-1.")
                        .examples(
                                "  ashlar drain store-1 --wait 5m",
                                "  ashlar status                               the store leads nothing when it is done"));
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        return ORDER.run(root, given);
    }
}
