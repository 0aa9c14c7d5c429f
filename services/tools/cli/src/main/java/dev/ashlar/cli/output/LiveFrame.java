package dev.ashlar.cli.output;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import dev.ashlar.cli.Terminal;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreLoad;

/**
 * One screen of {@code ashlar status --watch}: a table of the servers, current faults, a chart of recent activity, and
 * the newest events.
 *
 * @param gist the health and the servers' states without the ever-changing metrics. When output goes to a pipe, a
 *     change of this text causes a new frame to be printed
 */
public record LiveFrame(List<String> lines, String gist) {
    private static final int PROBLEMS_MAX = 6;
    private static final int EVENTS_MAX = 5;
    private static final int EVENT_COLUMNS = 100;
    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss");

    public static LiveFrame of(ClusterView view, Instant now, ZoneId zone, Terminal terminal) {
        Colors colors = Colors.of(terminal);
        DateTimeFormatter clock = CLOCK.withZone(zone);
        List<String> lines = new ArrayList<>();
        String health = view.summary().progressing() ? "progressing" : ClusterTables.text(view.health());
        lines.add(clock.format(now) + "   health " + colors.state(health) + "   " + ClusterTables.source(view));
        ClusterTables.summary(view).ifPresent(lines::add);
        ClusterTables.archive(view, now, colors).ifPresent(lines::add);
        lines.add("");
        List<List<String>> processes = processes(view, colors);
        Table table = new Table("PROCESS", "VERSION", "STATE", "ROLE", "LAG", "REQ/S", "FAILED/S", "P99", "DISK");
        processes.forEach(table::row);
        lines.addAll(table.lines());
        List<String> problems = problems(view);
        section(lines, problems);
        section(
                lines,
                view.timeline().samples().isEmpty()
                        ? List.of("No timeline: it comes from the leading coordinator.")
                        : new TimelineChart(view.timeline(), colors, clock).lines());
        List<Event> events = view.timeline().events();
        section(
                lines,
                events.subList(Math.max(0, events.size() - EVENTS_MAX), events.size()).stream()
                        .flatMap(event -> wrapped(event(event, clock, colors)))
                        .toList());
        return new LiveFrame(
                List.copyOf(lines),
                health
                        + view.summary().text()
                        + problems
                        + processes.stream().map(row -> row.subList(0, 4)).toList());
    }

    /** Returns the screen that {@code ashlar status --watch} shows while no server responds. */
    public static LiveFrame unreachable(String why, Instant now, ZoneId zone, Terminal terminal) {
        return new LiveFrame(
                List.of(
                        CLOCK.withZone(zone).format(now) + "   "
                                + Colors.of(terminal).alarm("no response") + "; trying again",
                        "",
                        ValuePreview.printable(why)),
                "no response");
    }

    private static void section(List<String> lines, List<String> more) {
        if (!more.isEmpty()) {
            lines.add("");
            lines.addAll(more);
        }
    }

    private static List<List<String>> processes(ClusterView view, Colors colors) {
        List<List<String>> rows = new ArrayList<>();
        for (StoreInfo store : view.stores()) {
            StoreLoad load = store.load();
            boolean down = Phase.of(store.phase()) == Phase.DOWN;
            // A store's lag and request rates are known only if the status came from the leading coordinator.
            boolean measured = view.authoritative() && !down && store.lastSeenMsAgo() >= 0;
            rows.add(List.of(
                    ClusterTables.text(store.name()),
                    ClusterTables.text(store.version()),
                    ClusterTables.state(store, colors),
                    down ? "-" : role(store),
                    measured ? Long.toString(store.lagEntries()) : "-",
                    measured ? rate(load.readsPerS() + load.writesPerS()) : "-",
                    !measured ? "-" : load.failedPerS() > 0 ? colors.alarm(rate(load.failedPerS())) : "0",
                    measured && load.p99Ms() > 0 ? load.p99Ms() + " ms" : "-",
                    ClusterTables.capacity(store)));
        }
        for (CoordinatorInfo coordinator : view.coordinators()) {
            rows.add(List.of(
                    ClusterTables.name(coordinator),
                    ClusterTables.text(coordinator.version()),
                    ClusterTables.state(coordinator, colors),
                    ClusterTables.role(coordinator),
                    "",
                    "",
                    "",
                    "",
                    ""));
        }
        return rows;
    }

    private static String role(StoreInfo store) {
        if (store.leaders() == 0) {
            return store.replicas() == 0 ? "spare" : "follower";
        }
        return store.replicas() == 1 ? "leader" : "leads " + store.leaders() + "/" + store.replicas();
    }

    static String rate(double perSecond) {
        return perSecond > 0 && perSecond < 10
                ? String.format(Locale.ROOT, "%.1f", perSecond)
                : Long.toString(Math.round(perSecond));
    }

    private static List<String> problems(ClusterView view) {
        List<String> lines = new ArrayList<>();
        String mark = view.summary().progressing() ? "· " : "! ";
        for (String problem : view.problems()
                .subList(0, Math.min(PROBLEMS_MAX, view.problems().size()))) {
            String cause = view.stores().stream()
                    .filter(store -> problem.equals(store.name() + " is down")
                            && !store.phaseReason().isEmpty())
                    .map(store -> ": " + store.phaseReason())
                    .findFirst()
                    .orElse("");
            lines.add(mark + ValuePreview.printable(problem + cause));
        }
        if (view.problems().size() > PROBLEMS_MAX) {
            lines.add(mark + "and " + (view.problems().size() - PROBLEMS_MAX) + " more; `ashlar status` lists all");
        }
        return lines;
    }

    /** Wraps a long event description onto a second line, since the live view turns the terminal's wrapping off. */
    private static Stream<String> wrapped(String line) {
        int blank = line.lastIndexOf(' ', EVENT_COLUMNS);
        return line.length() <= EVENT_COLUMNS
                ? Stream.of(line)
                : Stream.of(line.substring(0, blank), " ".repeat("HH:mm:ss ".length()) + line.substring(blank));
    }

    private static String event(Event event, DateTimeFormatter clock, Colors colors) {
        String process = event.subject().replaceFirst("\\.[0-9a-f]{16}$", "");
        String what = ValuePreview.printable(process + " "
                + event.kind().replaceFirst("^(store|coordinator)_", "").replace('_', ' '));
        return clock.format(Instant.ofEpochMilli(event.atMs())) + "  "
                + (TimelineChart.isCrash(event) ? colors.alarm(what) : what)
                + (event.reason().isEmpty() ? "" : ": " + ValuePreview.printable(event.reason()));
    }
}
