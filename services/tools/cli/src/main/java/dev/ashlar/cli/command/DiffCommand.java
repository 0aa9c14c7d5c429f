package dev.ashlar.cli.command;

import java.io.IOException;
import java.util.Locale;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.bulk.ImportSource;
import dev.ashlar.cli.bulk.Items;
import dev.ashlar.cli.command.Comparison.Change;
import dev.ashlar.cli.command.Comparison.Value;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.Table;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar diff}: shows the values that an import would change. */
public final class DiffCommand implements Command {
    /** Number of differing keys that are buffered, to align their table columns, before they are printed. */
    private static final int ROWS_MAX = 1_000;

    private final Table table = new Table("", "KEY", "BYTES", "VALUE");
    private Session root;
    private int differences;

    @Override
    public Syntax syntax() {
        return ImportSource.withOptions(new Syntax(
                        "diff", "Compare a file or a folder with the cluster; exit code 1 when they differ."))
                .description("In the first column, - marks the cluster's value and + the value of the input. TTLs are"
                        + " not compared.")
                .argument("FILE", "Anything that `ashlar import` accepts; - is standard input.")
                .optional(
                        "PREFIX",
                        "Compare all keys with this prefix, including those that only the cluster has. Default: the"
                                + " keys of the input.")
                .flag(KeyPages.SKIP, KeyPages.SKIP_HELP)
                .flag(KeyPages.NO_SNAPSHOT, KeyPages.NO_SNAPSHOT_HELP)
                .examples(
                        "  ashlar diff app.jsonl                        what an import would change",
                        "  ashlar diff app.jsonl app/                   what has changed below app/ since the export",
                        "  ashlar diff config app/ --prefix app/        the folder config against the keys below app/",
                        "  ashlar export app/ --context prod | ashlar diff - app/ --context staging");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        String scope = given.text("PREFIX");
        Comparison comparison = new Comparison();
        try (ImportSource source = ImportSource.open(given, root.terminal().in())) {
            Items items = source.read(item -> {
                if (scope == null || item.key().startsWith(scope)) {
                    comparison.add(item);
                }
            });
            items.omissions().forEach(line -> root.terminal().err().println("ashlar: " + line));
            if (items.invalid() > 0) {
                throw new CliException(ExitCode.REFUSED, items.errors().getFirst() + "; nothing was compared");
            }
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED, ImportSource.name(given) + " cannot be compared: " + FileTrouble.of(failed));
        }
        comparison.run(root.stores(), scope, KeyPages.Allowed.by(given), this::print);
        table.print(root.terminal().out());
        return (differences > 0 ? ExitCode.NO : ExitCode.OK).number();
    }

    private void print(Change change, String key, Value cluster, Value input) {
        if (change == Change.SAME) {
            return;
        }
        differences++;
        if (root.output() == OutputFormat.json) {
            root.terminal()
                    .out()
                    .println(JsonValue.line(
                            JsonValue.object("key", key, "change", change.name().toLowerCase(Locale.ROOT))));
            return;
        }
        boolean typeOnly = change == Change.REPLACE && cluster.hasContentOf(input);
        row("-", key, cluster, typeOnly);
        row("+", key, input, typeOnly);
        if (differences % ROWS_MAX == 0) {
            table.print(root.terminal().out());
        }
    }

    private void row(String sign, String key, Value value, boolean typeOnly) {
        if (value != null) {
            table.row(
                    sign,
                    ValuePreview.printable(key),
                    Integer.toString(value.bytes()),
                    typeOnly ? "(" + ValuePreview.printable(value.contentType()) + ")" : value.preview());
        }
    }
}
