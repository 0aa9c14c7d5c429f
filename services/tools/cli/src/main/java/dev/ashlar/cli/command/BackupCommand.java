package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.backup.Progress;
import dev.ashlar.cli.backup.Receive;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.ShardSummary;

/** {@code ashlar backup}: all keys of the cluster into a file. */
public final class BackupCommand implements Command {
    private Session root;
    private String file;
    private boolean verify;

    @Override
    public Syntax syntax() {
        return new Syntax("backup", "Write all keys into a file.")
                .description(
                        "Every shard is taken at one revision, while the cluster goes on serving; nothing is promised"
                                + " between shards. The file gets its name when it is whole and checked: an interrupted"
                                + " backup leaves none.")
                .argument("FILE", "Must not exist; - is standard output, with --verify standard input.")
                .flag("--verify", "Check FILE, which exists; the cluster is not asked.")
                .examples(
                        "  ashlar backup ashlar-$(date +%F).backup",
                        "  ashlar backup - | gzip > ashlar.backup.gz          the exit code says whether it is whole",
                        "  ashlar backup --verify ashlar-2026-01-31.backup    only check a file that is there");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        file = given.text("FILE");
        verify = given.has("--verify");
        Progress progress = new Progress(root.terminal().err(), verify ? "verify" : "backup");
        try {
            BackupReader reader = verify ? checked(progress) : received(progress);
            PrintStream to = file.equals("-") && !verify
                    ? root.terminal().err()
                    : root.terminal().out();
            String cluster = reader.header().clusterId();
            int shards = reader.header().shards();
            long keys = reader.shards().stream().mapToLong(ShardSummary::items).sum();
            to.println(
                    root.output() == OutputFormat.json
                            ? JsonValue.line(JsonValue.object(
                                    "file",
                                    file,
                                    "cluster_id",
                                    cluster,
                                    "shards",
                                    shards,
                                    "keys",
                                    keys,
                                    "etcd_keys",
                                    reader.etcdKeys() == 0 ? null : reader.etcdKeys()))
                            : file + ": whole, cluster " + cluster + ", " + Counted.of(shards, "shard") + ", "
                                    + Counted.of(keys, "key")
                                    + (reader.etcdKeys() == 0
                                            ? ""
                                            : ", " + Counted.of(reader.etcdKeys(), "key") + " of etcd's API"));
            return ExitCode.OK.number();
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    (verify ? file + " is no backup: " : "no backup was made: ") + FileTrouble.of(failed));
        }
    }

    /** Fails when nobody reads any more, which a {@link PrintStream} keeps to itself: that backup is not whole. */
    private static final class Whole extends OutputStream {
        private final PrintStream to;

        Whole(PrintStream to) {
            this.to = to;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            to.write(bytes, offset, length);
            if (to.checkError()) {
                throw new IOException("the reader of standard output ended before the backup");
            }
        }
    }

    private BackupReader checked(Progress progress) throws IOException {
        if (file.equals("-")) {
            return Receive.check(root.terminal().in(), progress);
        }
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return Receive.check(in, progress);
        }
    }

    private BackupReader received(Progress progress) throws IOException, InterruptedException {
        if (file.equals("-")) {
            try (InputStream in = root.stores().stream("/v1/backup")) {
                return Receive.through(new Whole(root.terminal().out()), in, progress);
            }
        }
        Path named = Path.of(file);
        if (Files.exists(named)) {
            throw new CliException(ExitCode.REFUSED, file + " exists already; nothing was done");
        }
        try (InputStream in = root.stores().stream("/v1/backup")) {
            return Receive.into(named, in, progress);
        }
    }
}
