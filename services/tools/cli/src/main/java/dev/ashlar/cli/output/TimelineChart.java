package dev.ashlar.cli.output;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.Timeline;
import dev.ashlar.common.cluster.Timeline.PhaseChange;
import dev.ashlar.common.cluster.Timeline.Sample;

/**
 * Draws the cluster's recent history as a text chart, with time on the horizontal axis and a row for each process and
 * each metric. If there are more samples than columns, each column aggregates several. The chart is readable without
 * colours.
 */
final class TimelineChart {
    private static final int COLUMNS = 60;
    private static final String BARS = "▁▂▃▄▅▆▇█";
    /** Line styles for the periods in which a process is serving. Each software version gets the next style. */
    private static final String VERSIONS = "─═━┅";
    /**
     * The lifecycle phases of a process that have their own chart symbol, in order of priority. If a process passes
     * through several during one column's time interval, the first in this list is drawn.
     */
    private static final List<Phase> PHASES =
            List.of(Phase.DOWN, Phase.STARTING, Phase.CATCHING_UP, Phase.STOPPING, Phase.WAITING_TO_STOP);

    private static final String PHASE_MARKS = "_^~vw";

    private final Timeline timeline;
    private final Colors colors;
    private final DateTimeFormatter clock;
    private final long columnMs;
    private final long fromMs;
    private final List<String> versions;
    /**
     * The phase changes of each process (starting, catching up, stopping, down and so on), by process name and in the
     * order of the chart's rows: stores, then coordinators.
     */
    private final Map<String, List<PhaseChange>> lanes;

    /** Creates a chart. The timeline must have at least one sample. */
    TimelineChart(Timeline timeline, Colors colors, DateTimeFormatter clock) {
        this.timeline = timeline;
        this.colors = colors;
        this.clock = clock;
        long stepMs = Math.max(1, timeline.stepMs());
        this.columnMs = stepMs
                * Math.max(
                        1,
                        Math.ceilDiv(
                                timeline.toMs() - timeline.samples().getFirst().atMs(), stepMs * COLUMNS));
        this.fromMs = (timeline.toMs() / columnMs + 1 - COLUMNS) * columnMs;
        this.versions =
                timeline.changes().stream().map(PhaseChange::version).distinct().toList();
        this.lanes = timeline.changes().stream()
                .collect(Collectors.groupingBy(
                        PhaseChange::process,
                        () -> new TreeMap<>(Comparator.comparing((String name) -> name.startsWith("coordinator"))
                                .thenComparing(Comparator.naturalOrder())),
                        Collectors.toList()));
    }

    static boolean isCrash(Event event) {
        return event.kind().equals(EventKinds.STORE_CRASHED) || event.kind().equals(EventKinds.COORDINATOR_CRASHED);
    }

    List<String> lines() {
        Table table = new Table("", axis(), "");
        lanes.forEach((process, changes) ->
                table.row(ValuePreview.printable(process), row(column -> mark(changes, column)), ""));

        double[] requests = columns(Sample::requestsPerS, Double::sum);
        double[] samples = columns(sample -> 1, Double::sum);
        Arrays.setAll(requests, column -> requests[column] / samples[column]);
        table.row("requests/s", row(column -> bar(requests, column)), "max " + LiveFrame.rate(max(requests)));
        double[] p99 = columns(sample -> (double) sample.p99Ms(), Math::max);
        table.row("p99 latency", row(column -> bar(p99, column)), "max " + Math.round(max(p99)) + " ms");
        double[] failed = columns(sample -> (double) sample.failed(), Double::sum);
        table.row(
                "failed",
                row(column -> failed[column] > 0 ? colors.alarm(bar(failed, column)) : count(failed[column])),
                total(failed));
        double[] restarts = columns(Sample::restarts, Double::sum);
        table.row(
                "restarts",
                row(column -> hasCrash(column) ? colors.alarm("!") : count(restarts[column])),
                total(restarts));
        double[] leaders = columns(Sample::leaderChanges, Double::sum);
        table.row("new leaders", row(column -> count(leaders[column])), total(leaders));

        List<String> lines = new ArrayList<>(table.lines());
        lines.add(IntStream.range(0, versions.size())
                .mapToObj(n -> versionMark(n).repeat(2) + " " + ClusterTables.text(versions.get(n)))
                .collect(Collectors.joining("  ")));
        lines.add("w waiting to stop  v stopping  _ stopped  ^ starting  ~ catching up  x down  ! crash  ? unknown");
        return lines;
    }

