package dev.ashlar.store.forward.command;

import dev.ashlar.raft.Command;
import dev.ashlar.store.kv.command.KvResult;

/** What the group told the one who submitted a command. */
public sealed interface GroupResult {
    record Result(KvResult result) implements GroupResult {}

    record Failure(Command.Failure failure) implements GroupResult {}
}
