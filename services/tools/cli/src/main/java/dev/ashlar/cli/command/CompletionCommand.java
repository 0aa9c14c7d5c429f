package dev.ashlar.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import picocli.CommandLine.Model.OptionSpec;

import dev.ashlar.cli.Command;
import dev.ashlar.cli.Commands;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.context.Contexts;
import dev.ashlar.cli.output.ClusterJson;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/**
 * {@code ashlar completion}: prints a shell script that completes commands and options. The script fetches the names of
 * keys, stores and shards from the cluster with {@code ashlar completion --names KIND WORD}.
 */
public final class CompletionCommand implements Command {
    private static final int NAMES_MAX = 200;

    private static final String SCRIPT = """
        # Completion of ashlar for bash and zsh.
        if [ -n "${ZSH_VERSION-}" ]; then
          autoload -U +X compinit && compinit -u
          autoload -U +X bashcompinit && bashcompinit
        fi
        _ashlar() {
          local line="${COMP_LINE:0:$COMP_POINT}" command="" words="" names="" cluster="" last="" i
          # The last word may have escaped spaces. Without -r, read removes its backslashes.
          local masked="${line//\\\\ /__}" word
          masked="${masked##* }"
          local start=$((${#line} - ${#masked}))
          IFS= read word <<< "${line:$start}"
          # Options that select a cluster are passed on, so that the names come from that cluster.
          for i in $(printf %s "${line:0:$start}"); do
            case "$last" in
              -e|--endpoint|-k|--keyspace|--context|--token-file|--cacert)
                case "$i" in "~/"*) i="$HOME/${i#??}" ;; esac
                cluster="$cluster $last $i" ;;
              -o|--output|--token-command|--timeout) ;;
              *) case "$i" in @COMMANDS@) [ -n "$command" ] || command="$i" ;; esac ;;
            esac
            last="$i"
          done
          COMPREPLY=()
          case "$last" in
            -o|--output) COMPREPLY=($(compgen -W "table json" -- "$word")); return ;;
            --cacert|--token-file|--data) return ;;
          esac
          case "$command" in
            ''|help) words="@WORDS@" ;;
        @CASES@
          esac
          case "$command $last" in
            *" --context") names=contexts ;;
        @VALUES@
          esac
          case "$word" in
            -*) words="$words @OPTIONS@"; names="" ;;
            *) case "$command" in ''|help) ;; *) words="" ;; esac ;;
          esac
          if [ -n "$names" ]; then
            # Bash replaces only what follows the last colon.
            local before=""
            case "$COMP_WORDBREAKS" in *:*) case "$word" in *:*) before="${word%"${word##*:}"}" ;; esac ;; esac
            # Other clients choose the keys, so each is quoted before it enters the command line.
            while IFS= read -r i; do
              printf -v i %q "${i#"$before"}"
              # Bash 3.2, which macOS has, does not quote a leading tilde.
              case "$i" in "~"*) i="\\\\$i" ;; esac
              COMPREPLY+=("$i")
            done < <(ashlar completion --names "$names" --timeout 2 $(printf %s "$cluster") -- "$word" </dev/null 2>/dev/null)
            case "${COMPREPLY[*]-}" in */) type compopt >/dev/null 2>&1 && compopt -o nospace 2>/dev/null ;; esac
          else
            COMPREPLY=($(compgen -W "$words" -- "$word"))
          fi
        }
        complete -F _ashlar -o default ashlar
        """;

