package dev.ashlar.cli;

import java.util.List;

import dev.ashlar.cli.command.BackupCommand;
import dev.ashlar.cli.command.BenchCommand;
import dev.ashlar.cli.command.CompletionCommand;
import dev.ashlar.cli.command.ContextCommand;
import dev.ashlar.cli.command.DecommissionCommand;
import dev.ashlar.cli.command.DelCommand;
import dev.ashlar.cli.command.DevCommand;
import dev.ashlar.cli.command.DiffCommand;
import dev.ashlar.cli.command.DrainCommand;
import dev.ashlar.cli.command.EditCommand;
import dev.ashlar.cli.command.EventsCommand;
import dev.ashlar.cli.command.ExportCommand;
import dev.ashlar.cli.command.FinalizeCommand;
import dev.ashlar.cli.command.GateCommand;
import dev.ashlar.cli.command.GetCommand;
import dev.ashlar.cli.command.HistoryCommand;
import dev.ashlar.cli.command.ImportCommand;
import dev.ashlar.cli.command.KeyspaceCommand;
import dev.ashlar.cli.command.LeaseCommand;
import dev.ashlar.cli.command.LockCommand;
import dev.ashlar.cli.command.LocksCommand;
import dev.ashlar.cli.command.LsCommand;
import dev.ashlar.cli.command.MigrateCommand;
import dev.ashlar.cli.command.PutCommand;
import dev.ashlar.cli.command.RecoverCommand;
import dev.ashlar.cli.command.RestoreCommand;
import dev.ashlar.cli.command.StatusCommand;
import dev.ashlar.cli.command.TransferCommand;
import dev.ashlar.cli.command.TxnCommand;
import dev.ashlar.cli.command.UndrainCommand;
import dev.ashlar.cli.command.WatchCommand;

/** The registry of subcommands. Only the class of the command that runs is loaded. */
public final class Commands {
    /** Names of related commands, which the help lists under one heading. */
    public record Group(String heading, List<String> words) {}

    public static final List<Group> GROUPS = List.of(
            new Group(
                    "Keys:",
                    List.of(
                            "get", "put", "del", "ls", "edit", "history", "watch", "txn", "lock", "locks", "lease",
                            "export", "import", "diff")),
            new Group(
                    "The cluster:",
                    List.of(
                            "status",
                            "events",
                            "gate",
                            "drain",
                            "undrain",
                            "decommission",
                            "transfer",
                            "finalize",
                            "keyspace",
                            "backup",
                            "restore",
                            "migrate",
                            "recover",
                            "bench")),
            new Group("This machine:", List.of("dev", "context", "completion")));

    private Commands() {}

    /** The command of this name, or null. */
    public static Command named(String word) {
        return switch (word) {
            case "get" -> new GetCommand();
            case "put" -> new PutCommand();
            case "del" -> new DelCommand();
            case "ls" -> new LsCommand();
            case "edit" -> new EditCommand();
            case "history" -> new HistoryCommand();
            case "watch" -> new WatchCommand();
            case "txn" -> new TxnCommand();
            case "lock" -> new LockCommand();
            case "locks" -> new LocksCommand();
            case "lease" -> new LeaseCommand();
            case "export" -> new ExportCommand();
            case "import" -> new ImportCommand();
            case "diff" -> new DiffCommand();
            case "status" -> new StatusCommand();
            case "events" -> new EventsCommand();
            case "gate" -> new GateCommand();
            case "drain" -> new DrainCommand();
            case "undrain" -> new UndrainCommand();
            case "decommission" -> new DecommissionCommand();
            case "transfer" -> new TransferCommand();
            case "finalize" -> new FinalizeCommand();
            case "keyspace" -> new KeyspaceCommand();
            case "backup" -> new BackupCommand();
            case "restore" -> new RestoreCommand();
            case "migrate" -> new MigrateCommand();
            case "recover" -> new RecoverCommand();
            case "bench" -> new BenchCommand();
            case "dev" -> new DevCommand();
            case "context" -> new ContextCommand();
            case "completion" -> new CompletionCommand();
            default -> null;
        };
    }
}
