package dev.ashlar.measure.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import dev.ashlar.bench.load.LoadResult;
import dev.ashlar.bench.load.Workload;
import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.bench.report.ResultTable;
import dev.ashlar.measure.report.BarChart;

/** The tables of a comparison. */
public final class Report {
    private static final List<String> BASELINES = List.of("etcd-grpc-leader", "etcd-grpc");

    private final List<Measured> all;
    private final List<String> targets;
    private final List<Workload> workloads;
    private final List<Integer> clients;

    /** Order of targets, workloads and clients is that of first appearance. */
    public Report(List<Measured> all) {
        this.all = List.copyOf(all);
        targets = all.stream().map(Measured::target).distinct().toList();
        workloads = all.stream().map(Measured::workload).distinct().toList();
        clients = all.stream().map(Measured::clients).distinct().sorted().toList();
    }

    private Optional<Measured> find(String target, Workload workload, int n) {
        return all.stream()
                .filter(m -> m.target().equals(target) && m.workload() == workload && m.clients() == n)
                .findFirst();
    }

    /**
     * Every target divided by etcd's leader, or by etcd when its leader was not measured: throughput, and for our own
     * targets p99 and CPU per operation. One row for each workload and number of clients; empty when no etcd was
     * measured.
     */
    public String ratios() {
        Optional<String> baseline = BASELINES.stream().filter(targets::contains).findFirst();
        if (baseline.isEmpty()) {
            return "";
        }
        List<String> subjects = targets.stream()
                .filter(target -> !target.equals(baseline.get()))
                .toList();
        List<String> head = new ArrayList<>(List.of("workload"));
        for (String subject : subjects) {
            head.add(subject + " ops/s");
            if (isOurs(subject)) {
                head.addAll(List.of("p99", "CPU"));
            }
        }
        List<List<String>> rows = new ArrayList<>();
        for (Workload workload : workloads) {
            for (int n : clients) {
                find(baseline.get(), workload, n).ifPresent(etcd -> rows.add(ratioRow(workload, n, subjects, etcd)));
            }
        }
        return "Divided by %s:\n\n%s".formatted(baseline.get(), Markdown.table(head, rows));
    }

    private List<String> ratioRow(Workload workload, int n, List<String> subjects, Measured baseline) {
        List<String> row = new ArrayList<>(List.of(workload.word() + ", " + n));
        LoadResult etcd = baseline.sum();
        for (String subject : subjects) {
            Optional<Measured> measured = find(subject, workload, n);
            row.add(times(measured, m -> m.sum().opsPerSecond() / etcd.opsPerSecond()));
            if (isOurs(subject)) {
                row.add(times(measured, m -> (double) m.p99Nanos() / baseline.p99Nanos()));
                row.add(times(measured, m -> m.sum().serverCpuPer10k() / etcd.serverCpuPer10k()));
            }
        }
        return row;
    }

    private static String times(Optional<Measured> measured, ToDoubleFunction<Measured> ratio) {
        return Numbers.times(measured.map(ratio::applyAsDouble).orElse(Double.NaN));
    }

    private static boolean isOurs(String target) {
        return BenchClusters.OURS.matcher(target).matches();
    }

    /** A sentence with the most memory that all processes of each target had after a measurement. */
    public String memory() {
        return targets.stream()
                .map(target -> target + " "
                        + Numbers.mib(all.stream()
                                .filter(measured -> measured.target().equals(target))
                                .mapToLong(measured -> measured.sum().servers().rssBytes())
                                .max()
                                .orElse(0)))
                .collect(Collectors.joining(", ", "Memory of all servers in MiB: ", ".\n"));
    }

    /** The operations a second of every target, as a picture. */
    public String picture() {
        BarChart chart = new BarChart(targets);
        for (Workload workload : workloads) {
            chart.panel(workload.word() + "s a second");
            for (int n : clients) {
                chart.group(
                        n + (n == 1 ? " client" : " clients"),
                        targets.stream()
                                .map(target -> find(target, workload, n)
                                        .map(measured -> measured.sum().opsPerSecond())
                                        .orElse(0.0))
                                .toList());
            }
        }
        return chart.svg();
    }

    /** Every figure of every target. */
    public String details() {
        List<LoadResult> ordered = new ArrayList<>();
        for (Workload workload : workloads) {
            for (int n : clients) {
                for (String target : targets) {
                    find(target, workload, n).ifPresent(m -> ordered.add(m.sum()));
                }
            }
        }
        return ResultTable.of(ordered);
    }
}