    @Override
    public Syntax syntax() {
        return new Syntax("completion", "Print a completion script for bash and zsh.")
                .optional("WORD", "With --names: what the names begin with.")
                .option(
                        "--names",
                        "KIND",
                        "Print names instead: keys, stores, shards or processes of the cluster, or contexts.")
                .examples(
                        "  source <(ashlar completion)                  for this shell",
                        "  ashlar completion > ~/.local/share/bash-completion/completions/ashlar");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String kind = given.text("--names");
        if (kind == null) {
            root.terminal().out().print(script());
            return ExitCode.OK.number();
        }
        try {
            for (String name : names(root, kind, given.text("WORD", ""))) {
                // A control character could split the name into two lines, or drive the terminal.
                if (name.chars().noneMatch(Character::isISOControl)) {
                    root.terminal().out().println(name);
                }
            }
            return ExitCode.OK.number();
        } catch (AshlarException nobody) {
            // Print no error, which would garble the command line during completion.
            return ExitCode.UNREACHABLE.number();
        }
    }

    private static List<String> names(Session root, String kind, String word) throws InterruptedException {
        List<String> names = new ArrayList<>();
        if (kind.equals("contexts")) {
            names.addAll(Contexts.of(root.terminal()).all().keySet());
            names.removeIf(name -> !name.startsWith(word));
            return names;
        }
        if (kind.equals("keys")) {
            Map<String, String> query = Map.of("prefix", word, "keys_only", "true");
            Folders folders =
                    new Folders(new KeyPages(root.stores(), query, null, new KeyPages.Allowed(true, true)), word);
            for (List<String> page = folders.next(); !page.isEmpty(); page = folders.next()) {
                page.stream().limit(NAMES_MAX - names.size()).forEach(names::add);
                if (names.size() == NAMES_MAX) {
                    break;
                }
            }
            return names;
        }
        var view = ClusterJson.view(JsonValue.of(root.stores().ask(Call.get("/v1/cluster"))));
        if (kind.equals("shards")) {
            view.shards().stream().map(ShardInfo::shard).map(String::valueOf).forEach(names::add);
        } else {
            view.stores().stream().map(StoreInfo::name).forEach(names::add);
        }
        if (kind.equals("processes")) {
            view.coordinators().stream().map(CoordinatorInfo::name).forEach(names::add);
        }
        names.removeIf(name -> name.isEmpty() || !name.startsWith(word));
        return names;
    }

    private static String script() {
        List<String> commands = new ArrayList<>(List.of("help", "version"));
        StringBuilder cases = new StringBuilder();
        StringBuilder values = new StringBuilder();
        for (Commands.Group group : Commands.GROUPS) {
            for (String word : group.words()) {
                commands.add(word);
                Syntax syntax = Commands.named(word).syntax();
                String names = syntax.arguments().isEmpty()
                        ? ""
                        : names(word, syntax.arguments().getFirst().paramLabel());
                cases.append("    " + word + ") words=\"" + options(syntax) + "\"" + assigned(names));
                for (OptionSpec option : syntax.options()) {
                    String named = names(word, option.paramLabel());
                    if (!named.isEmpty()) {
                        values.append("    \"" + word + " " + option.longestName() + "\")" + assigned(named));
                    }
                }
            }
        }
        return SCRIPT.replace("@COMMANDS@", String.join("|", commands))
                .replace("@WORDS@", String.join(" ", commands))
                .replace("@CASES@\n", cases)
                .replace("@VALUES@\n", values)
                .replace("@OPTIONS@", options(Session.syntax()));
    }

    private static String assigned(String names) {
        return (names.isEmpty() ? "" : " names=" + names) + " ;;\n";
    }

    /**
     * Maps an argument's placeholder in the usage text to the category that tab completion lists for it. For example,
     * {@code PREFIX} maps to "keys", so existing keys are suggested. Empty if there is nothing to suggest.
     */
    private static String names(String command, String label) {
        return switch (label) {
            case "KEY", "PREFIX" -> "keys";
            case "STORE" -> "stores";
            case "SHARD" -> "shards";
            case "NAME" -> command.equals("gate") ? "processes" : command.equals("context") ? "contexts" : "";
            default -> "";
        };
    }

    private static String options(Syntax syntax) {
        List<String> names = new ArrayList<>();
        syntax.options().forEach(option -> names.addAll(List.of(option.names())));
        return String.join(" ", names);
    }
}
