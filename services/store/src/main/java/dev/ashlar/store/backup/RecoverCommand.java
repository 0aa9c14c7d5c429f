package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;

import dev.ashlar.backup.archive.ArchiveException;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.job.JobReport;
import dev.ashlar.backup.job.RecoverArguments;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.MessageStream;

/**
 * The store's program with the argument {@code recover}: makes a backup from disks, an archive or a checkpoint, and
 * ends without a server. So the image that is on every node is all that a recovery needs.
 */
public final class RecoverCommand {
    static final String WORD = "recover";

    private static final int AGAIN = 1;

    private static final int USAGE = 2;
    private static final int REFUSED = 3;

    /** As the store writes {@code map.json}. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private RecoverCommand() {}

    /** Whether the arguments of the program ask for it. */
    public static boolean isAsked(String... arguments) {
        return arguments.length > 0 && arguments[0].equals(WORD);
    }

    /**
     * Runs the command, and returns its exit code: 0 done, 2 wrong arguments, 3 refused. The Job ends with 1 when another
     * attempt may succeed.
     */
    public static int run(
            String[] words, Map<String, String> environment, PrintStream stdout, PrintStream stderr, JobReport report) {
        // Messages quote the contents of disks and buckets.
        PrintStream out = new MessageStream(stdout);
        PrintStream err = new MessageStream(stderr);
        RecoverArguments arguments;
        try {
            arguments = RecoverArguments.parse(List.of(words).subList(1, words.length));
        } catch (ApiException invalid) {
            err.println("recover: " + invalid.getMessage());
            stderr.println(RecoverArguments.USAGE);
            return USAGE;
        }
        try {
            List<Path> paths = arguments.isOfArchive()
                    ? List.of()
                    : arguments.sources().stream().map(Path::of).toList();
            BackupOutput.Form form =
                    new BackupOutput.Form(arguments.excluded(), arguments.endsInCheckpoint(environment));
            if (arguments.isOfArchive()) {
                new ArchiveCommand(arguments, form, out, err).run(environment);
            } else if (paths.size() == 1 && Files.isRegularFile(paths.getFirst()) && !form.isCheckpoint()) {
                CheckpointConversion.run(
                        paths.getFirst(),
                        arguments.output().orElseThrow(),
                        0,
                        form.excluded(),
                        Progress.onTerminal(err, "convert"),
                        err::println);
            } else {
                fromDisks(paths, arguments.output().orElseThrow(), form, err);
            }
            return 0;
        } catch (IOException | StartRefusedException | ApiException failed) {
            err.println("recover: " + (failed instanceof AccessDeniedException ? "permission denied: " : "")
                    + failed.getMessage());
            if (failed instanceof ArchiveException.Ambiguous ambiguous) {
                report.needsTimeline(ambiguous.timelines());
            } else if (failed instanceof PartlyRestoredException partly) {
                report.needsExclusion(partly.keyspaces());
            }
            boolean mayPass =
                    failed instanceof IOException io && !(io instanceof ArchiveException) && !Bucket.isDenied(io);
            return arguments.isJob() && mayPass ? AGAIN : REFUSED;
        }
    }

    private static void fromDisks(List<Path> disks, Path output, BackupOutput.Form form, PrintStream err)
            throws IOException {
        List<ShardSummary> shards = new Recovery(JSON, WORD, form, err::println).run(disks, output);
        ExcludedKeyspaces lacking;
        try (InputStream in = Files.newInputStream(output)) {
            lacking = ExcludedKeyspaces.of(BackupReader.headerOf(in));
        }
        err.println(
                output + ": " + shards.stream().mapToLong(ShardSummary::items).sum() + " keys of " + shards.size()
                        + " shards. Writes that had not reached these disks are missing."
                        + (lacking.isEmpty() ? "" : " The backup lacks " + lacking.words() + "."));
    }
}