    private String axis() {
        String from = clock.format(Instant.ofEpochMilli(fromMs));
        String scale = "a column is " + columnMs / 1_000 + " s";
        int gaps = Math.max(2, COLUMNS - from.length() - scale.length() - "now".length());
        return from + " ".repeat(gaps / 2) + scale + " ".repeat(gaps - gaps / 2) + "now";
    }

    private static String row(IntFunction<String> cell) {
        return IntStream.range(0, COLUMNS).mapToObj(cell).collect(Collectors.joining());
    }

    private long column(long atMs) {
        return Math.floorDiv(atMs - fromMs, columnMs);
    }

    private String mark(List<PhaseChange> changes, int column) {
        List<PhaseChange> here = new ArrayList<>();
        for (PhaseChange change : changes) {
            if (change.atMs() <= fromMs + column * columnMs) {
                here.clear();
            }
            if (column(change.atMs()) <= column) {
                here.add(change);
            }
        }
        for (int i = 0; i < PHASES.size(); i++) {
            Phase phase = PHASES.get(i);
            if (here.stream().anyMatch(change -> Phase.of(change.phase()) == phase)) {
                boolean unplanned =
                        here.stream().anyMatch(change -> Phase.of(change.phase()) == Phase.DOWN && !change.planned());
                return unplanned ? colors.alarm("x") : colors.notice(PHASE_MARKS.substring(i, i + 1));
            }
        }
        if (here.stream().anyMatch(change -> Phase.of(change.phase()) == Phase.UNKNOWN)) {
            return colors.notice("?");
        }
        return here.isEmpty()
                ? " "
                : versionMark(versions.indexOf(here.getLast().version()));
    }

    private String versionMark(int n) {
        return colors.version(n, String.valueOf(VERSIONS.charAt(n % VERSIONS.length())));
    }

    private boolean hasCrash(int column) {
        return timeline.events().stream().anyMatch(event -> isCrash(event) && column(event.atMs()) == column);
    }

    /**
     * Returns one value of a metric, such as p99 latency, for each time bucket (column) of the chart. Measurements in
     * the same bucket are combined with {@code merge}, such as sum or max. An empty bucket yields NaN.
     */
    private double[] columns(ToDoubleFunction<Sample> figure, DoubleBinaryOperator merge) {
        double[] values = new double[COLUMNS];
        Arrays.fill(values, Double.NaN);
        for (Sample sample : timeline.samples()) {
            long column = column(sample.atMs());
            if (column >= 0 && column < COLUMNS) {
                double before = values[(int) column];
                double value = figure.applyAsDouble(sample);
                values[(int) column] = Double.isNaN(before) ? value : merge.applyAsDouble(before, value);
            }
        }
        return values;
    }

    private static String bar(double[] values, int column) {
        return values[column] > 0
                ? String.valueOf(BARS.charAt((int) Math.ceil(values[column] / max(values) * BARS.length()) - 1))
                : count(values[column]);
    }

    private static String count(double value) {
        if (Double.isNaN(value)) {
            return " ";
        }
        return value <= 0 ? "·" : value > 9 ? "+" : Long.toString(Math.round(value));
    }

    private static double max(double[] values) {
        return Arrays.stream(values).filter(value -> value > 0).max().orElse(0);
    }

    private static String total(double[] values) {
        return Long.toString(
                Math.round(Arrays.stream(values).filter(value -> value > 0).sum()));
    }
}
