package dev.ashlar.measure.figure;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import picocli.CommandLine.Option;

import dev.ashlar.bench.http.AshlarHttp;
import dev.ashlar.bench.load.Target;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.WorkDirectory;
import dev.ashlar.measure.report.Machine;
import dev.ashlar.measure.report.MarkedPage;

/** The options that every figure has, the cluster they lead to, and where the figure is written. */
public final class Scene {
    private static final int PORT = 29_080;

    @Option(names = "--home", defaultValue = ".", description = "root of the sources, with built services")
    Path home;

    @Option(names = "--dir", description = "where data goes; emptied first (default HOME/.ashlar/bench-figures)")
    Path dir;

    @Option(
            names = "--page",
            description = "page to write into (default HOME/docs/benchmarks.md); 'none' writes nothing")
    String page;

    @Option(names = "--shards", defaultValue = "6", description = "default ${DEFAULT-VALUE}")
    int shards;

    @Option(names = "--coordinators", defaultValue = "3", description = "1 or 3 (default ${DEFAULT-VALUE})")
    int coordinators;

    @Option(names = "--port-offset", defaultValue = "0", description = "added to the ports of all processes")
    int portOffset;

    @Option(names = "--native", description = "run native executables instead of jars")
    boolean executables;

    /** Starts an empty cluster. */
    AshlarCluster start() throws IOException, InterruptedException {
        return AshlarCluster.start(options());
    }

    /** The cluster that the options describe; its directory is emptied. */
    public AshlarCluster.Options options() throws IOException {
        Path data = WorkDirectory.empty(dir == null ? home.resolve(".ashlar/bench-figures") : dir);
        AshlarCluster.Options options = AshlarCluster.Options.of(home, data, coordinators, shards, PORT + portOffset);
        return executables ? options.ofExecutables() : options;
    }

    public boolean isNative() {
        return executables;
    }

    /** A target that sends each key to its shard's leader. */
    public static Target target(AshlarCluster cluster) {
        return new AshlarHttp("ashlar", cluster.members(), true, "");
    }

    /** The root of the sources. */
    public Path home() {
        return home;
    }

    private Path file() {
        return page == null ? home.resolve("docs/benchmarks.md") : Path.of(page);
    }

    /** An object for one figure, with the date and the machine in it. */
    public ObjectNode json(String figure) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("figure", figure);
        json.put("date", LocalDate.now(ZoneOffset.UTC).toString());
        json.put("commit", Machine.firstLineOf(home, "git", "rev-parse", "--short", "HEAD"));
        json.put("machine", Machine.facts(home));
        json.put("shards", shards);
        return json;
    }

    /** Prints the table and the JSON, and puts the table into the page. */
    public void publish(ObjectNode json, String table) throws IOException {
        publish(json, table, table);
    }

    /** Prints the table and the JSON, and puts {@code summary} into the page: the few figures that its readers need. */
    public void publish(ObjectNode json, String table, String summary) throws IOException {
        System.out.println(table);
        System.out.println(json);
        if (!"none".equals(page)) {
            String origin = "Commit %s, %s."
                    .formatted(
                            json.path("commit").asText(), json.path("machine").asText());
            String text = summary.startsWith("|") ? origin + "\n\n" + summary : origin + "\n" + summary;
            MarkedPage.write(file(), "bench:" + json.path("figure").asText(), text);
        }
    }

    /** Tells how far a long measurement is. */
    public static void say(String line) {
        System.out.println(line);
    }
}
