package dev.ashlar.cli.command;

import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar transfer}: transfers a shard's leadership to another store. */
public final class TransferCommand implements Command {
    private Session root;
    private Coordinators coordinators;
    private int shard;
    private String to;

    @Override
    public Syntax syntax() {
        return Coordinators.option(new Syntax("transfer", "Transfer the leadership of a shard to another store.")
                .argument("SHARD", "Number of the shard.")
                .option("--to", "STORE", "Store with a voter of the shard.")
                .required()
                .examples("  ashlar transfer 3 --to store-1"));
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        coordinators = new Coordinators(given);
        shard = given.whole("SHARD");
        to = given.text("--to");
        if (shard < 0) {
            throw new CliException(ExitCode.USAGE, "a shard is a number from 0, not " + shard);
        }
        String body = JsonValue.line(Map.of("to", Coordinators.name(to)));
        return coordinators.post(root, "/v1/shards/" + shard + "/transfer", body);
    }
}
