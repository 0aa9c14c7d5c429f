package dev.ashlar.cli.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.HdrHistogram.Histogram;

/**
 * The measurements of one run, without its warm-up.
 *
 * @param generator the usage of this process
 * @param servers the usage of the processes of {@code --pids}
 */
record LoadResult(
        Workload workload, int clients, double seconds, Counts counts, ProcessStat generator, ProcessStat servers) {
    private static final List<String> HEAD = List.of(
            "target|workload|clients|ops/s|p50 ms|p99 ms|p99.9 ms|max ms|server CPU s/10k|client CPU s/10k|RSS MiB|errors"
                    .split("\\|", -1));

    /** The number of successful operations. */
    long operations() {
        return counts.latencies().getTotalCount();
    }

    /** Formats results as a Markdown table that also lines up as plain text. */
    static String table(String target, List<LoadResult> results) {
        List<List<String>> rows = new ArrayList<>(List.of(HEAD));
        results.forEach(result -> rows.add(result.row(target)));
        int[] widths = IntStream.range(0, HEAD.size())
                .map(i ->
                        rows.stream().mapToInt(row -> row.get(i).length()).max().orElseThrow())
                .toArray();
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            lines.add(IntStream.range(0, widths.length)
                    .mapToObj(i -> format((i == 0 ? "%-" : "%") + widths[i] + "s", row.get(i)))
                    .collect(Collectors.joining(" | ", "| ", " |\n")));
        }
        lines.add(
                1,
                IntStream.range(0, widths.length)
                        .mapToObj(i -> i == 0 ? ":" + "-".repeat(widths[i] + 1) : "-".repeat(widths[i] + 1) + ":")
                        .collect(Collectors.joining("|", "|", "|\n")));
        return String.join("", lines);
    }

    private List<String> row(String target) {
        Histogram latencies = counts.latencies();
        String errors = counts.errors().entrySet().stream()
                .map(error -> error.getValue() + "× " + error.getKey())
                .collect(Collectors.joining(", "));
        return List.of(
                target,
                workload.word(),
                Integer.toString(clients),
                format("%,.0f", operations() / seconds),
                ms(latencies.getValueAtPercentile(50)),
                ms(latencies.getValueAtPercentile(99)),
                ms(latencies.getValueAtPercentile(99.9)),
                ms(latencies.getMaxValue()),
                cpuPer10k(servers),
                cpuPer10k(generator),
                format("%,.0f", servers.rssBytes() / (double) (1 << 20)),
                errors.isEmpty() ? "0" : errors);
    }

    private String cpuPer10k(ProcessStat usage) {
        return format("%.3f", operations() == 0 ? 0 : usage.cpuSeconds() * 10_000 / operations());
    }

    private static String ms(long nanos) {
        return format(nanos < 10_000_000 ? "%.2f" : "%.1f", nanos / 1e6);
    }

    private static String format(String pattern, Object value) {
        return String.format(Locale.ROOT, pattern, value);
    }
}
