package dev.ashlar.cli;

import java.util.List;

import dev.ashlar.common.syntax.Syntax;
import dev.ashlar.common.syntax.Usage;
import dev.ashlar.common.syntax.Words;

/** The text of {@code ashlar help}, and the error message for an unknown command. */
final class Help {
    /** Commands that may be suggested for a typo. Destructive commands are left out. */
    private static final List<String> SUGGESTIBLE = List.of(
            "get", "put", "ls", "history", "watch", "lock", "locks", "export", "diff", "status", "events", "gate",
            "backup", "dev", "context");

    private static final String FOOTER = """

        Exit codes:
          0  done
          1  not found, or a check failed
          2  the command line is wrong
          3  refused; the message says why
          4  no store could be reached, there is no leader, or the outcome of a write is unknown

        Examples:
          ashlar dev                          start a cluster on this machine
          ashlar put app/db/url postgres://db write a key
          ashlar get app/db/url               read it, from any store
          ashlar watch app/                   print the changes below app/
          ashlar lock nightly -- ./backup.sh  run a command while holding a lock
          ashlar status                       show the stores, the leaders and the health

        `ashlar help COMMAND` describes one command.
        """;

    private Help() {}

    /** Returns the general help, which lists all commands. */
    static String all() {
        StringBuilder text = new StringBuilder("Talks to an Ashlar cluster, or starts one on this machine.\n\n"
                + "Usage: ashlar COMMAND [OPTIONS] [ARGUMENTS]\n");
        for (Commands.Group group : Commands.GROUPS) {
            text.append('\n').append(group.heading()).append('\n');
            text.append(Usage.commands(group.words().stream()
                    .map(word -> Commands.named(word).syntax())
                    .toList()));
        }
        return text + "\nOptions of every command:\n" + Usage.options(Session.syntax()) + FOOTER;
    }

    /** Returns the help of one command. */
    static String of(Command command) {
        Syntax syntax = command.syntax();
        return Usage.of(syntax) + command.moreHelp()
                + "\nEvery command also takes --endpoint, --output and others: `ashlar help` lists them.\n";
    }

    /** Returns the error message for an unknown command, with a suggestion of what to use instead. */
    static String unknown(String word) {
        String instead =
                switch (word) {
                    case "rm", "delete", "remove", "unset" -> "to delete a key, use `ashlar del KEY`";
                    case "list", "keys", "scan", "dir" -> "to list keys, use `ashlar ls`";
                    case "set", "write", "create" -> "to write a key, use `ashlar put KEY VALUE`";
                    case "read", "cat", "show" -> "to read a key, use `ashlar get KEY`";
                    case "members", "member", "nodes", "endpoint", "health", "info" ->
                        "to show the cluster, use `ashlar status`";
                    case "snapshot", "save", "dump" -> "to save all keys, use `ashlar backup FILE`";
                    case "kv" -> "to work with keys, use `ashlar get`, `put` and `ls`";
                    case "start", "run", "server" -> "to start a cluster on this machine, use `ashlar dev`";
                    case "apply", "load" -> "to write the keys of a file, use `ashlar import FILE`";
                    case "session" -> "use `ashlar put KEY VALUE --ttl 30s`, or `ashlar lease` in a keyspace";
                    case "elect", "election" -> "to elect a leader, use a lock: `ashlar lock NAME -- COMMAND`";
                    case "log", "logs", "history" -> "to see what happened, use `ashlar events`";
                    case "cordon" -> "to move all leaderships off a store, use `ashlar drain STORE`";
                    case "uncordon" -> "to let a store lead again, use `ashlar undrain STORE`";
                    case "move-leader" -> "to move the leadership of a shard, use `ashlar transfer`";
                    case "compact", "compaction", "defrag" -> "the stores do that automatically";
                    case "compare" -> "to compare a file with the cluster, use `ashlar diff FILE`";
                    case "config", "use" -> "to save a cluster under a name, use `ashlar context`";
                    default -> {
                        String near = Words.nearest(word, SUGGESTIBLE);
                        yield near.isEmpty() ? "`ashlar help` lists the commands" : "is `ashlar " + near + "` meant?";
                    }
                };
        return "there is no command '" + word + "'; " + instead;
    }
}
