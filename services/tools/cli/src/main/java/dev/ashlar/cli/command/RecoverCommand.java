package dev.ashlar.cli.command;

import java.util.List;

import dev.ashlar.backup.job.RecoverArguments;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/**
 * {@code ashlar recover}: builds a backup file from the continuous backup archive, or from the disks that remain after
 * a loss of quorum. It delegates to the store server's executable, since replaying a Raft log needs the store's state
 * machine.
 */
public final class RecoverCommand implements Command {
    @Override
    public Syntax syntax() {
        return RecoverArguments.syntax(true)
                .flag(StoreProgram.NATIVE, StoreProgram.NATIVE_HELP)
                .examples(
                        "  ashlar recover --from s3://bucket/ashlar/ --list",
                        "  ashlar recover --from s3://bucket/ashlar/ --at 2027-01-31T14:05:09Z old.backup",
                        "  ashlar recover --from disk-a --from disk-b saved.backup   and then: ashlar restore saved.backup");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        List<String> arguments;
        try {
            arguments = RecoverArguments.ofCommandLine(given).words();
        } catch (ApiException invalid) {
            throw new CliException(ExitCode.USAGE, invalid.getMessage());
        }
        return StoreProgram.recover(session.terminal(), given, arguments, ProcessBuilder.Redirect.INHERIT);
    }
}
