package dev.ashlar.cli;

import java.util.List;

import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.cli.syntax.Usage;
import dev.ashlar.cli.syntax.Words;

/** What {@code ashlar help} prints, and the answer to a word that is no command. */
final class Help {
    /** Commands that a mistyped word may be taken for: none that deletes, replaces or moves anything. */
    private static final List<String> HARMLESS = List.of(
            "get", "put", "ls", "history", "watch", "lock", "locks", "export", "diff", "status", "events", "gate",
            "backup", "dev", "context");

    private Help() {}

    /** Of the whole command line. */
    static String all() {
        StringBuilder text = new StringBuilder("Talks to an Ashlar cluster, or starts one on this machine.\n\n"
                + "Usage: ashlar COMMAND [OPTIONS] [ARGUMENTS]\n");
        for (Commands.Group group : Commands.GROUPS) {
            text.append('\n').append(group.heading()).append('\n');
            for (String word : group.words()) {
                Usage.entry(text, word, Commands.named(word).syntax().header());
            }
        }
        text.append("\nOptions of every command:\n");
        Usage.options(text, Session.syntax().options());
        Usage.footer(
                text,
                List.of(
                        "",
                        "Exit codes:",
                        "  0  done",
                        "  1  not found, or the answer is no",
                        "  2  the command line is wrong",
                        "  3  refused; the message says why",
                        "  4  nobody could answer",
                        "",
                        "Examples:",
                        "  ashlar dev                          start a cluster on this machine",
                        "  ashlar put app/db/url postgres://db write a key",
                        "  ashlar get app/db/url               read it, from any store",
                        "  ashlar watch app/                   tell what changes below app/",
                        "  ashlar lock nightly -- ./backup.sh  run a command while holding a lock",
                        "  ashlar status                       who is where, and is all well",
                        "",
                        "`ashlar help COMMAND` says more about one of them."));
        return text.toString();
    }

    /** Of one command. */
    static String of(Command command) {
        Syntax syntax = command.syntax();
        return Usage.of(syntax) + command.moreHelp()
                + "\nEvery command also takes --endpoint, --output and others: `ashlar help` lists them.\n";
    }

    /** What to do instead of a word that is no command. */
    static String unknown(String word) {
        String instead =
                switch (word) {
                    case "rm", "delete", "remove", "unset" -> "keys are deleted by `ashlar del KEY`";
                    case "list", "keys", "scan", "dir" -> "keys are listed by `ashlar ls`";
                    case "set", "write", "create" -> "a key is written by `ashlar put KEY VALUE`";
                    case "read", "cat", "show" -> "a key is read by `ashlar get KEY`";
                    case "members", "member", "nodes", "endpoint", "health", "info" ->
                        "the cluster is shown by `ashlar status`";
                    case "snapshot", "save", "dump" -> "all keys are saved by `ashlar backup FILE`";
                    case "kv" -> "keys are used by `ashlar get`, `put` and `ls`";
                    case "start", "run", "server" -> "a cluster on this machine is started by `ashlar dev`";
                    case "apply", "load" -> "the keys of a file are written by `ashlar import FILE`";
                    case "lease", "session" -> "a key has a time to live of its own: `ashlar put KEY VALUE --ttl 30s`";
                    case "elect", "election" -> "who holds a lock leads: `ashlar lock NAME -- COMMAND`";
                    case "log", "logs", "history" -> "what happened is told by `ashlar events`";
                    case "cordon" -> "a store leads no shard after `ashlar drain STORE`";
                    case "uncordon" -> "a store may lead again after `ashlar undrain STORE`";
                    case "move-leader" -> "another store leads a shard after `ashlar transfer`";
                    case "compact", "compaction", "defrag" -> "the stores do that by themselves";
                    case "compare" -> "a file and the cluster are compared by `ashlar diff FILE`";
                    case "config", "use" -> "clusters get names by `ashlar context`";
                    default -> {
                        String near = Words.nearest(word, HARMLESS);
                        yield near.isEmpty() ? "`ashlar help` lists the commands" : "is `ashlar " + near + "` meant?";
                    }
                };
        return "there is no command '" + word + "'; " + instead;
    }
}
