package dev.ashlar.store.backup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.backup.ExcludedKeyspaces;

/**
 * The arguments of {@link RecoverCommand}.
 *
 * @param sources data directories, or the URL of an archive
 * @param isJob whether this is the Job of {@code make recover}
 */
record RecoverArguments(
        List<String> sources,
        boolean lists,
        Optional<String> at,
        Optional<String> timeline,
        ExcludedKeyspaces excluded,
        boolean isJob,
        Optional<Path> output) {
    static final String USAGE = """
            usage: recover --from DIR [--from DIR...] [--exclude-keyspaces NAMES] FILE
                   recover --from s3://BUCKET/PREFIX --list
                   recover --from s3://BUCKET/PREFIX --at TIME|latest [--timeline NAME] [--exclude-keyspaces NAMES] FILE""";

    /** Parses the arguments after the word {@code recover}; empty unless they have one of the forms of {@link #USAGE}. */
    static Optional<RecoverArguments> parse(List<String> arguments) {
        Map<String, List<String>> values = Map.of(
                "--from",
                new ArrayList<>(),
                "--at",
                new ArrayList<>(),
                "--timeline",
                new ArrayList<>(),
                ExcludedKeyspaces.OPTION,
                new ArrayList<>());
        List<String> rest = new ArrayList<>();
        for (Iterator<String> next = arguments.iterator(); next.hasNext(); ) {
            String argument = next.next();
            if (values.containsKey(argument) && next.hasNext()) {
                values.get(argument).add(next.next());
            } else {
                rest.add(argument);
            }
        }
        boolean lists = rest.remove("--list");
        boolean isJob = rest.remove("--job");
        if (rest.size() > 1
                || rest.stream().anyMatch(word -> word.startsWith("--"))
                || values.get("--at").size() > 1
                || values.get("--timeline").size() > 1) {
            return Optional.empty();
        }
        return Optional.of(new RecoverArguments(
                        values.get("--from"),
                        lists,
                        values.get("--at").stream().findFirst(),
                        values.get("--timeline").stream().findFirst(),
                        ExcludedKeyspaces.parse(String.join(",", values.get(ExcludedKeyspaces.OPTION))),
                        isJob,
                        rest.stream().findFirst().map(Path::of)))
                .filter(RecoverArguments::isValid);
    }

    /** Without a source, the archive is that of {@code ASHLAR_S3_URL}. */
    boolean isOfArchive() {
        return sources.isEmpty() || sources.stream().anyMatch(source -> source.matches("(?s)(s3|https?)://.*"));
    }

    private boolean isValid() {
        boolean hasTarget = at.isPresent() || timeline.isPresent() || isJob;
        if (!isOfArchive()) {
            return !lists && !hasTarget && output.isPresent();
        }
        return sources.size() <= 1
                && (lists
                        ? !hasTarget && output.isEmpty() && excluded.isEmpty()
                        : at.isPresent() && output.isPresent());
    }
}
