package dev.ashlar.acceptance.partial;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Isolated;

import dev.ashlar.common.disk.FileTree;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Each partial fault on a leader, a follower and the leading coordinator, alone and while another member is told to stop.
 *
 * <p>{@code -Dashlar.partial.cells} is a regular expression that selects cells by a part of their {@linkplain Cell#name name},
 * and {@code -Dashlar.partial.clusters} the number of clusters that run at a time.
 */
@Tag("partial-faults")
@Isolated
class PartialFaultsTest {
    private static final Pattern CELLS = Pattern.compile(System.getProperty("ashlar.partial.cells", ""));
    private static final int CLUSTERS = Integer.getInteger("ashlar.partial.clusters", 1);

    private final Map<Cell, CompletableFuture<CellRun.Result>> results = new LinkedHashMap<>();

    @TestFactory
    Stream<DynamicTest> matrix() {
        Stream.of(Fault.values())
                .flatMap(fault -> Stream.of(Cell.Target.values()).flatMap(target -> selected(fault, target).stream()))
                .forEach(cell -> results.put(cell, new CompletableFuture<>()));
        assertThat(results).as("cells that match '%s'", CELLS).isNotEmpty();

        ExecutorService clusters = Executors.newFixedThreadPool(CLUSTERS);
        results.keySet().forEach(cell -> clusters.execute(() -> run(cell)));

        return results.entrySet().stream()
                .map(cell -> DynamicTest.dynamicTest(cell.getKey().name(), () -> assertThat(
                                cell.getValue().get().violations())
                        .as(cell.getKey().name())
                        .isEmpty()))
                .onClose(clusters::close);
    }

    private static List<Cell> selected(Fault fault, Cell.Target target) {
        return Stream.of(new Cell(fault, target, false), new Cell(fault, target, true))
                .filter(cell ->
                        !cell.repeatsAnother() && CELLS.matcher(cell.name()).find())
                .toList();
    }

    /** Runs a cell on a new cluster, since a sick store gets no leadership for minutes. Only a failure leaves logs. */
    private void run(Cell cell) {
        String name = "partial-" + cell.name().replace('/', '-');
        Path logs = Path.of("target", "acceptance-logs", name);
        CellRun.Result result;
        try {
            try (FaultyCluster cluster = new FaultyCluster(name)) {
                result = new CellRun(cell, cluster).run();
            }
            if (result.violations().isEmpty()) {
                FileTree.delete(logs);
            }
        } catch (IOException | InterruptedException | RuntimeException | Error failed) {
            result = new CellRun.Result("not measured", List.of(failed.toString()));
        }
        report(cell, result, logs);
    }

    private void report(Cell cell, CellRun.Result result, Path logs) {
        String problems = result.violations().stream()
                .map(violation -> "; " + violation.lines().findFirst().orElse(""))
                .collect(Collectors.joining());
        System.err.println(String.format(
                "%-4s %-32s %s",
                problems.isEmpty() ? "ok" : "FAIL",
                cell.name(),
                result.figures() + (problems.isEmpty() ? "" : problems + "; logs in " + logs)));
        results.get(cell).complete(result);
    }
}
