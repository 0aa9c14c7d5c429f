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
    private final Map<Load, Map<String, Result>> results = new LinkedHashMap<>();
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
        results.computeIfAbsent(load, _ -> new LinkedHashMap<>()).merge(target, result, Result::plus);
        residentBytes.merge(target, resident, Math::max);
    }

    /** Whether etcd and at least one other target were measured. */
    boolean compares() {
        return targets.contains(baseline) && !others.isEmpty();
    }

    long failed() {
        return results.values().stream()
                .flatMap(row -> row.values().stream())
                .mapToLong(Result::failed)
                .sum();
    }

    /** Throughput, p99 and CPU per operation, divided by etcd's. */
    String ratios() {
        List<String> head = new ArrayList<>(List.of("workload, clients", baseline + ", ops/s"));
        others.forEach(target -> head.addAll(List.of(target + " ops/s", "p99", "CPU")));
        List<List<String>> rows = new ArrayList<>();
        results.forEach((load, row) -> {
            Result etcd = row.get(baseline);
            List<String> cells = new ArrayList<>(List.of(load.label(), Numbers.whole(etcd.perSecond())));
            for (String target : others) {
                Result result = row.get(target);
                cells.add(Numbers.times(result.perSecond() / etcd.perSecond()));
                cells.add(Numbers.times(result.p99Millis() / etcd.p99Millis()));
                cells.add(Numbers.times(result.cpuMicros() / etcd.cpuMicros()));
            }
            rows.add(cells);
        });
        return Markdown.table(head, rows);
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
        results.forEach((load, row) -> chart.group(
                load.label(),
                series.stream()
                        .map(target ->
                                100 * figure.applyAsDouble(row.get(target)) / figure.applyAsDouble(row.get(baseline)))
                        .toList()));
    }
}
