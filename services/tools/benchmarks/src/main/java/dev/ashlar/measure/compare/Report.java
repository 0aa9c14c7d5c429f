package dev.ashlar.measure.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.measure.process.Result;
import dev.ashlar.measure.report.BarChart;

/** The results of a comparison, as tables and a picture. Every target must have a result for every load. */
final class Report {
    static final String ETCD = "etcd";

    private final List<String> targets;
    /** The first of etcd's targets, by which the others are divided. */
    private final String baseline;

    private final List<String> others;
    private final Map<Load, Map<String, List<Result>>> rounds = new LinkedHashMap<>();
    private final Map<String, Long> residentBytes = new LinkedHashMap<>();

    Report(List<String> targets) {
        this.targets = List.copyOf(targets);
        this.baseline = targets.stream()
                .filter(target -> target.startsWith(ETCD))
                .findFirst()
                .orElse(ETCD);
        this.others =
                targets.stream().filter(target -> !target.equals(baseline)).toList();
    }

    /** Adds a round, with the resident memory at its end. */
    void add(Load load, String target, Result result, long resident) {
        rounds.computeIfAbsent(load, _ -> new LinkedHashMap<>())
                .computeIfAbsent(target, _ -> new ArrayList<>())
                .add(result);
        residentBytes.merge(target, resident, Math::max);
    }

    /** Whether etcd and at least one other target were measured. */
    boolean compares() {
        return targets.contains(baseline) && !others.isEmpty();
    }

    long failed() {
        return rounds.values().stream()
                .flatMap(row -> row.values().stream())
                .flatMap(List::stream)
                .mapToLong(Result::failed)
                .sum();
    }

    private Result total(Load load, String target) {
        return rounds.get(load).get(target).stream().reduce(Result::plus).orElseThrow();
    }

    /** Throughput, p99 and CPU per operation, divided by etcd's, and the allocation per operation. */
    String ratios() {
        List<String> head = new ArrayList<>(List.of("workload, clients", baseline + ", ops/s", "KiB"));
        others.forEach(target -> head.addAll(List.of(target + " ops/s", "p99", "CPU", "KiB")));
        List<List<String>> rows = new ArrayList<>();
        for (Load load : rounds.keySet()) {
            Result etcd = total(load, baseline);
            List<String> cells = new ArrayList<>(List.of(load.label(), Numbers.whole(etcd.perSecond()), kib(etcd)));
            for (String target : others) {
                Result result = total(load, target);
                cells.add(Numbers.times(result.perSecond() / etcd.perSecond()));
                cells.add(Numbers.times(result.p99Millis() / etcd.p99Millis()));
                cells.add(Numbers.times(result.cpuMicros() / etcd.cpuMicros()));
                cells.add(kib(result));
            }
            rows.add(cells);
        }
        return Markdown.table(head, rows);
    }

    private static String kib(Result result) {
        return Double.isFinite(result.allocatedKib()) ? Numbers.fixed(result.allocatedKib(), 1) : "–";
    }

    /** A table for each target such as {@code native@COMMIT} that ran beside the same build of this checkout. */
    String besideReleases() {
        StringBuilder tables = new StringBuilder();
        for (String earlier : others) {
            String current = earlier.split("@", 2)[0];
            if (!current.equals(earlier) && others.contains(current)) {
                ReleaseComparison comparison = new ReleaseComparison(current, earlier);
                rounds.forEach((load, row) -> comparison.add(load, row.get(current), row.get(earlier)));
                tables.append(comparison.text());
            }
        }
        return tables.toString();
    }

    String memory() {
        return targets.stream()
                .map(target -> target + " " + Numbers.mib(residentBytes.get(target)))
                .collect(Collectors.joining(", ", "Highest resident memory of the three servers, in MiB: ", ".\n"));
    }

    /** Throughput and CPU per operation in percent of etcd's. */
    String picture() {
        List<String> series = new ArrayList<>(others);
        series.add(baseline);
        BarChart chart = new BarChart(series);
        chart.panel("Throughput, % of etcd's (more is better)");
        addGroups(chart, series, Result::perSecond);
        chart.panel("CPU per operation, % of etcd's (less is better)");
        addGroups(chart, series, Result::cpuMicros);
        return chart.svg();
    }

    private void addGroups(BarChart chart, List<String> series, ToDoubleFunction<Result> figure) {
        for (Load load : rounds.keySet()) {
            double etcd = figure.applyAsDouble(total(load, baseline));
            chart.group(
                    load.label(),
                    series.stream()
                            .map(target -> 100 * figure.applyAsDouble(total(load, target)) / etcd)
                            .toList());
        }
    }
}
